import { ACCOUNT, added, found, page, remove, routes } from '../call';
import { iso, newId } from '../ids';
import { makeIssuance, makeUser, type TestingState } from '../seed';

const JWT = `eyJ0eXAiOiJKV1QiLCJhbGciOiJlZDI1NTE5LW5rZXkifQ.${'e30'.repeat(90)}.${'c2ln'.repeat(20)}`;
const SEED = `SUA${'TESTINGSEEDNOTAKEY'.repeat(4)}`.slice(0, 58);
const CREDS = `-----BEGIN NATS USER JWT-----\n${JWT}\n------END NATS USER JWT------\n\n-----BEGIN USER NKEY SEED-----\n${SEED}\n------END USER NKEY SEED------\n`;

export const OWN_KEY = 'ACTJ2KO5PSBIQPVLCBVRTZNKDYBLQUP5ARC53XUREN4SYA4HZF6JXISD';
export const XKEY = 'XCARJRFO7GN6XJBEXZWVPJ42DLK464F4GGHXTX6MTPVNANXB4MJVPQVR';

export function addGroup(state: TestingState, fields: object = { name: 'browsers', public_key: OWN_KEY }) {
  const key_holder = 'public_key' in fields ? 'tenant' : 'service';
  return added(state.groups, {
    ...state.groups[0],
    id: newId('skg'),
    description: '',
    user_count: 0,
    key_holder,
    ...fields,
  });
}

export function setCallout(state: TestingState, fields: object = { xkey: XKEY }) {
  const { account_id, sync, created_at, updated_at, etag } = found(state.groups[0]);
  const settings = { service_user_id: found(state.users[0]).id, xkey: null, target_account_ids: [], ...fields };
  state.access.callout = {
    account_id,
    sentinel_jwt: JWT,
    sentinel_creds: CREDS,
    sync,
    created_at,
    updated_at,
    etag,
    ...settings,
  };
  return state.access.callout;
}

export const credentialsRoutes = [
  routes(ACCOUNT, {
    'GET /signing-key-groups': ({ state }) => page(state.groups),
    'POST /signing-key-groups': ({ state, body }) => addGroup(state, body),
    'GET /jwt': () => ({ public_key: OWN_KEY, jwt: JWT }),
    'GET /auth-callout': ({ state }) => found(state.access.callout),
    'PUT /auth-callout': ({ state, body }) => setCallout(state, body),
    'DELETE /auth-callout': ({ state }) => delete state.access.callout,
    'GET /users': ({ state }) => page(state.users),
    'GET /issuances': ({ state }) => page(state.issuances),
    'GET /revocations': ({ state }) => page(state.access.revocations),
    'POST /revocations': ({ state, body, id, now }) =>
      added(state.access.revocations, {
        account_id: id,
        before: iso(now),
        valid_until: null,
        reason: '',
        created_at: iso(now),
        ...body,
      }),
    'POST /credentials': ({ state, body, now }) => {
      const user = added(state.users, makeUser(String(body.name), found(state.groups[0]), now));
      Object.assign(user.rate_limits, body.rate_limits);
      const issuance = added(state.issuances, makeIssuance(user, body.public_key as string | undefined));
      const password = body.format === 'password' ? 'psw_testingtestingtestingtesti' : null;
      if (password) issuance.format = 'password';
      return { user, issuance, jwt: JWT, creds: body.public_key || password ? null : CREDS, password, code: null };
    },
  }),
  routes('/v1/signing-key-groups/{group}', {
    PATCH: ({ state, id, body }) => Object.assign(found(state.groups.find((row) => row.id === id)), body),
    DELETE: ({ state, id }) => remove(state.groups, (row) => row.id === id),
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
