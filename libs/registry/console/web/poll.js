// Repeats `load(signal)` until `signal` aborts. It rests while the tab is hidden, and asks a slow server less often.
// `onError` gets the error of each run, or null. A run that is replaced or stopped has its signal aborted.
export function poll(signal, everyMs, load, onError = () => {}) {
  let timer, running, again = false;
  async function now() {
    clearTimeout(timer);
    running?.abort();
    running = null;
    if (signal.aborted || document.hidden) return;
    const run = running = new AbortController(), began = performance.now();
    again = false;
    const error = await load(run.signal).then(() => null, failure => failure);
    if (run.signal.aborted) return;
    running = null;
    onError(error);
    timer = setTimeout(now, again && !error ? 0 : Math.max(everyMs, Math.min(30_000, 5 * (performance.now() - began))));
  }
  signal.addEventListener('abort', now);
  document.addEventListener('visibilitychange', now, {signal});
  // soon() lets the current run finish, so that continuous scrolling still gets answers.
  return {now, soon: () => running ? again = true : now(), first: now()};
}
