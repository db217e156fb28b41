// ---- The verdict of `test-raft`, above a run that is stopped at the broken rule ----

const verdict = put(document.querySelector('header'), 'dl', '', 'verdict');
byId('sentence').before(verdict);
for (const [label, text] of data.facts) {
  const seconds = parseFloat(label),
    term = put(verdict, 'dt', Number.isNaN(seconds) ? label : '', label === 'fail' ? 'broken' : '');
  // The label of a message is its time, rounded to milliseconds.
  if (!Number.isNaN(seconds)) put(term, 'button', label).onclick = () => jump(seconds * 1e6 + 500);
  // The last message of a proof is the one that breaks the rule.
  put(verdict, 'dd', text, Math.abs(seconds * 1e6 - data.stop) <= 500 ? 'broken' : '');
}
if (data.facts[0][0] === 'fail') data.marks = [{at: data.stop}];
if (opening.at === null) jump(data.stop);
