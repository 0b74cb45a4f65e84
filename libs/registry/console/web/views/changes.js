// Who has changed or deleted what, the newest first.
import {insight} from '../api.js';
import {h, put, update} from '../dom.js';
import {authorOf} from '../format.js';
import {poll} from '../poll.js';
import {objectHref, scope, scopedHref} from '../routes.js';
import {alertBox, empty, toggle, when} from '../widgets.js';

const changeRow = ({object, ...change}) => h('li', h('span.badge', {class: change.type}, change.type),
  h('.grow', h('a.object', {href: objectHref(object, 'timeline')}, h('span.kind', object.kind), ' ', h('span.name', object.name)),
    h('p', [object.namespace, 'by ' + authorOf(change), change.author?.subresource].filter(Boolean).join(' · '))),
  when(change.time));

export default function (place, {query: {deleted, upto}, signal, setTitle}) {
  const alert = alertBox(), list = h('section.card');
  setTitle('Changes');
  put(place, h('header.title', h('.grow', h('h1', 'Changes'), h('p.lead', 'Who has changed what, the newest first.')),
    toggle('Only deletions', Boolean(deleted), pressed => location.hash = scopedHref(['changes'], {deleted: pressed}))), alert, list);
  poll(signal, 5000, async signal => {
    const {items, next, problem} = await insight('changes', {namespace: scope.namespace, deleted, upto, limit: 50}, signal);
    update(list, problem && h('p.note', problem), items.length ? h('ul.rows', items.map(changeRow)) : empty('No changes are recorded here'),
      next && h('a.button', {href: scopedHref(['changes'], {deleted, upto: next})}, 'Older changes'));
  }, alert.show);
}
