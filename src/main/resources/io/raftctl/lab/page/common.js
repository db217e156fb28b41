'use strict';
const byId = id => document.getElementById(id);
const data = JSON.parse(byId('data').textContent);
const still = matchMedia('(prefers-reduced-motion: reduce)').matches;

/** Appends an HTML element. */
function put(parent, name, text = '', className = '') {
  return parent.appendChild(Object.assign(document.createElement(name), {textContent: text, className}));
}

/** Appends an SVG element. */
function element(parent, name, attributes = {}, text) {
  const made = document.createElementNS('http://www.w3.org/2000/svg', name);
  set(made, attributes);
  if (text !== undefined) made.textContent = text;
  parent.append(made);
  return made;
}

/** Sets attributes that have changed. The page's policy forbids the attribute `style`, but not the property. */
function set(target, attributes) {
  for (const [key, value] of Object.entries(attributes)) {
    if (key === 'style') {
      if (target.styled !== value) target.style.cssText = target.styled = value;
    } else if (target.getAttribute(key) !== String(value)) target.setAttribute(key, value);
  }
}
const write = (target, text) => {
  if (target.textContent !== text) target.textContent = text;
};

/** A text in at most so many characters, as a reader counts them: an emoji is one. */
function shortened(text, limit) {
  if (text.length <= limit) return text;
  const characters = Array.from(new Intl.Segmenter().segment(text.slice(0, 20 * limit)), it => it.segment);
  return characters.length > limit ? characters.slice(0, limit - 1).join('') + '…' : text;
}

const clamp = (value, min, max) => Math.max(min, Math.min(max, value));

/** The colour of a term, and that of text on it. */
const colour = term => (term ? `var(--t${(term + 5) % 6})` : 'var(--line)');
const ink = term => (term ? `var(--on-${term % 2 ? 'dark' : 'light'})` : 'var(--fg)');

/** Whether a key is for the browser, for a field or for the help, and so is no shortcut of the page. */
const isKeyTaken = ({ctrlKey, metaKey, altKey, target}) =>
  ctrlKey || metaKey || altKey || target.matches('select, input') || byId('signs').open;

// ---- The header ----

document.body.classList.remove('loading');
document.title = data.title + ' – raftctl';
write(byId('about'), data.title);

const night = matchMedia('(prefers-color-scheme: dark)'),
  dark = () => (document.documentElement.style.colorScheme || (night.matches ? 'dark' : 'light')) === 'dark';
byId('shade').onclick = () => {
  document.documentElement.style.colorScheme = dark() ? 'light' : 'dark';
};
byId('help').onclick = () => byId('signs').showModal();
addEventListener('keydown', event => {
  if (event.key === '?' && !event.target.matches('input, textarea')) byId('help').click();
});
