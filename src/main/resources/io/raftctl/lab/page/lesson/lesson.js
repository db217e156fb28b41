// ---- A lesson: its text in slides, beside the picture of the cluster ----
// The data are a run with `events` and `steps`, and may have two more: `broken`, without the rule, and `task`. A step has its
// time, and the number of events up to its end. The picture gets only the events up to the end of the slide, so that no part
// of it can show the answer to a question.

/** Groups steps into slides. A slide ends with a question, with its answer, or before the next paragraph. */
function slidesOf(source, first = 0) {
  const made = [];
  let open = null; // The question whose answer is still to come.
  source.steps.slice(first).forEach((step, i) => {
    const before = source.steps[first + i - 1];
    if (!i || before.asks || before.reveals || (step.says && before.runs && !open))
      made.push({source, from: before?.at ?? 0, steps: [], answers: open});
    made.at(-1).steps.push(step);
    open = step.asks ?? (step.reveals ? null : open);
  });
  return made;
}

const storySlides = slidesOf(data),
  questions = data.steps.map(step => step.asks).filter(it => it),
  slides = [
    ...storySlides,
    ...(data.broken ? [...slidesOf(data.broken, data.broken.sharedSteps), {isHarm: true}] : []),
    ...(data.task ? [{source: data.task, from: Infinity, steps: data.task.steps.slice(-1)}] : []),
  ],
  lesson = {position: 0, from: 0, open: null, glide: 0};
const COMMANDS_LEGEND =
  'A line with > is a command to the simulated cluster. “wait converged” waits until all logs are equal and applied, and “at 1” sends a request to node 1.';
const letter = position => 'abcdefghi'[position];

// The browser keeps the answers and the slide of each page. They are void once a teacher changes the questions.
const storageKey = 'raftctl lesson ' + location.pathname,
  edition = JSON.stringify([slides.length, questions]);

function remember() {
  try {
    localStorage.setItem(storageKey, JSON.stringify({edition, position: lesson.position, answers: questions.map(it => it.chosen)}));
  } catch {
    // The lesson also works in a browser that stores nothing.
  }
}

/** Restores the answers, and returns the position of the slide. */
function recall() {
  try {
    const stored = JSON.parse(localStorage.getItem(storageKey));
    if (stored?.edition !== edition) return 0;
    questions.forEach((question, i) => {
      if (question.choices[stored.answers[i]]) question.chosen = stored.answers[i];
    });
    return slides[stored.position] ? stored.position : 0;
  } catch {
    return 0;
  }
}

function turnTo(position) {
  const slide = slides[position],
    told = byId('told');
  if (!slide || (position > lesson.position && lesson.open)) return;
  const isForward = position >= lesson.position,
    end = slide.steps?.at(-1);
  Object.assign(lesson, {position, from: slide.from ?? 0, open: end?.asks && !('chosen' in end.asks) ? end.asks : null});
  cancelAnimationFrame(lesson.glide);
  told.replaceChildren();
  chosen = null;
  keys.r = null;
  player.predicts = questions.some(question => !('chosen' in question));
  if (slide.isHarm) {
    put(told, 'h2', 'The harm, and the rule that prevents it');
    showHarm(told, unsaid(data.events), unsaid(data.broken.events));
    explains(true);
  } else {
    if (slide.source === data.task) tellTask(told, data.task);
    else tellSlide(told, slide);
    loadRun(unsaid(slide.source.events.slice(0, end.events)), end.at, slide.source === data.broken);
    glide(isForward && !still ? slide.from : run.end);
  }
  const isLast = position === slides.length - 1;
  byId('onward').hidden = isLast;
  byId('onward').disabled = Boolean(lesson.open);
  byId('following').hidden = !isLast || !data.course?.next;
  byId('before').disabled = !position;
  byId('again').hidden = !questions.some(question => 'chosen' in question);
  remember();
  setInAddress('step', position + 1);
  setInAddress('t', null);
  writeAddress();
  write(byId('progress'), `${position + 1} of ${slides.length}`);
  told.focus({preventScroll: true});
  told.scrollTop = 0;
  scrollTo({top: 0});
}

/** Shows or hides the sentences about events and nodes. They foretell what a question asks for. */
const explains = isShown => set(document.documentElement, {'data-explains': isShown});

/** Plays the run from a moment to its end, within a few seconds. It stops when the reader goes to another moment. */
function glide(from) {
  jump(from);
  const start = pace.played(player.time),
    way = pace.played(run.end) - start,
    millis = Math.min(5000, way / 1000),
    began = performance.now();
  let reached = player.time;
  (function move() {
    const share = millis ? (performance.now() - began) / millis : 1,
      isMine = player.time === reached && !player.playing;
    if (isMine) Object.assign(player, {time: (reached = share < 1 ? pace.at(start + way * share) : run.end), dirty: true});
    if (isMine && share < 1) lesson.glide = requestAnimationFrame(move);
    else updateAddress();
    explains(!lesson.open && !(isMine && share < 1));
  })();
}

function tellSlide(told, slide) {
  if (slide.source === data.broken) put(told, 'h2', `The same story without “${data.harm.rule}”`, 'without');
  if (slide.answers) put(told, 'p', slide.answers.text, 'dim');
  for (const step of slide.steps)
    if (step.says) put(told, 'p', step.says);
    else if (step.runs) tellCommand(told, step);
    else if (step.asks) ask(told, step.asks);
    else reveal(told, slide.answers);
  if (slide === slides[0]) put(told, 'p', COMMANDS_LEGEND, 'dim');
  if (slide === storySlides.at(-1) && questions.length) {
    const right = questions.filter(question => question.chosen === question.right).length;
    put(told, 'p', `You predicted ${right} of ${questions.length} outcomes.`, 'score');
  }
}

/** The table of `show` is folded, because it repeats the picture. */
function tellCommand(told, {runs, output}) {
  const commands = told.lastChild?.className === 'commands' ? told.lastChild : put(told, 'div', '', 'commands'),
    command = put(commands, runs === 'show' ? 'details' : 'div');
  put(command, runs === 'show' ? 'summary' : 'b', runs);
  if (output) put(command, 'pre', output, output.includes('\n') ? '' : 'line');
}

function ask(told, question) {
  const group = put(told, 'fieldset');
  put(group, 'legend', question.text);
  question.choices.forEach(({text}, i) => {
    const button = putButton(group, '', () => predict(i));
    put(button, 'b', letter(i) + ')');
    put(button, 'span', text);
    button.disabled = !lesson.open;
    if (question.chosen === i) set(button, {'aria-pressed': true});
  });
}

function predict(position) {
  lesson.open.chosen = position;
  lesson.open = null;
  turnTo(lesson.position + 1);
}

function reveal(told, {choices, chosen: picked, right}) {
  for (const i of new Set([picked ?? right, right])) {
    const verdict = put(told, 'div', '', i === right ? 'right' : 'wrong'),
      lead = i !== right ? 'Wrong:' : picked === right ? 'Right:' : 'The answer is';
    put(verdict, 'b', `${lead} ${letter(i)}) ${choices[i].text}`);
    put(verdict, 'p', choices[i].reason);
  }
}

function tellTask(told, {text, command, hints, solution, steps}) {
  put(told, 'h2', 'Your task');
  put(told, 'p', text);
  tellCommand(told, steps.at(-1));
  put(told, 'p', 'The picture shows the cluster at the start. This page cannot run it, so solve the task in a terminal:');
  put(told, 'pre', command, 'commands');
  const folded = (name, ...content) => {
    const details = put(told, 'details');
    put(details, 'summary', name);
    put(details, ...content);
  };
  hints.forEach((hint, i) => folded(`Hint ${i + 1}`, 'p', hint));
  folded('Solution', 'pre', solution.join('\n'), 'commands');
}

// ---- The keys, and the start ----

byId('onward').onclick = keys.n = () => turnTo(lesson.position + 1);
byId('before').onclick = keys.p = () => turnTo(lesson.position - 1);
byId('again').onclick = () => {
  for (const question of questions) delete question.chosen;
  turnTo(0);
};
// At the end of the slide, the player repeats the events of this slide.
keys[' '] = () => jump(player.time < run.end ? player.time : lesson.from < run.end ? lesson.from : run.begin, {playing: !player.playing});

// This listener comes before that of the player, which has keys among these letters.
addEventListener(
  'keydown',
  event => {
    if (isKeyTaken(event)) return;
    const position = lesson.open?.choices.findIndex((_, i) => letter(i) === event.key.toLowerCase());
    if (position >= 0) predict(position);
    else if (event.key === 'Enter' && event.target === byId('told')) keys.n();
    else if (event.key !== ' ' || !event.target.matches('summary')) return;
    event.stopPropagation();
  },
  true,
);
for (const line of [
  ['h2', 'Lessons'],
  ['p', 'The letter of an answer chooses it. Enter or N continues, P goes back, and R switches the rule.'],
  ['p', 'In the table of “show”, (t2 x=a) is an entry of term 2. It stands in [square brackets] once its node knows that it is committed.'],
])
  put(byId('signs').firstElementChild, ...line);

write(byId('topic'), data.title);
write(byId('about'), data.course ? `Lesson ${data.course.number} of ${data.course.count}` : 'A lesson');
if (data.course) {
  Object.assign(byId('contents'), {href: data.course.index, hidden: false});
  if (data.course.next) byId('following').href = data.course.next;
}

/** The slide that the opening link names, or that has its moment; -1 if there is none. */
function linkedPosition() {
  if (history.state?.isOwn) return -1; // A reload goes to the stored slide.
  if (slides[opening.step - 1]) return opening.step - 1;
  return opening.at === null ? -1 : storySlides.findIndex(slide => slide.steps.at(-1).at >= opening.at);
}
const recalled = recall();
turnTo(linkedPosition() < 0 ? recalled : linkedPosition());
if (opening.rule) keys.r?.();
follow(opening);
