// Formats figures and builds elements. Text from a node only ever becomes a text node.

export const UNKNOWN = '–';
const UNBROKEN = '\u00a0';
const short = new Intl.NumberFormat('en', {maximumSignificantDigits: 3});

function scaled(value, step, units) {
  if (value == null) return UNKNOWN;
  let unit = 0;
  for (; value >= 999.5 && unit < units.length - 1; unit++) value /= step;
  return value === 0 ? '0' : short.format(value) + units[unit];
}

export const count = value => value?.toLocaleString('en') ?? UNKNOWN;
export const compact = value => scaled(value, 1000, ['', 'k', 'M']);
export const nanos = value => scaled(value, 1000, ['ns', 'µs', 'ms', 's'].map(unit => UNBROKEN + unit));
export const bytes = value => scaled(value, 1024, [' B', ' KiB', ' MiB', ' GiB', ' TiB']);

export function age(ms) {
  const [length, unit] = [[864e5, 'd'], [36e5, 'h'], [6e4, 'min']].find(([each]) => ms >= 2 * each) ?? [1e3, 's'];
  return `${Math.max(0, Math.round(ms / length))} ${unit}`;
}

/** Returns the local time, with the date unless that is today. */
export function clock(ms) {
  const at = new Date(ms);
  const time = at.toLocaleTimeString('en-GB');
  return at.toDateString() === new Date().toDateString()
    ? time : `${at.toLocaleDateString('en-GB', {day: 'numeric', month: 'short'})} ${time}`;
}

/** Makes an element from 'tag.class.class'. Attributes and children that are absent are left out. */
export function element(selector, {style, ...attributes} = {}, ...children) {
  const [tag, ...classes] = selector.split('.');
  const made = document.createElement(tag);
  made.classList.add(...classes.filter(Boolean));
  Object.assign(made.style, style);
  Object.entries(attributes).filter(([, value]) => value).forEach(([name, value]) => made.setAttribute(name, value));
  made.append(...children.flat().filter(Boolean));
  return made;
}

/** Gives an element these children and keeps the nodes that stay the same, and with them focus and selection. */
export function fill(parent, ...children) {
  const wanted = [...element('div', {}, ...children).childNodes];
  wanted.forEach((next, i) => {
    const old = parent.childNodes[i];
    if (!old) parent.append(next);
    else if (!old.cloneNode().isEqualNode(next.cloneNode())) old.replaceWith(next);
    else if (!old.isEqualNode(next)) fill(old, ...next.childNodes);
  });
  while (parent.childNodes.length > wanted.length) parent.lastChild.remove();
}
