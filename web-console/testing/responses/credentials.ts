import { ACCOUNT, added, found, page, routes } from '../call';
import { makeIssuance, makeUser } from '../seed';

const JWT = `eyJ0eXAiOiJKV1QiLCJhbGciOiJlZDI1NTE5LW5rZXkifQ.${'e30'.repeat(90)}.${'c2ln'.repeat(20)}`;
const SEED = `SUA${'TESTINGSEEDNOTAKEY'.repeat(4)}`.slice(0, 58);
const CREDS = `-----BEGIN NATS USER JWT-----\n${JWT}\n------END NATS USER JWT------\n\n-----BEGIN USER NKEY SEED-----\n${SEED}\n------END USER NKEY SEED------\n`;

export const credentialsRoutes = [
  routes(ACCOUNT, {
    'GET /signing-key-groups': ({ state }) => page(state.groups),
    'GET /users': ({ state }) => page(state.users),
    'GET /issuances': ({ state }) => page(state.issuances),
    'GET /revocations': ({ state }) => page(state.access.revocations),
    'POST /credentials': ({ state, body, now }) => {
      const user = added(state.users, makeUser(String(body.name), found(state.groups[0]), now));
      Object.assign(user.rate_limits, body.rate_limits);
      const issuance = added(state.issuances, makeIssuance(user, body.public_key as string | undefined));
      return { user, issuance, jwt: JWT, creds: body.public_key ? null : CREDS, code: null };
    },
  }),
  routes('/v1/users/{user}', {
    'GET /issuances': ({ state, id }) => page(state.issuances.filter(({ user_id }) => user_id === id)),
    PATCH: ({ state, id, body }) => {
      const user = found(state.users.find((row) => row.id === id));
      Object.assign(user.rate_limits, body.rate_limits);
      return user;
    },
  }),
];
