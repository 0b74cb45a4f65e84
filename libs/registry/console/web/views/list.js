// The table of any kind. The server sorts, filters and counts; the page holds only the rows around the visible ones.
import {insight, may} from '../api.js';
import {afterDrawing, h, onKeys, put, update} from '../dom.js';
import {count, textOf} from '../format.js';
import {hasPods, kindNamed} from '../kinds.js';
import {poll} from '../poll.js';
import {listHref, objectHref, scope, scopedHref} from '../routes.js';
import {LEVELS, alertBox, empty, mark, toggle} from '../widgets.js';

const ROW = 38;  // pixels, as in style.css
const SPARE_ROWS = 30;  // above and below the visible ones
const MOST_ROWS = 400_000;  // browsers limit the height of an element

let lastPlace = {};  // where the user has left the previous table, for the way back

function columnsOf(answer, wide) {
  const columns = answer.columnDefinitions.map((column, i) => ({...column, cell: row => row.cells[i]}))
    .filter(column => wide || !column.priority || (answer.resource === 'pods' && column.name === 'Node'));
  const hasNames = columns[0]?.name === 'Name';
  if (!hasNames) columns.unshift({name: 'Name', cell: row => row.name, isFixed: true});
  if (answer.namespaced && !scope.namespace) columns.splice(1, 0, {name: 'Namespace', cell: row => row.namespace});
  return columns;
}

class Table {
  constructor(kind, state, change) {
    Object.assign(this, {kind, state, change, rows: [], offset: 0, matched: 0, chosen: -1, columns: [], widths: new Map(), drawn: new Map()});
    this.head = h('.row.head', {role: 'row', 'aria-rowindex': 1});
    this.body = h('.body', {role: 'rowgroup'});
    this.element = h('.table', {role: 'grid', tabindex: 0, 'aria-label': kind.title, 'aria-readonly': 'true'}, this.head, this.body);
  }

  visible() {
    const first = Math.floor(this.element.scrollTop / ROW);
    return [first, first + Math.ceil((this.element.clientHeight || innerHeight) / ROW)];
  }

  lacksRows() {
    const [first, end] = this.visible();
    return Math.max(0, first - 10) < this.offset || Math.min(this.matched, end + 10) > this.offset + this.rows.length;
  }

  take(answer, offset) {
    Object.assign(this, {rows: answer.rows, offset, matched: Math.min(MOST_ROWS, answer.matched), columns: columnsOf(answer, this.state.wide)});
    // Columns only grow, so that the table stands still while it scrolls.
    const sizes = this.columns.map(({name, cell}, i) => {
      const longest = Math.max(this.widths.get(name) ?? name.length + 2, ...this.rows.map(row => textOf(cell(row)).length));
      this.widths.set(name, longest);
      return `minmax(${Math.min(longest, i ? 40 : 52) + 2}ch, ${Math.min(longest, 60) + 6}fr)`;
    });
    this.element.style.setProperty('--columns', ['40px', ...sizes].join(' '));
    this.element.ariaRowCount = this.matched + 1;
    this.body.style.height = `${this.matched * ROW}px`;
    const header = (name, isFixed, ...content) => {
      const {sort, descending} = this.state;
      return h('', {role: 'columnheader', 'aria-sort': sort === name && (descending ? 'descending' : 'ascending')},
        isFixed ? content : h('button', {type: 'button', 'aria-label': name, onclick: () => this.sortBy(name)}, content));
    };
    update(this.head, header('health', false, mark()), this.columns.map(column => header(column.name, column.isFixed, column.name)));
    this.draw();
  }

  sortBy(sort) {
    this.change({sort, descending: this.state.sort === sort && !this.state.descending});
  }

  href(row, tab) {
    return objectHref({resource: this.kind.id, ...row}, tab);
  }

  draw() {
    const [first, end] = this.visible(), drawn = new Map();
    let previous = null;
    for (let index = Math.max(this.offset, first - 5); index < Math.min(this.offset + this.rows.length, end + 5); index++) {
      const row = this.rows[index - this.offset], {level, reason} = row.health;
      const element = this.drawn.get(index) ?? h('.row', {id: 'row-' + index, role: 'row', 'aria-rowindex': index + 2, style: {top: `${index * ROW}px`}});
      if (element.shows !== row) {
        update(element, h('', {role: 'gridcell'}, mark(level)), this.columns.map(({cell}, i) => {
          const text = textOf(cell(row));
          return h('', {role: 'gridcell', class: text && text === reason && level !== 'healthy' && `words ${level}`, title: text.length > 38 && text},
            i ? text : h('a', {href: this.href(row), tabindex: -1}, text));
        }));
      }
      element.shows = row;
      element.ariaSelected = String(index === this.chosen);
      if (!element.parentNode) previous ? previous.after(element) : this.body.prepend(element);
      drawn.set(index, previous = element);
    }
    for (const [index, element] of this.drawn) if (!drawn.has(index)) element.remove();
    this.drawn = drawn;
    this.element.setAttribute('aria-activedescendant', drawn.get(this.chosen)?.id ?? '');
  }

  choose(index) {
    const {element} = this;
    this.chosen = Math.max(0, Math.min(this.matched - 1, index));
    element.scrollTop = Math.min(this.chosen * ROW, Math.max(element.scrollTop, (this.chosen + 2) * ROW - element.clientHeight));
    element.focus({preventScroll: true});
    this.draw();
  }

  keys() {
    const move = rows => () => this.choose(this.chosen + rows), first = () => this.choose(0), last = () => this.choose(this.matched);
    const open = tab => () => {
      const row = this.rows[this.chosen - this.offset];
      if (row) location.hash = this.href(row, tab);
    };
    return {
      j: move(1), ArrowDown: move(1), k: move(-1), ArrowUp: move(-1), PageDown: move(15), PageUp: move(-15), g: first, Home: first, G: last, End: last,
      Enter: open(), d: open(), t: open('timeline'), e: open('yaml'), y: open('yaml'), ...hasPods(this.kind) && {l: open('logs'), s: open('shell')},
    };
  }
}

// Words with "=" select labels, and the others are searched in the row.
function filterOf(text = '') {
  const words = text.split(/\s+/).filter(Boolean);
  return {q: words.filter(word => !word.includes('=')).join(' '), labelSelector: words.filter(word => word.includes('=')).join()};
}

function nothingToShow(answer, kind, state) {
  if (answer.notSearched.includes(kind.id)) return empty(`You may not list ${kind.title} here`, 'Choose another namespace, or ask an administrator for a role.');
  if (state.filter || state.health || state.selector || state.fields) return empty('Nothing matches', 'Change or remove the filter.');
  return empty(`No ${kind.title}`, kind.namespaced && scope.namespace && `There are none in the namespace ${scope.namespace}.`);
}

export default async function (place, {parts, query: state, signal, setTitle}) {
  const kind = await kindNamed(parts[0]), namespace = kind.namespaced ? scope.namespace : '';
  const table = new Table(kind, state, change), alert = alertBox();
  const total = h('p.lead'), announcement = h('.unseen', {role: 'status'}), levels = h('.levels'), nothing = h('');
  const create = h('a.button', {href: scopedHref(['create', kind.id]), hidden: true}, 'New');
  const filter = h('input', {
    type: 'search', 'aria-label': `Filter ${kind.title}`, placeholder: 'Filter by text, or label=value', value: state.filter, spellcheck: 'false',
    oninput: () => change({filter: filter.value}),
    onkeydown: event => ['Enter', 'ArrowDown', 'Escape'].includes(event.key) && (event.preventDefault(), table.choose(0)),
  });
  const narrowed = [state.selector, state.fields].filter(Boolean).join(' ');
  setTitle(kind.title);
  place.classList.add('filled');
  put(place, h('header.title', h('.grow', h('h1', kind.title), total), create), alert,
    h('.tools', filter, narrowed && h('a.chip', {href: listHref(kind.id), title: 'Remove this filter'}, narrowed, ' ×'), levels,
      toggle('Wide', Boolean(state.wide), wide => change({wide}))),
    h('.card.frame', table.element, nothing), announcement);

  let restored = lastPlace.address === listHref(kind.id, state) ? lastPlace : null, announces = true, address = location.hash, isAddressOld = false;
  const rows = poll(signal, 1000, async signal => {
    const [first, end] = table.visible(), offset = Math.max(0, (restored ? Math.floor(restored.top / ROW) : first) - SPARE_ROWS);
    const {q, labelSelector} = filterOf(state.filter), {health, sort, descending} = state;
    const answer = await insight('view', {
      kind: kind.id, namespace, q, labelSelector: [labelSelector, state.selector].filter(Boolean).join(), fieldSelector: state.fields,
      health, sort, descending, offset, limit: Math.min(1000, end - first + 2 * SPARE_ROWS),
    }, signal);
    table.take(answer, offset);
    if (restored) table.element.scrollTop = restored.top, table.chosen = restored.chosen, restored = null, table.draw();
    const counts = (answer.matched === answer.total ? '' : `${count(answer.matched)} of `) + count(answer.total) +
      (!kind.namespaced ? ' in the cluster' : namespace ? ` in ${namespace}` : answer.partlySearched.length ? ' that you may read' : ' in all namespaces');
    update(total, counts, (answer.cut || answer.matched > MOST_ROWS) && '. The table is incomplete: use the filter.');
    if (announces) put(announcement, counts), announces = false;
    update(levels, LEVELS.map(level => h('button', {
      type: 'button', 'aria-pressed': String(health === level), 'aria-label': `Only ${level}`, hidden: !answer.health[level] && health !== level,
      onclick: () => change({health: state.health === level ? '' : level}),
    }, mark(level), `${count(answer.health[level])} ${level}`)));
    update(nothing, answer.matched === 0 && nothingToShow(answer, kind, state));
    table.element.ariaBusy = 'false';
  }, alert.show);

  function change(changes) {
    Object.assign(state, changes);
    Object.assign(table.element, {scrollTop: 0, ariaBusy: 'true'});
    table.chosen = -1;
    announces = true;
    isAddressOld = true;
    afterDrawing(rows.now()).then(saveAddress);
  }

  // A new address keeps the browser busy. So it is set after the rows are drawn, or before an input that may leave the page.
  function saveAddress() {
    if (!isAddressOld || signal.aborted || location.hash !== address) return;
    history.replaceState(null, '', listHref(kind.id, state));
    [address, isAddressOld] = [location.hash, false];
  }
  for (const type of ['click', 'keydown']) addEventListener(type, saveAddress, {capture: true, signal});

  function follow() {
    table.draw();
    if (table.lacksRows()) rows.soon();
  }
  table.element.addEventListener('scroll', follow);
  addEventListener('resize', follow, {signal});
  table.body.addEventListener('click', event => {
    if (!event.target.closest('a') && getSelection().isCollapsed) event.target.closest('.row')?.querySelector('a').click();
  });
  signal.addEventListener('abort', () => lastPlace = {address: listHref(kind.id, state), top: table.element.scrollTop, chosen: table.chosen});
  onKeys(signal, {...table.keys(), '/': () => filter.focus()});
  await afterDrawing(rows.first);
  create.hidden = !await may('create', {kind, namespace: kind.namespaced ? namespace || 'default' : ''}).catch(() => false);
}
