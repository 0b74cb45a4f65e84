// The side bar with the kinds, and the choice of the namespace.
import {insight, session} from './api.js';
import {h, update} from './dom.js';
import {count} from './format.js';
import {kinds} from './kinds.js';
import {poll} from './poll.js';
import {chooseNamespace, currentRoute, listHref, scope, scopedHref} from './routes.js';
import {mark, select} from './widgets.js';

const SECTIONS = {
  Workloads: ['pods', 'deployments.apps', 'statefulsets.apps', 'daemonsets.apps', 'jobs.batch', 'cronjobs.batch'],
  Network: ['services', 'ingresses.networking.k8s.io'],
  Data: ['configmaps', 'secrets', 'persistentvolumeclaims'],
  Cluster: ['nodes', 'namespaces', 'events'],
};

const isCustom = id => /\..+\./.test(id) && !id.endsWith('.k8s.io');

export function navigation(showAllKinds) {
  const links = h('.links'), picker = select('Namespace', [], () => chooseNamespace(picker.value));
  let summary = {kinds: [], notSearched: []}, namespaces = [], counted = scope.namespace;

  function draw() {
    const {view, parts} = currentRoute();
    const link = (href, isCurrent, ...content) => h('a', {href, 'aria-current': isCurrent && 'page'}, content);
    const kindLink = id => {
      const found = summary.kinds.find(one => one.resource === id);
      return link(listHref(id), parts[0] === id, h('span.name', id === 'persistentvolumeclaims' ? 'Volume claims' : kinds.get(id).title),
        found?.health?.failing > 0 && mark('failing'), found && h('span.count', count(found.count)));
    };
    const custom = summary.kinds.map(one => one.resource).filter(isCustom).slice(0, 12);
    update(links, link(scopedHref([]), view === 'overview', 'Overview'), link(scopedHref(['changes']), view === 'changes', 'Changes'),
      Object.entries({...SECTIONS, Custom: custom}).map(([title, all]) => {
        const ids = all.filter(id => kinds.has(id) && !summary.notSearched.includes(id));
        return ids.length > 0 && [h('h2', title), ids.map(kindLink)];
      }));
    const names = new Set([...namespaces, scope.namespace, session.namespace].filter(Boolean).sort());
    update(picker, h('option', {value: ''}, 'All namespaces'), [...names].map(name => h('option', {value: name}, name)));
    picker.value = scope.namespace;
  }

  const counts = poll(new AbortController().signal, 10_000, async signal => {
    const [overview, table] = await Promise.all([insight('overview', {namespace: counted, problems: 0, nodes: 0}, signal),
      insight('view', {kind: 'namespaces', limit: 500}, signal)]);
    summary = overview;
    namespaces = table.rows.map(row => row.name);
    draw();
  });

  const element = h('nav', {id: 'kinds', 'aria-label': 'Kinds'},
    h('a.brand', {href: '#/'}, h('img', {src: 'icon.svg', alt: '', width: 28, height: 28}),
      h('span', h('strong', 'Coxswain'), h('small', session.context || location.host))),
    links, h('button.quiet', {type: 'button', onclick: showAllKinds}, 'All kinds', h('kbd', {'aria-hidden': 'true'}, ':')));
  return {element, picker, refresh() {
    if (counted !== scope.namespace) counted = scope.namespace, counts.now();
    draw();
  }};
}
