// The parts that several pages share.
import {send} from './api.js';
import {h, put, update} from './dom.js';
import {ago, amount, count} from './format.js';
import {objectHref} from './routes.js';

export const LEVELS = ['failing', 'progressing', 'healthy'];

// Each level has a shape of its own, because not everybody can tell the colours apart.
export const mark = (level = 'none') =>
  h('span.mark', level === 'none' ? {'aria-hidden': 'true'} : {class: level, role: 'img', 'aria-label': level, title: level});

export const healthBar = health =>
  h('.bar', {'aria-hidden': 'true'}, LEVELS.toReversed().map(level =>
    health?.[level] > 0 && h('span', {class: level, style: {flexGrow: health[level]}})));

export function healthWords(health) {
  const level = LEVELS.find(one => health?.[one]);
  return level && h('span.words', {class: level}, level === 'healthy' ? 'all healthy' : `${count(health[level])} ${level}`);
}

export function meter(resource, used, whole, wholeName = '') {
  const label = resource === 'cpu' ? 'CPU' : 'Memory', share = whole ? used / whole : 0;
  const text = amount(resource, used) + (whole ? ` of ${amount(resource, whole)} ${wholeName}` : ', no request');
  return h('.meter', h('span.muted', label), h('span', text),
    h('.bar', {'aria-hidden': 'true'},
      h('span', {class: share > 0.9 ? 'progressing' : 'used', style: {width: `${Math.min(100, 100 * share).toFixed(1)}%`}})));
}

export const objectLink = object =>
  h('a.object', {href: object.resource && objectHref(object)}, h('span.kind', object.kind), ' ', h('span.name', object.name));

export const when = time => h('time.muted', {datetime: time, title: new Date(time).toLocaleString()}, ago(time));

export const card = (title, ...content) => h('section.card', h('h2', title), content);

export const empty = (title, text) => h('.empty', h('strong', title), text && h('p', text));

export const button = (label, onclick, look) => h('button', {type: 'button', class: look, onclick}, label);

export function select(label, options, onchange) {
  return h('select', {'aria-label': label, onchange}, options.map(([value, text = value]) => h('option', {value}, text)));
}

export function toggle(label, pressed, onchange) {
  const element = h('button', {type: 'button', 'aria-pressed': String(pressed), onclick() {
    element.ariaPressed = String(pressed = !pressed);
    onchange(pressed);
  }}, label);
  return element;
}

// A place for an error. show(null) clears it.
export function alertBox() {
  const element = h('.alert', {role: 'alert'});
  return Object.assign(element, {show: error => update(element, error?.message)});
}

export function toast(...content) {
  const element = h('.toast', content);
  document.getElementById('toasts').append(element);
  setTimeout(() => element.remove(), 10_000);
  return element;
}

const copyButton = text =>
  h('button.quiet', {type: 'button', 'aria-label': 'Copy ' + text, onclick: () =>
    navigator.clipboard.writeText(text).then(() => toast('Copied.'), () => toast('The browser did not allow it. Select the text and copy it.'))}, 'Copy');

export const commandBox = command => h('.command', h('code', command), copyButton(command));

// A modal dialog. It runs `act` when the user confirms, and stays open if that fails. Resolves to true after success.
export function dialog({title, content, confirm, danger, act, wide}) {
  const alert = alertBox();
  const go = confirm && h('button', {class: danger ? 'danger' : 'primary'}, confirm);
  const element = h('dialog', {'aria-labelledby': 'dialog-title', class: wide && 'wide'}, h('form', {async onsubmit(event) {
    event.preventDefault();
    go.disabled = true;
    await act().then(() => element.close('done'), alert.show);
    go.disabled = false;
  }}, h('h2', {id: 'dialog-title'}, title), h('.content', content), alert, h('footer', button(go ? 'Cancel' : 'Close', () => element.close()), go)));
  document.body.append(element);
  element.showModal();
  return new Promise(resolve => element.addEventListener('close', () => {
    element.remove();
    resolve(element.returnValue === 'done');
  }));
}

// Even for a loaded module, import() lets the browser draw an empty page first.
const loadedModules = new Map();

// The browser remembers a module that it could not fetch, so only a reload helps after an aborted request (see send()).
// If the server has the file, the page is reloaded, but only once until the import succeeds.
async function importOrReload(file, signal) {
  const key = 'reloaded for ' + file;
  try {
    const module = await import(file);
    sessionStorage.removeItem(key);
    loadedModules.set(file, module);
    return module;
  } catch (error) {
    await send('/console/' + file.slice('./'.length), {accept: '*/*', signal});
    if (!sessionStorage.getItem(key)) {
      sessionStorage.setItem(key, 'yes');
      location.reload();
    }
    throw error;
  }
}

// Imports FOLDER/NAME.js, and calls its default export to fill `place`.
export async function mount(place, file, context) {
  try {
    const {default: show} = loadedModules.get(file) ?? await importOrReload(file, context.signal);
    if (!context.signal.aborted) await show(place, context);
  } catch (error) {
    if (!context.signal.aborted) put(place, h('.empty', {role: 'alert'}, h('strong', 'This page cannot be shown'), h('p', error.message)));
  }
}
