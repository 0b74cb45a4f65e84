// The Greeting operator with the official JavaScript client. ../run.py describes what it does.
import { readFileSync } from 'node:fs';
import { createServer } from 'node:https';
import { json } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';
import * as k8s from '@kubernetes/client-node';

const MANAGER = 'greeting-operator';
const FINALIZER = 'example.com/greeting';
const { POD_NAME: identity, POD_NAMESPACE: namespace, WEBHOOK_PORT, TLS_CERT, TLS_KEY } = process.env;
const GREETINGS = { group: 'example.com', version: 'v1', plural: 'greetings', namespace };

const config = new k8s.KubeConfig();
config.loadFromDefault();
const core = config.makeApiClient(k8s.CoreV1Api);
const custom = config.makeApiClient(k8s.CustomObjectsApi);
const leases = config.makeApiClient(k8s.CoordinationV1Api);
const objects = k8s.KubernetesObjectApi.makeApiClient(config);
const names = new Set();
let leaderUntil = 0;
let wake = () => {};

function enqueue(name) {
  names.add(name);
  wake();
}

function ignoreMissing(error) {
  if (error.code !== 404) throw error;
}

function admit({ apiVersion, kind, request: { uid, object: { spec } } }) {
  const response = { uid, allowed: spec.text.trim() !== '' };
  if (!response.allowed) {
    response.status = { code: 422, message: 'the text must not be blank' };
  } else if (!spec.to) {
    response.patchType = 'JSONPatch';
    response.patch = btoa(JSON.stringify([{ op: 'add', path: '/spec/to', value: 'world' }]));
  }
  return JSON.stringify({ apiVersion, kind, response });
}

// The library has no election. The resourceVersion of the Lease lets only one of several candidates win.
async function acquireOrRenew() {
  const lease = await leases.readNamespacedLease({ name: MANAGER, namespace }).catch(ignoreMissing);
  const now = new k8s.V1MicroTime();
  const spec = { holderIdentity: identity, leaseDurationSeconds: 4, renewTime: now };
  if (!lease) {
    await leases.createNamespacedLease({ namespace, body: { metadata: { name: MANAGER }, spec } });
  } else if (lease.spec.holderIdentity === identity || now - new Date(lease.spec.renewTime) > lease.spec.leaseDurationSeconds * 1000) {
    await leases.replaceNamespacedLease({ name: MANAGER, namespace, body: { ...lease, spec } });
  } else {
    return;
  }
  leaderUntil = now.getTime() + 3000;
  wake();
}

async function elect() {
  for (;;) {
    await acquireOrRenew().catch((error) => console.error(`the election failed: ${error}`));
    await pause(1000);
  }
}

async function follow(path, list) {
  const informer = k8s.makeInformer(config, path, list);
  informer.on('change', (object) => enqueue(object.metadata.name));
  informer.on('error', (error) => {
    console.error(`the watch failed: ${error}`);
    setTimeout(() => informer.start(), 1000);
  });
  await informer.start();
  return informer;
}

async function reconcile(greeting) {
  const { apiVersion, kind, metadata, spec } = greeting;
  const { name, uid, finalizers = [] } = metadata;
  const setFinalizers = (list) =>
    custom.replaceNamespacedCustomObject({ ...GREETINGS, name, body: { ...greeting, metadata: { ...metadata, finalizers: list } } });
  if (metadata.deletionTimestamp) {
    await core.deleteNamespacedConfigMap({ name, namespace }).catch(ignoreMissing);
    await setFinalizers(finalizers.filter((other) => other !== FINALIZER));
    return;
  }
  if (!finalizers.includes(FINALIZER)) greeting = await setFinalizers([...finalizers, FINALIZER]);
  const wanted = {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name, namespace, ownerReferences: [{ apiVersion, kind, name, uid, controller: true }] },
    data: { [spec.to]: spec.text },
  };
  const applied = await objects.patch(wanted, undefined, undefined, MANAGER, true, k8s.PatchStrategy.ServerSideApply);
  const status = { observedGeneration: metadata.generation, configMapUID: applied.metadata.uid, leader: identity };
  await custom.replaceNamespacedCustomObjectStatus({ ...GREETINGS, name, body: { ...greeting, status } });
}

const greetings = await follow(`/apis/example.com/v1/namespaces/${namespace}/greetings`, () => custom.listNamespacedCustomObject(GREETINGS));
await follow(`/api/v1/namespaces/${namespace}/configmaps`, () => core.listNamespacedConfigMap({ namespace }));
createServer({ cert: readFileSync(TLS_CERT), key: readFileSync(TLS_KEY) }, (request, response) => {
  json(request)
    .then((review) => response.setHeader('Content-Type', 'application/json').end(admit(review)))
    .catch((error) => response.writeHead(400).end(`${error}`));
}).listen(WEBHOOK_PORT, '127.0.0.1');
elect();

for (;;) {
  while (names.size === 0 || Date.now() > leaderUntil) await new Promise((resolve) => (wake = resolve));
  const [name] = names;
  names.delete(name);
  const greeting = greetings.get(name, namespace);
  if (!greeting) continue;
  await reconcile(greeting).catch((error) => {
    console.error(`reconciling ${name} failed: ${error}`);
    setTimeout(enqueue, 200, name);
  });
}
