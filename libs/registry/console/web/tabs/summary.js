// What is wrong and what to do next, the facts, the usage, and the related objects.
import {absent, insight, request} from '../api.js';
import {h, put, update} from '../dom.js';
import {count, counted, quantity, textOf} from '../format.js';
import {hasPods, pathOf, podSpecOf, queryOf, selectorOf} from '../kinds.js';
import {poll} from '../poll.js';
import {href, objectHref} from '../routes.js';
import {alertBox, button, card, commandBox, empty, mark, meter, objectLink, when} from '../widgets.js';

const MOST_MEASURED_PODS = 200;
const APPLIED = 'kubectl.kubernetes.io/last-applied-configuration';  // it repeats the whole object, with the values of a Secret

const facts = pairs => h('dl.facts', pairs.map(([name, value]) => [h('dt', name), h('dd', value)]));

function whyCard(finding) {
  const level = {error: 'failing', warning: 'progressing'}[finding.severity] ?? 'none';
  return h('section.card.why', {class: level, 'aria-label': 'Cause'}, h('h2', mark(level), finding.cause),
    h('p.muted', objectLink(finding.object), finding.count > 1 && ` and ${count(finding.count - 1)} more`),
    finding.evidence?.length > 0 && h('ul.evidence', finding.evidence.map(line => h('li', line))),
    finding.next?.map((step, i) => h('.step', h('p', h('strong', i ? 'Or: ' : 'Next step: '), step.text),
      step.command && commandBox(step.command))));
}

function treeItem(node, current) {
  const {level, reason} = node.health, isCurrent = node === current;
  return h('li', h('.line', mark(level), isCurrent ? h('span.object', h('span.kind', node.kind), ' ', h('strong', node.name)) : objectLink(node),
    h('span.relation', {class: level !== 'healthy' && reason && `words ${level}`}, (level !== 'healthy' && reason) || (node.relation !== 'owned' && node.relation))),
  node.children && h('ul', node.children.map(child => treeItem(child, current)), node.omitted > 0 && h('li', h('.line.muted', `${count(node.omitted)} more`))));
}

function treeCard({owners, root}) {
  const top = owners.reduce((child, owner) => ({...owner, children: [child]}), root);
  return (top !== root || root.children) && card('Related objects', h('ul.tree', treeItem(top, root)));
}

function factsCard(object, table, kind) {
  const cells = table.columnDefinitions.map((column, i) => [column.name, textOf(table.rows[0].cells[i])])
    .filter(([name, value]) => !['Name', 'Age'].includes(name) && value);
  const {labels = {}, annotations = {}, creationTimestamp, namespace} = object.metadata;
  const notes = Object.entries(annotations).filter(([key]) => key !== APPLIED);
  const chips = Object.entries(labels).map(pair => h('a.chip', {href: href(['list', kind.id], {namespace, filter: pair.join('=')})}, pair.join('=')));
  return card('Details', facts([...cells, ['Created', when(creationTimestamp)], ...chips.length ? [['Labels', h('.chips', chips)]] : []]),
    notes.length > 0 && h('details', h('summary', counted(notes.length, 'annotation')), facts(notes.map(([key, value]) => [key, value.slice(0, 2000)]))));
}

function conditionsCard({status}) {
  return Array.isArray(status?.conditions) && status.conditions.length > 0 && card('Conditions', h('ul.rows', status.conditions.slice(0, 50).map(one =>
    h('li', h('.grow', h('span.name', textOf(one?.type)), ' ', h('span.badge', textOf(one?.status)), h('p', textOf(one?.message || one?.reason))),
      typeof one?.lastTransitionTime === 'string' && when(one.lastTransitionTime)))));
}

const podsLink = (query, text) => h('a', {href: href(['list', 'pods'], query)}, text);

// `measured` has the PodMetrics of the pod, or of all pods of the workload.
function containersCard(object, measured) {
  const {containers, initContainers = []} = podSpecOf(object);
  const rows = [...containers, ...initContainers].map(({name, image, resources}) => {
    const usages = measured.flatMap(pod => pod.containers).filter(one => one.name === name).map(one => one.usage);
    const average = resource => usages.reduce((sum, usage) => sum + quantity(usage[resource]), 0) / usages.length;
    const listed = values => Object.entries(values).map(pair => pair.join(' ')).join(', ');
    return h('li.node', h('.line', h('span.name.grow', name), h('code.muted', image)),
      usages.length > 0 ? h('.meters', ['cpu', 'memory'].map(resource => meter(resource, average(resource), quantity(resources?.requests?.[resource]), 'requested')))
        : resources?.requests && h('p', 'Requests ', listed(resources.requests)),
      resources?.limits && h('p', 'Limits ', listed(resources.limits)));
  });
  return card(['Containers', object.kind !== 'Pod' && podsLink({namespace: object.metadata.namespace, selector: selectorOf(object)}, 'Show the pods')],
    h('ul.rows', rows), measured.length > 1 && h('p.note', `The usage is the average of ${measured.length} pods.`));
}

function nodeCard({metadata, status}, [metrics]) {
  return card(['Usage', podsLink({fields: 'spec.nodeName=' + metadata.name}, 'Show the pods')], metrics
    ? h('.meters', ['cpu', 'memory'].map(resource => meter(resource, quantity(metrics.usage[resource]), quantity(status.allocatable?.[resource]), 'allocatable')))
    : h('p.note', 'No measurements are available.'));
}

async function measure({kind, namespace, name}, object, signal) {
  const base = '/apis/metrics.k8s.io/v1beta1/', pods = `${base}namespaces/${encodeURIComponent(namespace)}/pods`;
  if (kind.id === 'nodes') return [await request(`${base}nodes/${encodeURIComponent(name)}`, {signal})];
  if (kind.id === 'pods') return [await request(`${pods}/${encodeURIComponent(name)}`, {signal})];
  const {replicas, currentNumberScheduled, active} = object.status ?? {};
  if ((replicas ?? currentNumberScheduled ?? active) > MOST_MEASURED_PODS) return [];
  return (await request(pods, {query: {labelSelector: selectorOf(object)}, signal})).items;
}

const dataList = entries => entries.length ? h('dl.data', entries.map(([key, value]) => [h('dt', key), h('dd', h('pre', {tabindex: 0}, value.slice(0, 100_000)))]))
  : h('p.note', 'There is no data.');

function decoded(base64) {
  const bytes = Uint8Array.from(atob(base64), letter => letter.charCodeAt(0));
  try {
    return new TextDecoder('utf-8', {fatal: true}).decode(bytes);
  } catch {
    return `(${counted(bytes.length, 'byte')} of binary data)`;
  }
}

function secretCard(target, onError) {
  const element = h('');
  const draw = (label, onclick, content) => {
    const hadFocus = element.contains(document.activeElement), action = button(label, onclick);
    put(element, card(['Data', action], content));
    if (hadFocus) action.focus();
  };
  const hide = () => draw('Show values', () => reveal().catch(onError), h('p.note', 'The values are hidden. They are fetched only when you ask for them.'));
  const reveal = async () => draw('Hide values', hide, dataList(Object.entries((await request(pathOf(target))).data ?? {}).map(([key, value]) => [key, decoded(value)])));
  hide();
  return element;
}

// Resolves when the facts are on the page, or cannot be read.
export default async function (place, {target, load, changes, signal}) {
  const {kind} = target, isSecret = kind.id === 'secrets', alert = alertBox();
  const why = h('.stack'), special = h(''), details = h(''), tree = h(''), conditions = h(''), gone = h('');
  const columns = h('.columns', h('.stack', isSecret && secretCard(target, alert.show), special, tree), h('.stack', details, conditions));
  let object, measured = [];
  put(place, alert, gone, why, columns);
  changes.addEventListener('tree', event => update(tree, treeCard(event.detail)));

  const drawSpecial = () => update(special, hasPods(kind) ? containersCard(object, measured) : kind.id === 'nodes' ? nodeCard(object, measured)
    : kind.id === 'configmaps' && card('Data', dataList(Object.entries(object.data ?? {}))));

  // Each read of a Secret is an entry in the audit log, so it is repeated rarely.
  const state = poll(signal, isSecret ? 300_000 : 2000, async signal => {
    const accept = 'application/json;as=Table;g=meta.k8s.io;v=v1';
    const [loaded, table] = await Promise.all([load(signal), request(pathOf(target), {accept, query: {includeObject: 'None'}, signal})]);
    object = loaded;
    update(details, factsCard(object, table, kind));
    update(conditions, conditionsCard(object));
    drawSpecial();
  }, error => {
    why.hidden = columns.hidden = error?.code === 404 || error?.code === 403;
    alert.show(columns.hidden ? null : error);
    update(gone, error?.code === 404 && empty('This object does not exist',
      ['If it was deleted, ', h('a', {href: objectHref({resource: kind.id, ...target}, 'timeline')}, 'its timeline'), ' says who did it, and can bring it back.']));
  });

  await state.first;

  const causes = poll(signal, 3000, async signal => {
    const answer = await insight('why', queryOf(target), signal).catch(absent);
    const findings = answer?.findings.filter(one => !one.effect) ?? [];
    update(why, findings.slice(0, 5).map(whyCard), findings.length > 5 && h('p.note', `${findings.length - 5} more findings are not shown; "coxctl why" lists them.`),
      answer?.notes?.map(note => h('p.note', note)));
  }, error => error && update(why, h('p.note', 'The causes could not be examined: ', error.message)));
  changes.addEventListener('acted', () => (state.now(), causes.now()));

  if (hasPods(kind) || kind.id === 'nodes') {
    poll(signal, 10_000, async signal => {
      measured = await measure(target, object, signal).catch(() => []);  // a pod that has just started has no metrics
      if (object && !signal.aborted) drawSpecial();
    });
  }
}
