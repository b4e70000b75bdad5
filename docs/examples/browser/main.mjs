// Signs in with OIDC, connects with the access token, and shows the messages on the user's own subjects.
import { jwtAuthenticator, tokenAuthenticator, wsconnect } from '@nats-io/nats-core';
import { UserManager } from 'oidc-client-ts';
import settings from './settings.json';

const form = /** @type {HTMLFormElement} */ (document.querySelector('form'));

/** @param {unknown} line */
function show(line) {
  document.querySelector('pre')?.append(`${line}\n`);
}

async function main() {
  const page = location.origin + location.pathname;
  const users = new UserManager({ authority: settings.issuer, client_id: settings.clientId, redirect_uri: page });
  if (!new URLSearchParams(location.search).has('state')) return users.signinRedirect();
  let user = await users.signinRedirectCallback();
  history.replaceState(null, '', page);
  // The broker disconnects when the token expires, and the client reconnects with the renewed one.
  users.events.addUserLoaded((renewed) => {
    user = renewed;
  });

  const id = user.profile.sub;
  const connection = await wsconnect({
    servers: settings.websocket,
    authenticator: [jwtAuthenticator(settings.sentinel), tokenAuthenticator(() => user.access_token)],
    inboxPrefix: `_INBOX_${id}`,
    maxReconnectAttempts: -1,
    // Logins are refused until an expired token is renewed.
    ignoreAuthErrorAbort: true,
  });
  connection.subscribe(`users.${id}.>`, {
    callback: (error, message) => show(error ?? `${message.subject}: ${message.string()}`),
  });
  form.subject.value = `users.${id}.notes`;
  form.addEventListener('submit', (event) => {
    event.preventDefault();
    connection.publish(form.subject.value, form.text.value);
  });
  form.hidden = false;
  show(`Connected as ${user.profile.preferred_username ?? id}`);
  for await (const status of connection.status()) {
    if (status.type === 'error') show(status.error.message);
    if (status.type === 'reconnect') show('Reconnected');
  }
}

main().catch(show);
