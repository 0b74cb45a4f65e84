// Shown when the server does not know the user.
import {h, put} from '../dom.js';

export default function (place, {error = {code: 401}}) {
  const wasRefused = sessionStorage.getItem('token') !== null && error.code === 401;
  if (wasRefused) sessionStorage.removeItem('token');
  const token = h('input', {id: 'token', type: 'password', required: true, autocomplete: 'off', pattern: '\\s*[!-~]+\\s*'});
  function onsubmit(event) {
    event.preventDefault();
    sessionStorage.setItem('token', token.value.trim());
    location.reload();
  }
  const isDirect = location.protocol === 'https:';
  put(place, h('main.sign-in', h('form.card', {onsubmit},
    h('img', {src: 'icon.svg', alt: '', width: 44, height: 44}), h('h1', 'Sign in to Coxswain'),
    h('.alert', {role: 'alert'}, error.code !== 401 ? error.message : wasRefused && 'The server does not accept this token. It may have expired.'),
    h('p', !isDirect && 'A link to the console works only once. ', 'Run ', h('code', 'coxctl console'), ' to get a new link with your own identity.'),
    isDirect && [h('label', {for: 'token'}, 'Or paste a token. It stays in this tab.'), token, h('button.primary', 'Sign in')])));
  token.focus();
}
