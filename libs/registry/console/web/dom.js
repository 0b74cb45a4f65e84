// Builds and updates elements. A string always becomes a text node, so data never turns into markup.
// Only code may give properties, so pass data of an unknown type through textOf() of format.js.

const withListeners = new WeakSet();

const nodesOf = children =>
  children.flat(Infinity).filter(child => child || child === 0).map(child => child instanceof Node ? child : new Text(child));

// h('a.chip', {href, onclick, style: {width}}, 'text', child, [more]). The properties are optional.
export function h(selector, ...children) {
  const [tag, ...classes] = selector.split('.');
  const element = document.createElement(tag || 'div');
  const properties = children[0]?.constructor === Object ? children.shift() : {};
  for (const [name, value] of Object.entries(properties)) {
    if (value === undefined || value === null || value === false) continue;
    if (name === 'class') classes.push(value);
    else if (name === 'style') Object.assign(element.style, value);
    else if (name.startsWith('on')) withListeners.add(element), element.addEventListener(name.slice(2), value);
    else element.setAttribute(name, value === true ? '' : value);
  }
  if (classes.length) element.className = classes.join(' ');
  element.append(...nodesOf(children));
  return element;
}

// Replaces the children.
export const put = (parent, ...children) => parent.replaceChildren(...nodesOf(children));

// Like put(), but changes only what differs, so that a refresh keeps the focus and the selected text.
// An element with a listener is kept if it looks the same: its attributes must tell what it acts on.
export function update(parent, ...children) {
  const wanted = nodesOf(children), present = [...parent.childNodes];
  present.slice(wanted.length).forEach(node => node.remove());
  wanted.forEach((node, i) => {
    const old = present[i];
    if (!old) return parent.append(node);
    if (old.isEqualNode(node)) return;
    if (old.nodeName !== node.nodeName || node instanceof Text || withListeners.has(old) || withListeners.has(node))
      return old.replaceWith(node);
    for (const name of new Set([...old.getAttributeNames(), ...node.getAttributeNames()])) {
      if (name === 'open' || old.getAttribute(name) === node.getAttribute(name)) continue;
      if (name === 'style') old.style.cssText = node.style.cssText;
      else if (node.hasAttribute(name)) old.setAttribute(name, node.getAttribute(name));
      else old.removeAttribute(name);
    }
    update(old, [...node.childNodes]);
  });
}

// Adds shortcuts until `signal` aborts. Those of a view come before those of the whole page.
const keyMaps = [];
export function onKeys(signal, keys) {
  if (signal?.aborted) return;
  keyMaps.unshift(keys);
  signal?.addEventListener('abort', () => keyMaps.splice(keyMaps.indexOf(keys), 1));
}

addEventListener('keydown', event => {
  if (event.defaultPrevented || event.ctrlKey || event.metaKey || event.altKey) return;
  if (event.target.closest?.('input, textarea, select, dialog')) return;
  if (event.key === 'Enter' && event.target.closest?.('a, button, summary')) return;
  const action = keyMaps.find(keys => Object.hasOwn(keys, event.key))?.[event.key];
  if (!action) return;
  event.preventDefault();
  action();
});

// Resolves when the result of `work` has been drawn, but after 300 ms at the latest. Less urgent work waits for that.
export const afterDrawing = work => new Promise(done => {
  setTimeout(done, 300);
  work.then(() => requestAnimationFrame(() => setTimeout(done)));
});
