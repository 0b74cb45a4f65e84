// Follows the log of a pod, or the logs of the newest pods of a workload, also across restarts and rollouts.
import {send} from '../api.js';
import {h, onKeys, put, update} from '../dom.js';
import {containersOf, podPath, podsOf} from '../pods.js';
import {poll} from '../poll.js';
import {alertBox, select, toggle} from '../widgets.js';

const MOST_LINES = 3000, MOST_LINE_LENGTH = 4000;
const MOST_STREAMS = 3;  // a browser opens only six connections to a server with HTTP/1.1

// Times with any number of decimals, as texts that sort correctly.
const sortable = time => time.slice(0, 19) + time.slice(20, -1).padEnd(9, '0');

async function* linesOf(response) {
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  let rest = '';
  for (let piece; !(piece = await reader.read()).done;) {
    const lines = (rest + piece.value).split('\n');
    rest = lines.pop().slice(0, MOST_LINE_LENGTH);
    yield lines;
  }
  if (rest) yield [rest];
}

class LogPane {
  element = h('.log', {role: 'log', 'aria-live': 'off', 'aria-label': 'Log', tabindex: 0});
  pending = [];
  word = '';

  add(lines) {
    if (!this.pending.length) requestAnimationFrame(() => this.flush());
    this.pending = this.pending.concat(lines).slice(-MOST_LINES);
  }

  // The pane follows new lines only while it is scrolled to its end.
  flush() {
    const {element} = this, isAtEnd = element.scrollHeight - element.scrollTop - element.clientHeight < 40;
    for (const {time, pod, colour, text} of this.pending.splice(0)) {
      const line = h('', {hidden: !text.toLowerCase().includes(this.word), class: /\b(error|fatal|panic)\b/i.test(text) && 'bad'},
        h('time', new Date(time).toTimeString().slice(0, 8), ' '), pod && h('span', {class: 'pod colour' + colour}, pod, ' '), h('span', text));
      line.order = sortable(time);
      let before = element.lastChild;
      while (before && before.order > line.order) before = before.previousSibling;
      before ? before.after(line) : element.prepend(line);
    }
    for (let extra = element.childElementCount - MOST_LINES; extra > 0; extra--) element.firstChild.remove();
    if (isAtEnd) element.scrollTop = element.scrollHeight;
  }

  filter(word) {
    this.word = word.toLowerCase();
    for (const line of this.element.children) line.hidden = !line.lastChild.textContent.toLowerCase().includes(this.word);
    this.element.scrollTop = this.element.scrollHeight;
  }
}

export default async function (place, {target, load, signal}) {
  const object = await load(signal), isPod = object.kind === 'Pod', pane = new LogPane(), alert = alertBox(), state = h('span.muted', {role: 'status'});
  const pod = select('Pod', [], restart), container = select('Container', containersOf(object).map(name => [name]), restart);
  const filter = h('input', {type: 'search', 'aria-label': 'Filter the log', placeholder: 'Filter', oninput: () => pane.filter(filter.value)});
  const sources = new Map();  // by pod: {colour, last, stop, error}
  let previous = false, colours = 0;

  async function read(name, source) {
    const {signal} = source.stop = new AbortController(), since = source.last;
    const query = {container: container.value, timestamps: true, previous, follow: !previous, sinceTime: since, tailLines: since ? MOST_LINES : 500};
    try {
      const response = await send(podPath(target.namespace, name, 'log'), {query, accept: '*/*', signal});
      source.error = null;
      for await (const batch of linesOf(response)) {
        const lines = batch.slice(-MOST_LINES).map(line => /^(\d{4}-\S+Z) (.*)$/s.exec(line.slice(0, MOST_LINE_LENGTH)))
          .filter(parts => parts && (!since || sortable(parts[1]) > sortable(since)))
          .map(([, time, text]) => ({time, text: text.replace(/\x1b\[[\d;?]*[a-z]|\r/gi, ''), pod: !isPod && name.split('-').pop(), colour: source.colour}));
        if (!lines.length || signal.aborted) continue;
        source.last = lines.at(-1).time;
        pane.add(lines);
      }
    } catch (error) {
      if (!signal.aborted) source.error = error;
    }
    source.stop = null;
    if (!signal.aborted) showErrors();
  }

  const showErrors = () => alert.show([...sources.values()].find(source => source.error)?.error);
  const stopAll = () => sources.forEach(source => source.stop?.abort());

  function restart() {
    stopAll();
    sources.clear();
    pane.pending.length = 0;
    put(pane.element);
    streams.now();
  }

  const streams = poll(signal, 2000, async signal => {
    const names = await podsOf(object, signal), chosen = pod.value, wanted = chosen ? [chosen] : names.slice(0, MOST_STREAMS);
    update(pod, h('option', {value: ''}, names.length > MOST_STREAMS ? `The newest ${MOST_STREAMS} pods` : 'All pods'),
      [...new Set([...names, chosen])].filter(Boolean).map(name => h('option', {value: name}, name)));
    pod.value = chosen;
    for (const [name, source] of sources) if (!wanted.includes(name)) source.stop?.abort(), sources.delete(name);
    for (const name of wanted) {
      if (!sources.has(name)) sources.set(name, {colour: colours++ % 4});
      if (!sources.get(name).stop) read(name, sources.get(name));
    }
    update(state, !wanted.length ? 'There are no pods.' : previous ? '' : 'Following');
  }, error => error ? alert.show(error) : showErrors());

  signal.addEventListener('abort', stopAll);
  document.addEventListener('visibilitychange', () => document.hidden && stopAll(), {signal});
  onKeys(signal, {'/': () => filter.focus()});
  put(place, h('.tools', filter, !isPod && pod, container, toggle('Before the last restart', false, pressed => (previous = pressed, restart())), h('.grow'), state),
    alert, pane.element);
}
