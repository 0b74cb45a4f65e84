// Draws a Screen, and turns keys into the bytes that a terminal sends.
import {h, put} from './dom.js';
import {Screen} from './screen.js';

const PALETTE = ['#1c2128', '#ff7b72', '#56d364', '#e3b341', '#6cb6ff', '#d2a8ff', '#56d4dd', '#c9d1d9',
  '#768390', '#ffa198', '#7ee787', '#f2cc60', '#a5d6ff', '#e2c5ff', '#b3f0ff', '#ffffff'];
const CURSOR_KEYS = {ArrowUp: 'A', ArrowDown: 'B', ArrowRight: 'C', ArrowLeft: 'D', Home: 'H', End: 'F'};
const KEYS = {
  Enter: '\r', Backspace: '\x7f', Tab: '\t', Escape: '\x1b', Insert: '\x1b[2~', Delete: '\x1b[3~', PageUp: '\x1b[5~', PageDown: '\x1b[6~',
  F1: '\x1bOP', F2: '\x1bOQ', F3: '\x1bOR', F4: '\x1bOS', F5: '\x1b[15~', F6: '\x1b[17~', F7: '\x1b[18~', F8: '\x1b[19~', F9: '\x1b[20~', F10: '\x1b[21~',
};

function colourOf(colour) {
  if (colour === undefined || colour < 16) return PALETTE[colour];
  const cube = [36, 6, 1].map(step => Math.floor((colour - 16) / step) % 6).map(level => level && 55 + 40 * level);
  return `rgb(${Array.isArray(colour) ? colour : colour < 232 ? cube : Array(3).fill(8 + 10 * (colour - 232))})`;
}

function drawLine(element, cells, cursor) {
  const runs = [];
  cells.forEach(([character, style], x) => {
    const last = runs.at(-1), isCursor = x === cursor;
    if (last?.style === style && !last.isCursor && !isCursor) last.text += character;
    else runs.push({text: character, style, isCursor});
  });
  if (runs.at(-1).style.bg === undefined && !runs.at(-1).style.inverse && !runs.at(-1).isCursor) runs.at(-1).text = runs.at(-1).text.trimEnd();
  put(element, runs.map(({text, style, isCursor}) => {
    const [color, background] = style.inverse ? [colourOf(style.bg ?? 0), colourOf(style.fg ?? 7)] : [colourOf(style.fg), colourOf(style.bg)];
    const looks = [...['bold', 'dim', 'italic', 'underline'].filter(flag => style[flag]), ...isCursor ? ['cursor'] : []];
    return h('span', {class: looks.join(' '), style: {color, background}}, text);
  }));
}

// The bytes of a key, or undefined if the browser handles it. Shift+Tab leaves the terminal, and Ctrl+V pastes.
function bytesOf({key, ctrlKey, altKey, metaKey, shiftKey}, modes) {
  if (metaKey || (shiftKey && (ctrlKey || key === 'Tab' || key === 'Insert')) || (ctrlKey && key === 'v')) return undefined;
  if (CURSOR_KEYS[key]) return (ctrlKey ? '\x1b[1;5' : modes.has(1) ? '\x1bO' : '\x1b[') + CURSOR_KEYS[key];
  if (ctrlKey && !altKey && /^[a-z[\\\] ]$/.test(key)) return String.fromCharCode(key.charCodeAt(0) & 31);
  return altKey && !ctrlKey && /^[a-z.]$/.test(key) ? '\x1b' + key : KEYS[key];
}

export function terminal(signal, {send, onResize}) {
  const screen = new Screen(80, 24, send), lines = h('.lines'), ruler = h('span.ruler', {'aria-hidden': 'true'}, 'm'.repeat(50));
  const spoken = h('.unseen', {'aria-live': 'polite'});
  const takeText = () => (send(keys.value), keys.value = '');
  const keys = h('textarea', {
    'aria-label': 'Terminal. Press Shift and Tab to leave it.', autocapitalize: 'off', autocomplete: 'off', spellcheck: 'false',
    oninput: event => event.isComposing || takeText(), oncompositionend: takeText,
    onkeydown(event) {
      const bytes = event.isComposing ? undefined : bytesOf(event, screen.modes);
      if (bytes !== undefined) event.preventDefault(), send(bytes);
      scroller.scrollTop = scroller.scrollHeight;
    },
    onpaste(event) {
      const text = event.clipboardData.getData('text').replaceAll('\x1b', '').replace(/\r?\n/g, '\r');
      event.preventDefault();
      send(screen.modes.has(2004) ? `\x1b[200~${text}\x1b[201~` : text);
    },
  });
  const scroller = h('.scroller', {tabindex: -1, onclick: () => getSelection().isCollapsed && keys.focus()}, ruler, lines);
  let cursorLine, isDue = false;

  function draw() {
    const isAtEnd = scroller.scrollHeight - scroller.scrollTop - scroller.clientHeight < 30, current = screen.lines[screen.y];
    const all = screen.normalLines ? screen.lines : [...screen.scrollback, ...screen.lines], news = [];
    const cursor = screen.modes.has(25) ? Math.min(screen.x, screen.columns - 1) : -1;
    for (const line of all) {
      if (line.changed || line === current || line === cursorLine) drawLine(line.element ??= h(''), line.cells, line === current ? cursor : -1);
      if (line.changed && line !== current) news.push(line.element.textContent);
      line.changed = false;
    }
    const wanted = new Set(all.map(line => line.element));
    for (const element of [...lines.children]) if (!wanted.has(element)) element.remove();
    let next = lines.firstChild;
    for (const element of wanted) element === next ? next = next.nextSibling : lines.insertBefore(element, next);
    if (news.length) put(spoken, news.filter(Boolean).slice(-20).join('\n'));
    if (isAtEnd) scroller.scrollTop = scroller.scrollHeight;
    cursorLine = current;
    isDue = false;
  }

  function drawSoon() {
    if (!isDue) requestAnimationFrame(draw);
    isDue = true;
  }

  function fit() {
    const {width, height} = ruler.getBoundingClientRect();
    if (!width) return;
    screen.resize(Math.max(20, Math.floor(scroller.clientWidth / (width / 50))), Math.max(4, Math.floor(scroller.clientHeight / height)));
    onResize();
    drawSoon();
  }
  const observer = new ResizeObserver(fit);
  observer.observe(scroller);
  signal.addEventListener('abort', () => observer.disconnect());

  return {element: h('.terminal', scroller, keys, spoken), screen, focus: () => keys.focus(), write(text) {
    screen.write(text);
    drawSoon();
  }};
}
