// ---- The harm of a missing rule, and the switch between the runs with the rule and without it ----

/** The texts for a run in which all rules hold, and for a reader who may know them. */
const ALL_TEXTS = {...TEXTS};

/** The events without the comments of their script. */
const unsaid = events => events.filter(event => event.what !== 'says');

/**
 * Replaces the run of the page.
 * @param end the last moment, if it is after the last event
 * @param isBroken whether the nodes lack the rule of `data.harm`
 */
function loadRun(events, end, isBroken) {
  // Rules would answer the questions of a lesson, and they promise too much if one of them is missing.
  Object.assign(TEXTS, ALL_TEXTS, (isBroken || player.predicts) && {rules: {}}, player.predicts && {words: {}});
  if (isBroken) TEXTS.sentences = {...TEXTS.sentences, 'entry.committed': {text: 'A leader has committed it.'}};
  run = new Run();
  events.forEach(event => run.add(event));
  run.known = end;
  pace = new Pace(run);
  data.marks = isBroken ? [{at: data.harm.causeMicros}, {at: data.harm.harmMicros}].filter(({at}) => at <= run.end) : [];
  if (isBroken) addHarm(data.harm);
  view.key = byId('logs').dataset.drawn = '';
}

/** Adds the cause and the harm to the events. */
function addHarm({cause, causeMicros, causeNode, harm, harmMicros}) {
  for (const [at, text] of [
    [causeMicros, `Against the rule, ${cause}.`],
    [harmMicros, harm],
  ])
    if (at <= run.end) run.moments.splice(after(run.moments, at), 0, {at, text, kind: 'harm', nodes: [causeNode]});
}

function putButton(parent, text, onclick, key) {
  const button = put(parent, 'button', text);
  if (key) put(button, 'kbd', key);
  button.onclick = onclick;
  return button;
}

/** Shows the harm in an element, and the run without the rule at the moment where the two runs part. */
function showHarm(parent, withRule, withoutRule) {
  const {harm, harmMicros, property, ruleText, prevention, causeMicros} = data.harm,
    section = put(parent, 'section', '', 'harm'),
    facts = put(section, 'dl'),
    row = put(section, 'div', '', 'row'),
    end = Math.max(harmMicros, ...[withRule, withoutRule].map(events => events.at(-1)?.at ?? 0));
  for (const [name, text] of [
    ['Harm', harm],
    ['Broken', property],
    ['Rule', `${ruleText} ${prevention}`],
  ]) {
    put(facts, 'dt', name);
    put(facts, 'dd', text);
  }
  const sides = put(row, 'span', '', 'switch'),
    moments = put(row, 'span', '', 'row'),
    kept = putButton(sides, 'With the rule', () => flip(false)),
    broken = putButton(sides, 'Without it', () => flip(true), 'R');
  function flip(isBroken) {
    loadRun(isBroken ? withoutRule : withRule, end, isBroken);
    set(kept, {'aria-pressed': !isBroken});
    set(broken, {'aria-pressed': isBroken});
    setInAddress('rule', !isBroken && 'on');
    jump(player.time);
  }
  keys.r = () => flip(broken.ariaPressed === 'false');
  putButton(moments, 'Go to the cause', () => jump(causeMicros));
  putButton(moments, 'Go to the harm', () => jump(harmMicros));
  flip(true);
  jump(causeMicros);
  return section;
}
