// The buttons that change an object. Each one asks first, and is shown only if the user may use it.
import {insight, may, request} from './api.js';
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

function restart(target) {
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
  'persistentvolumeclaims': 'The data of its volume may be lost for good.',
  'persistentvolumes': 'Its data may be lost for good.',
};

const ownedBy = node => (node.children ?? []).filter(child => child.relation === 'owned').flatMap(child => [child, ...ownedBy(child)]);

async function remove(target, load) {
  const [{metadata: {uid}}, {root}] = await Promise.all([load(), insight('tree', queryOf(target))]);
  const owned = ownedBy(root), warning = GRAVE[target.kind.id], typed = warning && h('input', {required: true, autocomplete: 'off', spellcheck: 'false'});
  const content = [
    h('p', warning ?? (owned.length ? 'The objects that it owns are deleted, too, among them:' : 'The object is removed from the cluster.')),
    owned.length > 0 && h('ul.doomed', owned.slice(0, 12).map(one => h('li', h('span.kind', one.kind), ' ', one.name))),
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
