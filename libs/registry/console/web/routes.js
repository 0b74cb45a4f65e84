// The addresses of the pages: #/VIEW/PART/PART?QUERY. Every page can be bookmarked and shared.

export function href(parts, query = {}) {
  const search = String(new URLSearchParams(Object.entries(query).filter(([, value]) => value)));
  return '#/' + parts.filter(Boolean).map(encodeURIComponent).join('/') + (search && '?' + search);
}

function decoded(part) {
  try {
    return decodeURIComponent(part);
  } catch {
    return part;
  }
}

export function currentRoute() {
  const [path, search] = location.hash.slice(2).split(/\?(.*)/);
  const [view, ...parts] = path.split('/').map(decoded);
  return {view: view || 'overview', parts, query: Object.fromEntries(new URLSearchParams(search))};
}

// The namespace that the user has chosen; "" stands for all. Pages of one object do not change it.
export const scope = {namespace: ''};

export const scopedHref = (parts, query) => href(parts, {namespace: scope.namespace, ...query});

export const listHref = (id, query) => scopedHref(['list', id], query);

// Takes a reference of /insight/v1.
export const objectHref = ({resource, namespace, name}, tab) => href(['object', resource, namespace || '-', name, tab]);

export function chooseNamespace(namespace) {
  const {view, parts, query} = currentRoute();
  location.hash = view === 'object' ? href(['list', parts[0]], {namespace}) : href([view, ...parts], {...query, namespace});
}
