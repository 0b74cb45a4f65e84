// Takes back a change or a deletion. The server plans it, and the console sends the planned request as the user.
import {insight, request} from './api.js';
import {fieldsView} from './diff.js';
import {h} from './dom.js';
import {ago, authorOf} from './format.js';
import {queryOf} from './kinds.js';
import {commandBox, dialog, toast} from './widgets.js';

const MOST_TRIES = 5;

// The console carries out only complete plans of one request. coxctl links owners and handles the values of Secrets.
const isSimple = ({steps, conflicts = [], gaps = [], cut}) => steps.length === 1 && !steps[0].withheld && !conflicts.length && !gaps.length && !cut;

// For bash, zsh and fish.
const quoted = word => /^[\w./:@-]+$/.test(word) ? word : `'${word.replace(/['\\]/g, "'\\$&'")}'`;

function describe(plan) {
  const [change] = plan.changes, undeletes = plan.action === 'undelete';
  return [
    h('p', `It was ${undeletes ? 'deleted' : 'changed'} by ${authorOf(change)} ${ago(change.time)}. `,
      plan.steps.length ? !undeletes && 'This takes the change back:' : 'There is nothing to take back.',
      plan.leftToControllers > 0 && 'Its controller creates the objects that it owned again.'),
    fieldsView(plan),
    plan.notes?.slice(0, 12).map(({object, text}) => h('p.words.progressing', `${object.kind} ${object.name} ${text}.`)),
    plan.conflicts?.slice(0, 12).map(path => h('p.words.progressing', `${path} was changed again later.`)),
  ];
}

// Takes back the change with this revision, or without one the deletion. Resolves to true after success.
export async function undo(target, revision) {
  const {kind, namespace, name} = target, verb = revision ? 'undo' : 'undelete';
  const ask = () => insight(verb, {...queryOf(target), revision}), shown = await ask();
  const title = revision ? `Undo this change of ${kind.name} ${name}?` : `Bring back ${kind.name} ${name}?`;
  if (!isSimple(shown)) {
    const command = ['coxctl', verb, `${kind.id}/${name}`, revision && `@${revision - 1}`, namespace && '-n', namespace].filter(Boolean).map(quoted).join(' ');
    return dialog({title, wide: true, content: [describe(shown), shown.steps.length > 0 &&
      [h('p', 'The console cannot carry out this plan. ', revision ? 'This command takes back this change and all later ones:' : 'Use this command:'), commandBox(command)]]});
  }
  const summary = plan => JSON.stringify([plan.fields, plan.changes[0].revision]);
  return dialog({title, wide: Boolean(revision), content: describe(shown), confirm: revision ? 'Undo' : 'Bring back', async act() {
    // A new status makes the precondition of the patch fail, but leaves the plan as it is.
    for (let tries = 1; ; tries++) {
      const plan = await ask();
      if (!isSimple(plan) || summary(plan) !== summary(shown)) throw new Error('The object has changed, so nothing was done. Close this dialog, and try again.');
      const [{path, method, contentType: type, body}] = plan.steps;
      const error = await request(path, {method, type, body, query: {fieldManager: 'console'}}).then(() => null, failure => failure);
      if (!error) return toast(revision ? 'The change is taken back.' : `${kind.name} ${name} is back.`);
      if (error.code !== 409 || !revision || tries === MOST_TRIES) throw error;
    }
  }});
}
