// Requests to the api-server, with the user's identity. There are no cookies (decision 0095).

// `token` is that of `coxctl console`, or one that the user has pasted. With a client certificate, there is none.
export const session = {token: '', user: '', context: '', namespace: '', whyReadOnly: ''};

const root = new URL('..', location.href);

export class ApiError extends Error {
  constructor(code, message) {
    super(message);
    this.code = code;
  }
}

function urlOf(path, query = {}) {
  // A link could otherwise make a button of one object act on its parent, such as the namespace.
  if (path.split('/').some(part => /^(\.|%2e){1,2}$|%2f/i.test(part))) throw new ApiError(400, 'No object can have this name.');
  const url = new URL('.' + path, root);
  for (const [name, value] of Object.entries(query))
    for (const one of [value].flat()) if (one || one === 0) url.searchParams.append(name, one);
  return url;
}

// A Status comes in the format that the request has asked for, and proxies answer with plain text.
function messageOf(text) {
  const inYaml = /^message: (.*(\n .*)*)/m.exec(text)?.[1];
  try {
    return String(inYaml ? JSON.parse(inYaml) : JSON.parse(text).message ?? text);
  } catch {
    return inYaml?.replace(/^\|.*\n/, '').replace(/^'(.*)'$/s, (_, inner) => inner.replaceAll("''", "'")) ?? text;
  }
}

// Returns the response, or throws an ApiError. Chromium aborts its requests whenever a network interface changes, for
// example because a pod starts on the same machine. So a request that `mayRepeat` is sent up to three times.
export async function send(path, {method = 'GET', query, body, type = 'application/json', accept = 'application/json', signal, mayRepeat = method === 'GET'} = {}) {
  const url = urlOf(path, query), headers = {Accept: accept};
  if (session.token) headers.Authorization = 'Bearer ' + session.token;
  if (body !== undefined) headers['Content-Type'] = type;
  const attempt = () => fetch(url, {
    method, headers, signal, cache: 'no-store', redirect: 'error', body: typeof body === 'object' ? JSON.stringify(body) : body,
  });
  const retry = error => mayRepeat && !signal?.aborted ? new Promise(done => setTimeout(done, 100)).then(attempt) : Promise.reject(error);
  const response = await attempt().catch(retry).catch(retry).catch(error => {
    throw signal?.aborted ? error : new ApiError(0, 'The server does not answer. Check that it runs, and `coxctl console`, too.');
  });
  if (response.ok) return response;
  if (response.status === 401) dispatchEvent(new Event('unauthorized'));
  throw new ApiError(response.status, messageOf(await response.text()).slice(0, 4000) || `The server answered ${response.status}.`);
}

export const request = async (path, options) => (await send(path, options)).json();

export const insight = (endpoint, query, signal) => request('/insight/v1/' + endpoint, {query, signal});

// For `.catch(absent)`: a part that is missing or forbidden is left out, and other errors are shown.
export function absent(error) {
  if ([403, 404].includes(error.code)) return null;
  throw error;
}

export function openSocket(path, query, protocol) {
  const url = urlOf(path, query), protocols = [protocol];
  url.protocol = url.protocol.replace('http', 'ws');
  const token = btoa(session.token).replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '');
  if (token) protocols.push('base64url.bearer.authorization.k8s.io.' + token);
  return Object.assign(new WebSocket(url, protocols), {binaryType: 'arraybuffer'});
}

// Whether the user may do this. It decides only which buttons are shown; the server checks every request.
export async function may(verb, {kind, namespace, name}, subresource) {
  if (session.whyReadOnly && verb !== 'get') return false;
  const resourceAttributes = {verb, group: kind.group, resource: kind.plural, subresource, namespace, name};
  const review = await request('/apis/authorization.k8s.io/v1/selfsubjectaccessreviews', {
    method: 'POST', mayRepeat: true, body: {apiVersion: 'authorization.k8s.io/v1', kind: 'SelfSubjectAccessReview', spec: {resourceAttributes}},
  }).catch(absent);
  return review?.status.allowed ?? true;
}

// The token of `coxctl console` is shared by all tabs, and ends with that process. A pasted one stays in its tab.
export async function signIn() {
  const code = /^#code=([\w-]+)$/.exec(location.hash)?.[1];
  if (code) history.replaceState(null, '', '#/');
  for (const secret of [code, localStorage.getItem('proxy-token')].filter(Boolean)) {
    session.token = secret;
    const granted = await request('/console/session', {method: 'POST', mayRepeat: true}).catch(() => null);
    Object.assign(session, granted ?? {token: ''});
    if (!granted) continue;
    localStorage.setItem('proxy-token', session.token);
    break;
  }
  session.token ||= sessionStorage.getItem('token') ?? '';
  const review = await request('/apis/authentication.k8s.io/v1/selfsubjectreviews', {
    method: 'POST', mayRepeat: true, body: {apiVersion: 'authentication.k8s.io/v1', kind: 'SelfSubjectReview'},
  });
  session.user = review.status.userInfo.username;
}
