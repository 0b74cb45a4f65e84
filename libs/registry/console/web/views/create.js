// Creates an object from YAML, after a dry run.
import {request, send, session} from '../api.js';
import {diffView} from '../diff.js';
import {h, put} from '../dom.js';
import {editor} from '../editor.js';
import {kindNamed, pathOf} from '../kinds.js';
import {objectHref, scope} from '../routes.js';
import {alertBox, button, dialog, toast} from '../widgets.js';
import {withoutField} from '../yaml.js';

export default async function (place, {parts, signal, setTitle, guardLeaving}) {
  const kind = await kindNamed(parts[0]), namespace = kind.namespaced ? scope.namespace || session.namespace || 'default' : '';
  const alert = alertBox(), {element, field, setText} = editor(kind, signal, review), path = pathOf({kind, namespace});
  let saved = `apiVersion: ${kind.apiVersion}\nkind: ${kind.name}\nmetadata:\n  name: \n`;

  async function review() {
    const options = {method: 'POST', type: 'application/yaml', body: field.value}, query = {fieldValidation: 'Strict', fieldManager: 'console'};
    alert.show(null);
    const preview = await send(path, {...options, accept: 'application/yaml', query: {...query, dryRun: 'All'}}).catch(alert.show);
    if (!preview) return;
    const content = [h('p', 'The server has checked your text in a dry run, and would create this:'),
      diffView('', withoutField(await preview.text(), 'managedFields', 'metadata'))];
    dialog({title: `Create this ${kind.name}?`, wide: true, content, confirm: 'Create', async act() {
      const {metadata} = await request(path, {...options, query});
      saved = field.value;
      toast(`${kind.name} ${metadata.name} is created.`);
      location.hash = objectHref({resource: kind.id, namespace, name: metadata.name});
    }});
  }

  setTitle(`New ${kind.name}`);
  place.classList.add('filled');
  put(place, h('header.title', h('.grow', h('h1', `New ${kind.name}`), namespace && h('p.lead', 'in ', namespace)), button('Review', review, 'primary')), alert, element);
  setText(saved);
  guardLeaving(() => field.value === saved);
  field.focus();
  field.setSelectionRange(saved.length - 1, saved.length - 1);
}
