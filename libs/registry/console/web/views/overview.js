// The first page: what is there, what is wrong, and what has changed.
import {absent, insight, request} from '../api.js';
import {afterDrawing, h, put, update} from '../dom.js';
import {authorOf, count, counted, quantity} from '../format.js';
import {kinds} from '../kinds.js';
import {poll} from '../poll.js';
import {listHref, objectHref, scope, scopedHref} from '../routes.js';
import {alertBox, card, empty, healthBar, healthWords, mark, meter, objectLink, when} from '../widgets.js';

const TILES = ['nodes', 'pods', 'deployments.apps', 'statefulsets.apps', 'daemonsets.apps', 'jobs.batch', 'persistentvolumeclaims'];

const titleOf = summary => kinds.get(summary.resource)?.title ?? summary.kind;

const tile = summary => h('a.card.tile', {href: listHref(summary.resource)},
  h('span.muted', titleOf(summary)), h('strong', count(summary.count)), healthWords(summary.health), healthBar(summary.health));

const problemRow = problem => h('li', mark(problem.health.level),
  h('.grow', objectLink(problem), h('p', h('span.words', {class: problem.health.level}, problem.health.reason), ' ', problem.health.message)),
  h('span.muted', problem.namespace));

const isRoutine = ({author, object}) => author?.subresource === 'status' || ['IPAddress', 'Endpoints', 'EndpointSlice', 'Lease'].includes(object.kind);

const changeRow = change => h('li',
  h('.grow', h('a.object', {href: objectHref(change.object, 'timeline')}, h('span.kind', change.object.kind), ' ', h('span.name', change.object.name)),
    h('p', `${change.type} by ${authorOf(change)}`)), when(change.time));

function nodeRow(node, usage) {
  return h('li.node', h('.line', mark(node.health.level), h('a.name.grow', {href: objectHref(node)}, node.name), h('span.muted', node.health.reason)),
    usage && h('.meters', ['cpu', 'memory'].map(resource => meter(resource, quantity(usage[resource]), quantity(node.allocatable[resource])))));
}

function verdict({kinds: all, notSearched, partlySearched, cut}) {
  const total = level => all.reduce((sum, one) => sum + (one.health?.[level] ?? 0), 0);
  const failing = total('failing'), progressing = total('progressing');
  const parts = [failing && `${counted(failing, 'object')} failing`, progressing && `${count(progressing)} in progress`].filter(Boolean);
  const isPartial = notSearched.length + partlySearched.length > 0;
  return (parts.join(', ') || 'Nothing is failing') + (isPartial ? ', among the objects that you may read' : '') + (cut ? '. The count is incomplete.' : '.');
}

export default async function (place, {signal, setTitle}) {
  const {namespace} = scope, alert = alertBox(), usages = new Map();
  const [lead, tiles, problems, nodes, changes, everything] = ['p.lead', '.tiles', '', '', '', ''].map(name => h(name));
  let shownNodes = [];
  setTitle('Overview');
  put(place, h('header.title', h('.grow', h('h1', namespace || 'Overview'), lead)), alert, tiles,
    h('.columns', h('.stack', problems, everything), h('.stack', nodes, changes)));

  const drawNodes = () => update(nodes, shownNodes.length > 0 && card('Nodes', h('ul.rows', shownNodes.map(node => nodeRow(node, usages.get(node.name))))));

  const overview = poll(signal, 2000, async signal => {
    const answer = await insight('overview', {namespace, problems: 8, nodes: 4}, signal);
    update(lead, verdict(answer));
    update(tiles, TILES.map(id => answer.kinds.find(one => one.resource === id)).filter(Boolean).slice(0, 5).map(tile));
    update(problems, card('Needs attention', answer.problems.length ? h('ul.rows', answer.problems.map(problemRow))
      : empty('All is calm', 'Objects that fail or wait will appear here.')));
    update(everything, card('Everything', answer.kinds.length ? h('.chips', answer.kinds.map(one =>
      h('a.chip', {href: listHref(one.resource)}, titleOf(one), ' ', h('span.muted', count(one.count)))))
      : empty('No objects', 'There are none here that you may read.')));
    shownNodes = answer.nodes;
    drawNodes();
  }, alert.show);

  await afterDrawing(overview.first);

  // Each node is asked by its name, because a list would make the server ask all kubelets.
  overview.first.then(() => poll(signal, 10_000, async signal => {
    usages.clear();
    await Promise.all(shownNodes.map(({name}) => request('/apis/metrics.k8s.io/v1beta1/nodes/' + encodeURIComponent(name), {signal})
      .then(metrics => usages.set(name, metrics.usage), () => {})));
    drawNodes();
  }));

  poll(signal, 5000, async signal => {
    const answer = await insight('changes', {namespace, limit: 40}, signal).catch(absent);
    const seen = new Set(), isNew = ({object}) => !seen.has(objectHref(object)) && seen.add(objectHref(object));
    const shown = answer?.items.filter(change => !isRoutine(change)).filter(isNew).slice(0, 4) ?? [];
    update(changes, shown.length > 0 && card(['Recent changes', h('a', {href: scopedHref(['changes'])}, 'Show all')],
      h('ul.rows', shown.map(changeRow))));
  });
}
