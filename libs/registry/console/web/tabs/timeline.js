// The versions of an object, and the events of it and its dependents, the newest first.
import {absent, insight, may, request} from '../api.js';
import {diffView, fieldsView} from '../diff.js';
import {h, put, update} from '../dom.js';
import {authorOf, count} from '../format.js';
import {queryOf} from '../kinds.js';
import {poll} from '../poll.js';
import {undo} from '../undo.js';
import {alertBox, dialog, empty, toast, toggle, when} from '../widgets.js';
import {toYaml} from '../yaml.js';

const MOST_EVENTS = 200;

// The events that still exist, in the form of /insight/v1/timeline.
async function loadEvents({kind, namespace, name}, signal) {
  const fieldSelector = `involvedObject.kind=${kind.name},involvedObject.name=${name.replace(/[\\,=]/g, '\\$&')}`;
  const path = `/api/v1/namespaces/${encodeURIComponent(namespace || 'default')}/events`;
  return (await request(path, {query: {fieldSelector, limit: 500}, signal})).items.map(event => ({
    time: event.series?.lastObservedTime ?? event.lastTimestamp ?? event.eventTime ?? event.metadata.creationTimestamp,
    count: event.series?.count ?? event.count, source: event.reportingComponent || event.source?.component,
    object: event.involvedObject, eventType: event.type, reason: event.reason, message: event.message}));
}

// The history also has expired events, and those of dependents. It cuts long messages.
function withPastEvents(present, past) {
  const keyOf = ({object, reason, message}) => JSON.stringify([object.kind, object.name, reason ?? '', (message ?? '').slice(0, 200)]);
  const known = new Set(present.map(keyOf));
  return [...present, ...past.filter(item => item.type === 'event' && !known.has(keyOf(item)))];
}

function eventEntry(target, {time, object, eventType, reason, message, source, count: times}) {
  const isWarning = eventType === 'Warning', isOwn = object.kind === target.kind.name && object.name === target.name;
  return {time, element: h('li', {class: isWarning ? 'warning' : 'event'},
    h('.line', h('strong', {class: isWarning && 'words progressing'}, isWarning && 'Warning: ', reason),
      h('span.muted.grow', [!isOwn && `${object.kind} ${object.name}`, source, times > 1 && `${count(times)} times`].filter(Boolean).join(' · ')), when(time)),
    h('p', message))};
}

async function compare(target, revision) {
  const {then, now, hiddenChanges} = await insight('version', {...queryOf(target), at: revision});
  const text = version => version ? toYaml(version) : '';
  dialog({title: `From revision ${revision} to now`, wide: true, content: [diffView(text(then), text(now)),
    hiddenChanges?.length > 0 && h('p.note', 'These hidden values have changed: ', hiddenChanges.join(', '))]});
}

// What controllers write, they would write again.
const isByUser = ({author}) => author?.user && author.subresource !== 'status' && !/^system:(kube-|node:|serviceaccount:kube-system:)/.test(author.user);

// `takeBack` is left out if the change cannot be taken back.
function changeEntry(target, change, takeBack) {
  const {type, author, revision} = change;
  const action = (label, run) => h('button.quiet', {type: 'button', 'aria-label': `${label}: revision ${revision}`, onclick: () => run().catch(error => toast(error.message))}, label);
  return {time: change.time, element: h('li', {class: type},
    h('.line', h('strong', `${type[0].toUpperCase()}${type.slice(1)} by ${authorOf(change)}`),
      h('span.muted.grow', [author?.impersonator && `impersonated by ${author.impersonator}`, author?.subresource, author?.fieldManager].filter(Boolean).join(' · ')),
      takeBack && action(type === 'deleted' ? 'Bring back' : 'Undo', takeBack),
      type !== 'deleted' && !change.unreadable && action('Compare with now', () => compare(target, revision)), when(change.time)),
    change.unreadable && h('p.note', 'This version can no longer be read.'), fieldsView(change, 12))};
}

export default async function (place, {target, signal, changes}) {
  const alert = alertBox(), list = h('section.card'), notes = h('p.muted.grow');
  const permissions = Promise.all([may('patch', target), may('create', {...target, name: ''})]);
  let showsStatus = false, past = null, mayPatch, mayCreate;

  function reversalOf(change, newest) {
    const fits = newest.type === 'deleted' ? mayCreate && change === newest : mayPatch && change.type === 'updated' && isByUser(change);
    return fits && !change.unreadable && (async () => {
      if (await undo(target, change.type === 'updated' ? change.revision : undefined)) changes.dispatchEvent(new Event('acted'));
    });
  }

  const timeline = poll(signal, 3000, async signal => {
    const [history, events] = await Promise.all([insight('history', {...queryOf(target), limit: 100}, signal).catch(absent), loadEvents(target, signal).catch(absent)]);
    [mayPatch, mayCreate] = await permissions;
    const versions = (history?.items ?? []).filter(change => showsStatus || change.author?.subresource !== 'status');
    const newestFirst = (a, b) => Date.parse(b.time) - Date.parse(a.time);
    const entries = [...versions.map(change => changeEntry(target, change, reversalOf(change, history.items[0]))),
      ...withPastEvents(events ?? [], past?.items ?? []).sort(newestFirst).slice(0, MOST_EVENTS).map(event => eventEntry(target, event))].sort(newestFirst);
    update(list, entries.length ? h('ol.timeline', entries.map(entry => entry.element)) : empty('Nothing is recorded'));
    update(notes, [!events && 'You may not read the events.', !history && 'The versions are not available to you.', history?.problem,
      history?.next && 'Only the newest changes are shown; "coxctl history" has all.',
      past?.next && `"coxctl events ${target.kind.name.toLowerCase()}/${target.name} --since 7d --limit 2000" may have older events.`,
      history?.gaps?.length && 'The history has gaps.'].filter(Boolean).join(' '));
  }, alert.show);
  // This search reads days of the history, so it runs less often. It begins late, so that it neither slows down
  // the first view, nor runs for a user who only passes through the tab.
  timeline.first.then(() => setTimeout(() => poll(signal, 15_000, async signal => {
    past = await insight('timeline', {...queryOf(target), since: '7d', limit: MOST_EVENTS}, signal);
    timeline.soon();
  }), 300));
  changes.addEventListener('acted', timeline.now);
  put(place, h('.tools', notes, toggle('Show changes of the status', false, pressed => (showsStatus = pressed, timeline.now()))), alert, list);
  await timeline.first;
}
