// A shell in a container, over the WebSocket protocol of `exec`: the first byte of a message names its channel.
import {openSocket} from '../api.js';
import {h, put} from '../dom.js';
import {containersOf, podPath, podsOf} from '../pods.js';
import {terminal} from '../terminal.js';
import {button, empty, select} from '../widgets.js';

const STDIN = 0, STATUS = 3, RESIZE = 4;
const COMMAND = ['sh', '-c', 'export TERM=xterm-256color; command -v bash >/dev/null && exec bash; exec sh'];

function endingOf(text) {
  try {
    const {status, reason, message} = JSON.parse(text);
    return status === 'Success' ? 'The shell has ended.' : `The shell has ended: ${message}` + (reason === 'NonZeroExitCode' ? '' : '. If the image has no sh, use "coxctl debug".');
  } catch {
    return 'The connection has ended.';
  }
}

export default async function (place, {target, load, signal, isFirstPage}) {
  const object = await load(signal), names = await podsOf(object, signal, 'healthy,progressing');
  if (!names.length) return put(place, empty('No pod is running', 'The summary says why.'));
  const pod = select('Pod', names.map(name => [name]), connect), container = select('Container', containersOf(object).map(name => [name]), connect);
  const state = h('span.muted', {role: 'status'});
  let socket;

  function send(channel, text) {
    if (socket?.readyState === WebSocket.OPEN && text) socket.send(new TextEncoder().encode(String.fromCharCode(channel) + text));
  }
  const sendSize = () => send(RESIZE, JSON.stringify({Width: view.screen.columns, Height: view.screen.rows}));
  const view = terminal(signal, {send: text => send(STDIN, text), onResize: sendSize});

  function disconnect() {
    if (socket) Object.assign(socket, {onmessage: null, onclose: null}).close();
  }

  function connect() {
    const decoder = new TextDecoder(), query = {container: container.value, command: COMMAND, stdin: true, stdout: true, tty: true};
    let status = '', wasOpen = false;
    disconnect();
    view.screen.reset();
    put(state, 'Connecting…');
    socket = openSocket(podPath(target.namespace, pod.value, 'exec'), query, 'v4.channel.k8s.io');
    socket.onopen = () => (wasOpen = true, put(state, 'Connected. Shift+Tab leaves the terminal.'), sendSize());
    socket.onmessage = ({data}) => {
      const bytes = new Uint8Array(data);
      if (bytes[0] === STATUS) status = (status + new TextDecoder().decode(bytes.subarray(1))).slice(0, 4000);
      else view.write(decoder.decode(bytes.subarray(1), {stream: true}));
    };
    // A browser does not tell why a WebSocket was refused.
    socket.onclose = () => put(state, wasOpen ? endingOf(status) : 'The shell could not be opened. Check that the container runs, and that you may use pods/exec.');
    view.focus();
  }

  signal.addEventListener('abort', disconnect);
  put(place, h('.tools', object.kind !== 'Pod' && pod, container, button('Connect', connect), h('.grow'), state), view.element);
  // A link on another site must not be enough to run a command in a container. Keys that the user still holds
  // from that site, such as Ctrl+V, count as activation here, and would go to the shell.
  if (!isFirstPage && navigator.userActivation?.hasBeenActive) connect();
  else put(state, 'Press "Connect" to start the shell.');
}
