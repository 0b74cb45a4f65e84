// The kinds that the server has, and the paths of their objects. An object is {kind, namespace, name}.
import {request} from './api.js';

// By the name that /insight/v1 uses: "pods", "deployments.apps".
export const kinds = new Map();

export async function loadKinds() {
  const accept = 'application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList';
  const lists = await Promise.all(['/api', '/apis'].map(path => request(path, {accept})));
  kinds.clear();
  for (const {metadata, versions} of lists.flatMap(list => list.items)) {
    const group = metadata?.name ?? '';
    for (const {version, resources = []} of versions) {
      for (const one of resources) {
        const id = group ? `${one.resource}.${group}` : one.resource;
        if (kinds.has(id) || !one.verbs?.includes('watch')) continue;
        const name = one.responseKind?.kind ?? one.resource;
        kinds.set(id, {
          id, group, name, plural: one.resource, title: titleOf(name, one.resource), shortNames: one.shortNames ?? [],
          apiVersion: group ? `${group}/${version}` : version, namespaced: one.scope === 'Namespaced',
          subresources: (one.subresources ?? []).map(sub => sub.subresource),
        });
      }
    }
  }
}

// The plural, with the capitals of the kind: "NetworkPolicies".
const titleOf = (name, plural) => [...plural].map((letter, i) => name[i]?.toLowerCase() === letter ? name[i] : letter).join('');

export async function kindNamed(id) {
  if (!kinds.has(id)) await loadKinds();  // its definition may be new
  if (!kinds.has(id)) throw new Error(`The server has no kind "${id}". Press : to see all kinds.`);
  return kinds.get(id);
}

export const versionPath = kind => (kind.group ? '/apis/' : '/api/') + kind.apiVersion;

export function pathOf({kind, namespace, name}, subresource) {
  const parts = [...(kind.namespaced && namespace ? ['namespaces', namespace] : []), kind.plural, name, subresource];
  return versionPath(kind) + '/' + parts.filter(Boolean).map(encodeURIComponent).join('/');
}

// The parameters that name an object for /insight/v1.
export const queryOf = ({kind, namespace, name}) => ({kind: kind.id, namespace, name});

const WORKLOADS = ['deployments.apps', 'statefulsets.apps', 'daemonsets.apps', 'replicasets.apps', 'jobs.batch', 'replicationcontrollers'];

export const hasPods = kind => kind.id === 'pods' || WORKLOADS.includes(kind.id);

// The label selector of a workload, as text.
export function selectorOf(object) {
  const selector = object.spec.selector ?? {};
  const labels = object.kind === 'ReplicationController' ? selector : selector.matchLabels ?? {};
  const terms = (selector.matchExpressions ?? []).map(({key, operator, values}) =>
    ({Exists: key, DoesNotExist: '!' + key})[operator] ?? `${key} ${operator.toLowerCase()} (${values})`);
  return [...Object.entries(labels).map(pair => pair.join('=')), ...terms].join();
}

export const podSpecOf = object => object.spec.template?.spec ?? object.spec;
