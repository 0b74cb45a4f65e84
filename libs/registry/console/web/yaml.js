// Works on YAML as text. The server does all parsing, so the editor can never misread a value.

// Removes a field that has this indentation, with everything below it. `parent` is its top-level field, if it has one.
export function withoutField(text, name, parent) {
  const indent = parent ? 2 : 0;
  let top = '', dropping = false;
  return text.split('\n').filter(line => {
    const depth = line.search(/\S/);
    if (depth === 0 && line[0] !== '-') top = line;
    if (depth >= 0 && depth <= indent && line[depth] !== '-')
      dropping = depth === indent && line.startsWith(name + ':', indent) && (!parent || top === parent + ':');
    return !dropping;
  }).join('\n').replace(/\n?$/, '\n');
}

// The fields that lead to the end of `text`, such as ["spec", "containers", "image"], and the word that is being typed there.
export function pathAt(text, cursor) {
  const end = text.indexOf('\n', cursor), lines = text.slice(0, end < 0 ? undefined : end).split('\n');
  const parse = line => /^((?: |- )*)([^\s:#]*)(:?)/.exec(line);
  const [, lead, word, colon] = parse(lines.pop()), path = colon ? [word] : [];
  let depth = lead.length;
  for (const line of lines.reverse()) {
    const [, above, name, isField] = parse(line);
    if (isField && above.length < depth) path.unshift(name), depth = above.length;
  }
  return {path, typed: colon ? null : word};
}

// For display only.
export function toYaml(value, indent = '') {
  const isBlock = one => one !== null && typeof one === 'object' && Object.keys(one).length > 0;
  const scalar = (one, inner) => typeof one !== 'string' ? JSON.stringify(one)
    : one.includes('\n') ? '|\n' + one.trimEnd().replace(/^/gm, inner) : /^[a-z/][\w./:@-]*$/i.test(one) ? one : JSON.stringify(one);
  const deeper = indent + '  ';
  if (Array.isArray(value)) return value.map(item => `${indent}- ${isBlock(item) ? toYaml(item, deeper).trimStart() : scalar(item, deeper)}`).join('\n');
  return Object.entries(value).map(([key, one]) =>
    `${indent}${key}:${isBlock(one) ? '\n' + toYaml(one, Array.isArray(one) ? indent : deeper) : ' ' + scalar(one, deeper)}`).join('\n');
}
