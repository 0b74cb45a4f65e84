// Numbers, quantities and times, for people.

const numbers = new Intl.NumberFormat('en');
export const count = value => numbers.format(value);

export const counted = (value, word) => `${count(value)} ${word}${value === 1 ? '' : 's'}`;

export function ago(time) {
  const seconds = (Date.now() - Date.parse(time)) / 1000;
  for (const [size, unit] of [[86400, 'd'], [3600, 'h'], [60, 'min']])
    if (seconds >= size) return `${Math.floor(seconds / size)} ${unit} ago`;
  return Number.isNaN(seconds) ? '' : 'just now';
}

// "250m" -> 0.25, "1Ki" -> 1024. Returns 0 for what is missing.
export function quantity(text) {
  const [, digits, prefix, binary] = /^([\d.]+(?:e[+-]?\d+)?)([numkKMGTPE]?)(i?)$/.exec(text ?? '') ?? [];
  const power = {n: -3, u: -2, m: -1, '': 0, k: 1, K: 1, M: 2, G: 3, T: 4, P: 5, E: 6}[prefix];
  return digits ? Number(digits) * (binary ? 1024 : 1000) ** power : 0;
}

export function amount(resource, value) {
  const rounded = number => number < 10 ? Number(number.toFixed(1)) : Math.round(number);
  if (resource === 'cpu') return value < 1 ? `${Math.round(value * 1000)}m` : counted(rounded(value), 'core');
  return value < 2 ** 30 ? `${rounded(value / 2 ** 20)} MiB` : `${rounded(value / 2 ** 30)} GiB`;
}

// A value of any type, such as a cell or a field of a custom object.
export const textOf = value => (value ?? '<none>') === '<none>' ? '' : (typeof value === 'string' ? value : JSON.stringify(value)).slice(0, 1000);

export const shortUser = name => name.replace(/^system:(serviceaccount:kube-system:)?/, '');

export const authorOf = ({author}) => author?.user ? shortUser(author.user) : 'the api-server';
