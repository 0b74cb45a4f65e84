// A text field for YAML, with colours, line numbers, and help from the kind's OpenAPI schema.
import {request} from './api.js';
import {h, put, update} from './dom.js';
import {versionPath} from './kinds.js';
import {pathAt} from './yaml.js';

const MOST_COLOURED_LINES = 3000;

async function loadSchema(kind, signal) {
  const {schemas} = (await request('/openapi/v3' + versionPath(kind), {signal})).components;
  const root = Object.values(schemas).find(one =>
    one['x-kubernetes-group-version-kind']?.some(its => its.kind === kind.name && its.group === kind.group));
  const resolve = schema => {
    const reference = schema?.$ref ?? schema?.allOf?.[0]?.$ref;
    return reference ? {...schemas[reference.split('/').pop()], ...schema} : schema;
  };
  const inner = schema => resolve(schema?.items) ?? schema;
  const at = path => path.reduce((schema, name) => resolve(inner(schema)?.properties?.[name] ?? inner(schema)?.additionalProperties), root);
  const typeOf = schema => schema.type === 'array' ? `list of ${inner(schema).type ?? 'value'}s` : schema.type ?? 'value';
  return {at, inner, resolve, typeOf};
}

function colouredLine(line) {
  if (/^(<{7}|={7}|>{7})/.test(line)) return h('span.conflict', line);
  const [, lead, key, rest] = /^((?: |- )*)([^\s#"'][^\s]*:(?= |$))?(.*)$/s.exec(line);
  return h('span', lead, key && h('span.key', key), rest.trimStart()[0] === '#' ? h('span.muted', rest) : rest);
}

export function editor(kind, signal, onSave) {
  const colours = h('pre', {'aria-hidden': 'true'}), help = h('aside.card.help', {'aria-label': 'Help for the field at the cursor', tabindex: 0});
  const field = h('textarea', {'aria-label': 'YAML', spellcheck: 'false', autocapitalize: 'off', wrap: 'off', oninput: draw, onkeyup: explain, onclick: explain, onkeydown});
  const sheet = h('.sheet', colours, field);
  let schema, drawn = [], suggestions = [];

  // execCommand is the only way to insert text that the browser can undo.
  const insert = text => document.execCommand('insertText', false, text);

  function complete(name) {
    const {typed} = pathAt(field.value, field.selectionStart);
    field.focus();
    if (typed !== null) insert(name.slice(typed.length) + ': ');
    explain();
  }

  function onkeydown(event) {
    if (event.key === 'Escape') return field.blur();
    if (event.ctrlKey && event.key === ' ') suggestions.length && complete(suggestions[0]);
    else if ((event.ctrlKey || event.metaKey) && event.key === 's') onSave();
    else if (event.key === 'Enter' && !field.readOnly && !event.isComposing) {
      const line = field.value.slice(0, field.selectionStart).split('\n').pop();
      insert('\n' + ' '.repeat(/^(?: |- )*/.exec(line)[0].length + (line.endsWith(':') ? 2 : 0)));
    } else return;
    event.preventDefault();
  }

  function draw() {
    const lines = field.value.split('\n'), isPlain = lines.length > MOST_COLOURED_LINES;
    sheet.classList.toggle('plain', isPlain);
    if (isPlain) lines.length = 0;
    while (colours.children.length > lines.length) colours.lastChild.remove();
    lines.forEach((line, i) => {
      if (i >= colours.children.length) colours.append(colouredLine(line));
      else if (line !== drawn[i]) colours.children[i].replaceWith(colouredLine(line));
    });
    drawn = lines;
    explain();
  }

  function explain() {
    if (!schema) return;
    const {path, typed} = pathAt(field.value, field.selectionStart), found = schema.at(path), {properties = {}, required = []} = schema.inner(found) ?? {};
    const names = Object.keys(properties).filter(name => name.startsWith(typed ?? ''));
    suggestions = typed === null || field.readOnly ? [] : names;
    update(help, h('h2', path.length ? path.map((name, i) => [i > 0 && [h('wbr'), '.'], name]) : kind.name), found ? [
      h('p.muted', schema.typeOf(found), found.enum && `: ${found.enum.join(', ')}`), found.description && h('p', found.description),
      suggestions.length > 0 && h('p.note', h('kbd', 'Ctrl'), h('kbd', 'Space'), ' inserts the first field.'),
      h('ul', names.map(name => h('li', suggestions.length ? h('button.quiet', {type: 'button', onclick: () => complete(name)}, name) : h('code', name),
        h('span.muted', required.includes(name) && 'required ', schema.typeOf(schema.resolve(properties[name])))))),
    ] : h('p.words.progressing', 'The schema has no such field.'));
  }

  loadSchema(kind, signal).then(loaded => (schema = loaded, explain()), error => put(help, h('p.note', 'The schema could not be loaded: ', error.message)));
  return {element: h('.editor', h('.card.frame.source', sheet), help), field, setText(text) {
    field.value = text;
    field.setSelectionRange(0, 0);
    draw();
  }};
}
