// The buttons that change an object. Each one asks first, and is shown only if the user may use it.
import {absent, insight, may, request} from './api.js';
import {h} from './dom.js';
import {pathOf, queryOf} from './kinds.js';
import {listHref} from './routes.js';
import {undo} from './undo.js';
import {button, dialog, toast} from './widgets.js';

const patch = (path, body) => request(path, {method: 'PATCH', type: 'application/merge-patch+json', query: {fieldManager: 'console'}, body});

const titleOf = ({kind, name}) => `${kind.name} ${name}`;

async function scale(target) {
  const path = pathOf(target, 'scale'), current = (await request(path)).spec.replicas ?? 0;
  const replicas = h('input', {type: 'number', min: 0, max: 2 ** 31 - 1, required: true, value: current, onfocus: () => replicas.select()});
  return dialog({title: `Scale ${titleOf(target)}`, content: h('label', `Replicas (now ${current})`, replicas), confirm: 'Scale', async act() {
    await patch(path, {spec: {replicas: replicas.valueAsNumber}});
    toast(`${titleOf(target)} is scaled to ${replicas.value}.`);
  }});
}

async function restart(target, load) {
  if ((await load()).spec.paused) throw new Error(`${titleOf(target)} is paused, so it cannot restart. Run \`coxctl rollout resume\` first.`);
  const content = h('p', 'Its pods are replaced, as in a rollout of a new version.');
  return dialog({title: `Restart ${titleOf(target)}?`, content, confirm: 'Restart', async act() {
    await patch(pathOf(target), {spec: {template: {metadata: {annotations: {'kubectl.kubernetes.io/restartedAt': new Date().toISOString()}}}}});
    toast(`${titleOf(target)} is restarting.`);
  }});
}

// Deleting these destroys much more than the object, so the user has to type the name.
const GRAVE = {
  'namespaces': 'Everything in this namespace is deleted, too.',
  'customresourcedefinitions.apiextensions.k8s.io': 'All objects of this kind are deleted, too.',
  'nodes': 'Its pods are deleted, too.',
};

function fateOf({object, volume, data}) {
  if (data === 'retained') return `The data of ${object.kind} ${object.name} stays in the volume ${volume}.`;
  return `The data of ${object.kind} ${object.name} ${data === 'deleted' ? 'is DELETED, and cannot come back' : 'may be DELETED: you may not read the reclaim policy of its volume'}.`;
}

async function remove(target, load) {
  const [{metadata: {uid}}, preview] = await Promise.all([load(), insight('deletion-preview', queryOf(target)).catch(absent).catch(failure => ({failure}))]);
  const {removed = [], volumes = [], total = 1, cut, failure} = preview ?? {};
  const others = removed.flatMap(({kind, names}) => names.map(name => ({kind, name}))).slice(1);  // the first one is the target
  const lost = volumes.filter(one => one.data !== 'retained'), warning = GRAVE[target.kind.id];
  const typed = (warning || lost.length > 0 || cut || failure) && h('input', {required: true, autocomplete: 'off', spellcheck: 'false'});
  const content = [
    h('p', warning ?? (total > 1 ? 'The objects that it owns are deleted, too, among them:' : 'The object is removed from the cluster.')),
    total > 1 && h('ul.doomed', others.slice(0, 12).map(one => h('li', h('span.kind', one.kind), ' ', one.name))),
    (lost.length ? lost : volumes).slice(0, 5).map(one => h('p', h('strong', fateOf(one)))),
    lost.length > 5 && h('p', `The data of ${lost.length - 5} more may be lost, too.`),
    cut && h('p', 'The deletion may remove more.'),
    failure && h('p', `The deletion may destroy data, but its preview has failed (${failure.message}).`),
    typed && h('label', 'Type its name to confirm', typed),
  ];
  return dialog({title: `Delete ${titleOf(target)}?`, content, confirm: 'Delete', danger: true, async act() {
    if (typed && typed.value !== target.name) throw new Error(`Type "${target.name}" to delete it.`);
    // The uid protects an object that has taken the name while the dialog was open.
    await request(pathOf(target), {method: 'DELETE', body: {preconditions: {uid}, propagationPolicy: 'Background'}});
    toast(`${titleOf(target)} is being deleted.`, button('Bring back', () => undo(target).catch(error => toast(error.message))));
    location.hash = listHref(target.kind.id);
  }});
}

const ACTIONS = [
  {label: 'Scale', run: scale, verb: 'patch', subresource: 'scale', fits: kind => kind.subresources.includes('scale')},
  {label: 'Restart', run: restart, verb: 'patch', fits: kind => ['deployments.apps', 'statefulsets.apps', 'daemonsets.apps'].includes(kind.id)},
  {label: 'Delete', run: remove, verb: 'delete', look: 'risky', fits: () => true},
];

export function permittedActions(target, load, onDone) {
  return Promise.all(ACTIONS.filter(action => action.fits(target.kind)).map(async ({label, run, verb, subresource, look}) =>
    await may(verb, target, subresource) && button(label, () => run(target, load).then(done => done && onDone(), error => toast(error.message)), look)));
}
