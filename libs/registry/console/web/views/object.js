// One object: its title, what the user may do with it, and its tabs. A tab is one file in tabs/.
import {permittedActions} from '../actions.js';
import {insight, may, request} from '../api.js';
import {afterDrawing, h, onKeys, put, update} from '../dom.js';
import {hasPods, kindNamed, kinds, pathOf, queryOf} from '../kinds.js';
import {poll} from '../poll.js';
import {href, listHref, objectHref} from '../routes.js';
import {alertBox, mark, mount} from '../widgets.js';

const TABS = [
  {name: 'summary', title: 'Summary', keys: 'd'},
  {name: 'timeline', title: 'Timeline', keys: 't'},
  {name: 'logs', title: 'Logs', keys: 'l', needs: ['get', 'log']},
  {name: 'shell', title: 'Shell', keys: 's', needs: ['create', 'exec']},
  {name: 'yaml', title: 'YAML', keys: 'ey'},
];

async function permittedTabs({kind, namespace, name}) {
  const pods = {kind: kinds.get('pods'), namespace, name: kind.id === 'pods' ? name : ''};
  const permitted = await Promise.all(TABS.map(({needs}) => !needs || (hasPods(kind) && may(needs[0], pods, needs[1]))));
  return TABS.filter((_, i) => permitted[i]);
}

export default async function (place, context) {
  const {parts: [id, namespace, name, tabName], signal} = context, kind = await kindNamed(id);
  if (!name) throw new Error('The address names no object. Press / to search for it.');
  const target = {kind, namespace: kind.namespaced ? namespace : '', name};
  const tab = TABS.find(one => one.name === tabName && (!one.needs || hasPods(kind))) ?? TABS[0];
  const tabHref = one => objectHref({resource: id, ...target}, one.name);
  const health = h('span'), actions = h('.actions'), tabs = h('nav.tabs', {'aria-label': 'Views of this object'}), body = h('.tab'), alert = alertBox();
  const drawTabs = all => update(tabs, all.map(one => h('a', {href: tabHref(one), 'aria-current': one === tab && 'page'}, one.title)));
  context.setTitle(name);
  place.classList.toggle('filled', !['summary', 'timeline'].includes(tab.name));
  put(place, h('header.title', h('.grow',
    h('p.crumbs', h('a', {href: listHref(id)}, kind.title), target.namespace && [' in ', h('a', {href: href([], {namespace})}, namespace)]),
    h('.line', h('h1', name), health)), actions), tabs, alert, body);
  drawTabs(TABS.filter(one => !one.needs || hasPods(kind)));

  // The values of a Secret reach the browser only when the user asks for them.
  const accept = id === 'secrets' ? 'application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1' : undefined;
  const load = signal => request(pathOf(target), {accept, signal});
  const changes = new EventTarget();  // gets "tree" for each new tree, and "acted" after an action of the user
  const mounted = mount(body, `./tabs/${tab.name}.js`, {...context, target, load, changes});
  onKeys(signal, {
    Escape: () => location.hash = listHref(id),
    ...Object.fromEntries(TABS.flatMap(one => [...one.keys].map(key => [key, () => location.hash = tabHref(one)]))),
  });

  // The tree reads all objects of the namespace, so the tab comes first.
  await afterDrawing(mounted);
  if (signal.aborted) return;
  const tree = poll(signal, 2000, async signal => {
    const answer = await insight('tree', {...queryOf(target), children: 8}, signal), {level, reason} = answer.root.health;
    update(health, level !== 'none' && h('span.pill', {class: level}, mark(level), reason || level));
    await mounted;
    changes.dispatchEvent(new CustomEvent('tree', {detail: answer}));
  }, error => {
    actions.hidden = error?.code === 404;
    if (actions.hidden) put(health, h('span.pill', 'Does not exist'));
    alert.show(actions.hidden ? null : error);
  });
  changes.addEventListener('acted', tree.now);

  const [allowedTabs, buttons] = await Promise.all([permittedTabs(target), permittedActions(target, load, () => changes.dispatchEvent(new Event('acted')))]);
  drawTabs(allowedTabs);
  put(actions, buttons);
  actions.dataset.ready = '';
}
