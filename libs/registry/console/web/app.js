// Signs in, draws the frame, and shows the view that the address names. A view is one file in views/.
import {session, signIn} from './api.js';
import {h, onKeys, put} from './dom.js';
import {loadKinds} from './kinds.js';
import {navigation} from './navigation.js';
import {currentRoute, scope} from './routes.js';
import {searchField} from './search.js';
import {button, dialog, mount} from './widgets.js';

const SHORTCUTS = {
  '/': 'Search, or filter a table or a log', 'Ctrl K': 'Search, on every page', ':': 'Go to a kind, or to a namespace with "ns NAME"',
  'j k': 'Next and previous row', 'g G': 'First and last row', 'Enter d': 'Open the object', 't l s e': 'Timeline, logs, shell, edit',
  'Esc': 'From an object back to its list', '?': 'This help',
};

const app = document.getElementById('app'), theme = document.documentElement.dataset;
let shown;  // the AbortController of the current view

function showHelp() {
  dialog({title: 'Keys', content: h('dl.facts', Object.entries(SHORTCUTS).map(([keys, text]) =>
    [h('dt', keys.split(' ').map(key => h('kbd', key))), h('dd', text)]))});
}

function switchTheme() {
  const system = matchMedia('(prefers-color-scheme: dark)').matches ? 'dark' : 'light';
  const next = (theme.theme || system) === 'dark' ? 'light' : 'dark';
  localStorage.setItem('theme', theme.theme = next === system ? '' : next);
}

function signOut() {
  sessionStorage.removeItem('token');
  location.reload();
}

function showFrame() {
  const search = searchField(), main = h('main', {tabindex: -1});
  const showMenu = isOpen => menu.ariaExpanded = String(app.classList.toggle('menu-open', isOpen));
  const side = navigation(() => (showMenu(false), search.begin(':')));
  const icon = (label, text, onclick) => h('button.quiet.icon', {type: 'button', 'aria-label': label, title: label, onclick}, text);
  const menu = icon('Menu', '☰', () => showMenu());
  menu.classList.add('menu');
  side.element.addEventListener('click', () => showMenu(false));
  put(app, button('Skip to the content', () => main.focus(), 'skip'), side.element,
    h('header.top', menu, search.element, side.picker,
      session.whyReadOnly && button('Read-only', () => dialog({title: 'This console changes nothing', content: h('p', session.whyReadOnly)}), 'quiet'),
      h('span.user', {title: 'You are signed in as ' + session.user}, session.user),
      sessionStorage.getItem('token') && button('Sign out', signOut, 'quiet'),
      icon('Switch between light and dark', '◐', switchTheme), icon('Keys', '?', showHelp)),
    main);
  onKeys(null, {'/': () => search.begin(''), ':': () => search.begin(':'), '?': showHelp});
  addEventListener('keydown', event => {
    if (event.key !== 'k' || !(event.ctrlKey || event.metaKey) || event.defaultPrevented) return;
    event.preventDefault();
    search.begin('');
  });

  let mayLeave = () => true, address = location.hash;
  addEventListener('beforeunload', event => mayLeave() || event.preventDefault());
  function route(event) {
    if (location.hash.startsWith('#code=')) return location.reload();
    if (!mayLeave() && !confirm('Discard your changes?')) return history.pushState(null, '', address);
    const {view, parts, query} = currentRoute(), place = h('.page');
    address = location.hash;
    mayLeave = () => true;
    shown?.abort();
    shown = new AbortController();
    document.querySelector('dialog')?.close();
    if (view !== 'object') scope.namespace = query.namespace ?? '';
    side.refresh();
    put(main, place);
    main.focus();
    mount(place, `./views/${/^[a-z]+$/.test(view) ? view : 'overview'}.js`, {
      parts, query, signal: shown.signal, isFirstPage: !event,
      setTitle: title => document.title = `${title} · Coxswain`,
      guardLeaving: isSaved => mayLeave = isSaved,
    });
  }
  addEventListener('hashchange', route);
  route();
}

function showSignIn(error) {
  shown?.abort();
  mount(app, './views/signin.js', {error, signal: new AbortController().signal});
  addEventListener('hashchange', () => location.reload());
}

theme.theme = localStorage.getItem('theme') ?? '';
try {
  await signIn();
  await loadKinds();
  addEventListener('unauthorized', () => showSignIn({code: 401}), {once: true});
  showFrame();
} catch (error) {
  showSignIn(error);
}
