// Which pods and containers the logs and the shell can choose from.
import {insight} from './api.js';
import {podSpecOf, selectorOf} from './kinds.js';

// The names of the pod itself, or of the newest pods of a workload. `health` limits those of a workload to one level.
export async function podsOf(object, signal, health) {
  if (object.kind === 'Pod') return [object.metadata.name];
  const query = {kind: 'pods', namespace: object.metadata.namespace, labelSelector: selectorOf(object), health, sort: 'Age', limit: 50};
  return (await insight('view', query, signal)).rows.map(row => row.name);
}

// The default container comes first.
export function containersOf(object) {
  const {containers, initContainers = [], ephemeralContainers = []} = podSpecOf(object);
  const preferred = (object.spec.template ?? object).metadata?.annotations?.['kubectl.kubernetes.io/default-container'];
  return [...containers, ...initContainers, ...ephemeralContainers].map(one => one.name).sort((a, b) => (b === preferred) - (a === preferred));
}

export const podPath = (namespace, name, subresource) =>
  `/api/v1/namespaces/${encodeURIComponent(namespace)}/pods/${encodeURIComponent(name)}/${subresource}`;
