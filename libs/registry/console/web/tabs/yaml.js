// Edits an object. A dry run shows what would change, and the changes of other users are merged, never overwritten.
import {may, send} from '../api.js';
import {diffView, merge} from '../diff.js';
import {h, put} from '../dom.js';
import {editor} from '../editor.js';
import {pathOf} from '../kinds.js';
import {alertBox, button, dialog, empty, toast} from '../widgets.js';
import {withoutField} from '../yaml.js';

const MOST_TRIES = 5;

const withoutCounters = text => ['resourceVersion', 'generation'].reduce((rest, name) => withoutField(rest, name, 'metadata'), text);

async function edit(place, {target, signal, changes, guardLeaving}) {
  // Returns the text for the editor.
  async function exchange(options = {}) {
    const response = await send(pathOf(target), {...options, accept: 'application/yaml'});
    const full = withoutField(await response.text(), 'managedFields', 'metadata');
    const text = withoutCounters(target.kind.subresources.includes('status') ? withoutField(full, 'status') : full);
    return {full, text, version: /^ {2}resourceVersion: .*$/m.exec(full.slice(full.search(/^metadata:$/m)))[0]};
  }

  let [base, mayUpdate] = await Promise.all([exchange({signal}), may('update', target)]);
  const alert = alertBox(), {element, field, setText} = editor(target.kind, signal, review);

  // Merges what others have changed into the editor. Returns true if there was something.
  async function catchUp() {
    const current = await exchange(), differs = current.text !== base.text;
    const {text, conflicts} = merge(base.text, field.value, current.text);
    base = current;
    if (differs) setText(text);
    if (conflicts) throw new Error('The same lines were changed in the cluster while you edited. Both versions are now marked: keep one, and review again.');
    return differs;
  }

  // A new status changes only the resourceVersion, so such a conflict is retried without asking.
  async function write(dryRun) {
    for (let tries = 1; ; tries++) {
      if (/^<{7} /m.test(field.value)) throw new Error('Remove the markers of the conflict first.');
      if (!/^metadata: *$/m.test(field.value)) throw new Error('Keep "metadata:" on a line of its own.');
      const body = withoutCounters(field.value).replace(/^metadata: *$/m, `metadata:\n${base.version}`);
      try {
        return await exchange({method: 'PUT', type: 'application/yaml', body, query: {dryRun, fieldValidation: 'Strict', fieldManager: 'console'}});
      } catch (error) {
        if (error.code !== 409 || tries === MOST_TRIES) throw error;
        if (await catchUp() && !dryRun) throw new Error('The object was changed after this review. That change is now in your text: review again.');
      }
    }
  }

  async function review() {
    if (!mayUpdate) return;
    alert.show(null);
    const seen = base.text, preview = await write('All').catch(alert.show);
    if (!preview || signal.aborted) return;
    const content = [h('p', seen !== base.text && 'The object was changed while you edited, and that change is kept. ',
      'The server has checked your text in a dry run. This would change:'), diffView(base.text, preview.text)];
    await dialog({title: 'Review the changes', wide: true, content, confirm: 'Save', async act() {
      try {
        base = await write();
      } catch (error) {
        document.querySelector('dialog').close();
        return alert.show(error);
      }
      setText(base.text);
      toast(`${target.kind.name} ${target.name} is saved.`);
      changes.dispatchEvent(new Event('acted'));
    }});
  }

  const showStatus = () => exchange().then(({full}) => dialog({title: 'The whole object', wide: true, content: h('pre.diff', {tabindex: 0}, full)}), alert.show);
  field.readOnly = !mayUpdate;
  setText(base.text);
  guardLeaving(() => field.value === base.text);
  put(place, h('.tools', h('p.muted.grow', mayUpdate ? 'Nothing is saved before you have reviewed it.' : 'You may read this object, but not change it.'),
    button('Show with status', showStatus), mayUpdate && [button('Discard', () => (setText(base.text), alert.show(null))), button('Review changes', review, 'primary')]),
  alert, element);
}

export default async function (place, context) {
  if (context.target.kind.id !== 'secrets') return edit(place, context);
  const alert = alertBox();
  put(place, alert, empty('The YAML of a Secret contains its values', button('Show values', () => edit(place, context).catch(alert.show))));
}
