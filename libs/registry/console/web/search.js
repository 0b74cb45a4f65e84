// The search field. Text searches all objects; after a colon, it chooses a kind or a namespace, as in k9s.
import {insight} from './api.js';
import {h, put} from './dom.js';
import {count} from './format.js';
import {kinds} from './kinds.js';
import {chooseNamespace, listHref, objectHref} from './routes.js';

function highlighted(text, word) {
  const at = text.toLowerCase().indexOf(word.toLowerCase()), from = at > 40 ? at - 20 : 0;
  if (at < 0) return text;
  return [from > 0 && '…', text.slice(from, at), h('mark', text.slice(at, at + word.length)), text.slice(at + word.length)];
}

function kindOptions(word, most) {
  const rank = kind => [kind.plural, kind.name.toLowerCase(), ...kind.shortNames].includes(word) ? 0 : kind.plural.startsWith(word) ? 1 : 2;
  return [...kinds.values()].filter(kind => rank(kind) === 0 || kind.id.includes(word)).sort((a, b) => rank(a) - rank(b)).slice(0, most)
    .map(kind => ({label: 'List', text: kind.title, detail: kind.apiVersion, go: () => location.hash = listHref(kind.id)}));
}

function commandOptions(command) {
  const namespace = /^ns +([a-z0-9-]+)$/.exec(command)?.[1];
  if (!namespace) return kindOptions(command, 200);
  return [{label: 'Namespace', text: namespace, go: () => chooseNamespace(namespace === 'all' ? '' : namespace)}];
}

function objectOption(result, word) {
  const match = result.matches.find(one => one.value !== result.name);
  return {
    label: result.kind, text: highlighted(result.name, word), place: result.namespace, go: () => location.hash = objectHref(result),
    detail: match && !result.name.includes(word) && [match.field, ': ', highlighted(match.value, word)],
  };
}

export function searchField() {
  let options = [], chosen = 0, pending, wantsFirst = false;
  const list = h('ul', {id: 'results', role: 'listbox', 'aria-label': 'Results', tabindex: -1}), note = h('p', {role: 'status'});
  const popup = h('.results', {hidden: true, onmousedown: event => event.preventDefault()}, list, note);
  const input = h('input', {
    id: 'search', role: 'combobox', 'aria-label': 'Search the cluster', 'aria-controls': 'results', 'aria-expanded': 'false',
    'aria-autocomplete': 'list', placeholder: 'Search names, labels, images, addresses…', autocomplete: 'off', autocapitalize: 'off',
    spellcheck: 'false', maxlength: 200, oninput: search, onfocus: search, onblur: close, onkeydown,
  });

  function close() {
    pending?.abort();
    pending = null;
    options = [];
    popup.hidden = true;
    input.ariaExpanded = 'false';
    input.removeAttribute('aria-activedescendant');
  }

  function choose(index) {
    chosen = Math.max(0, Math.min(options.length - 1, index));
    [...list.children].forEach((item, i) => item.ariaSelected = String(i === chosen));
    input.setAttribute('aria-activedescendant', list.children[chosen]?.id ?? '');
    list.children[chosen]?.scrollIntoView({block: 'nearest'});
  }

  function open(option) {
    input.value = '';
    input.blur();
    option.go();
  }

  function show(found, text) {
    options = found;
    put(list, options.map((option, i) => h('li', {id: 'result-' + i, role: 'option', onclick: () => open(option)},
      h('span.kind', option.label), h('span.name', option.text), h('span.detail', option.detail), h('span.muted', option.place))));
    put(note, text);
    popup.hidden = false;
    input.ariaExpanded = 'true';
    choose(0);
  }

  async function search() {
    const word = input.value.trim(), isTyping = Boolean(pending);
    pending?.abort();
    pending = null;
    wantsFirst = false;
    if (!word) return close();
    if (word[0] === ':') return show(commandOptions(word.slice(1).trim().toLowerCase()), 'Type a kind, or "ns NAME" for a namespace.');
    const {signal} = pending = new AbortController();
    try {
      if (isTyping) await new Promise(resolve => setTimeout(resolve, 60));  // a search reads all objects, so fast typing starts few of them
      const {results, found, cut} = await insight('find', {q: word, limit: 30}, signal);
      const lists = word.length > 2 ? kindOptions(word.toLowerCase(), 2) : [];
      const total = found ? `${count(found)}${cut ? ' or more' : ''} found in all namespaces.` : 'No object that you may read contains this.';
      show([...lists, ...results.map(result => objectOption(result, word))], total);
    } catch (error) {
      if (!signal.aborted) show([], error.message);
    }
    if (signal.aborted) return;
    pending = null;
    if (wantsFirst && options.length) open(options[0]);
  }

  function onkeydown(event) {
    if (event.key === 'ArrowDown' || event.key === 'ArrowUp') choose(chosen + (event.key === 'ArrowUp' ? -1 : 1));
    else if (event.key === 'Escape') input.value = '', input.blur();
    else if (event.key === 'Enter' && pending) wantsFirst = true;
    else if (event.key === 'Enter' && options.length) open(options[chosen]);
    else return;
    event.preventDefault();
  }

  const element = h('.search', {role: 'search'}, input, h('kbd', {'aria-hidden': 'true'}, '/'), popup);
  return {element, begin(text) {
    input.value = text;
    input.focus();
  }};
}
