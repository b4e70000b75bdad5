import type { ApiToken, Role } from '../../src/api/types';
import { assignment, makeToken, ME } from '../access-state';
import { added, type Call, found, ORG, page, remove, routes } from '../call';
import { DAY, idOf, IDS, iso, newId } from '../ids';
import { type TestingState } from '../seed';

const byId = <T extends { id: string }>(rows: T[], id: unknown) => found(rows.find((row) => row.id === id));
const withSecret = (token: ApiToken) => ({
  token,
  secret: `${token.prefix}TESTINGSECRETNOTATOKEN0000000000000`,
  code: null,
});
const tokensOf = (state: TestingState, id: string) => page(state.access.tokens.filter(({ owner }) => owner.id === id));
const serviceAccount = (state: TestingState, id: string) =>
  ({ kind: 'service_account', id, name: byId(state.access.serviceAccounts, id).name }) as const;
const createToken = ({ state, body, now }: Call, owner: ApiToken['owner']) =>
  withSecret(added(state.access.tokens, makeToken(owner, String(body.name), body, now)));

function memberSecrets({ state, id, now, query }: Call) {
  if (query.next_role && !['viewer', 'billing'].includes(query.next_role)) return page([]);
  if (byId(state.access.members, id).name !== 'Ruben Aalto') return page([]);
  const times = {
    project_id: null,
    derived: false,
    shown_at: iso(now - 30 * DAY),
    expires_at: iso(now + 60 * DAY),
    last_used_at: iso(now - DAY / 12),
  };
  const ofAccount = { ...times, parent_id: IDS.account, parent_name: 'orders' };
  return page([
    { ...ofAccount, id: idOf('iss', '901'), kind: 'credential', name: 'dispatch-worker', derived: true },
    { ...ofAccount, id: idOf('iss', '902'), kind: 'password', name: 'ruben-laptop', last_used_at: null },
    ...state.access.tokens
      .filter(({ name }) => name === 'deploy')
      .map(({ id, name, owner }) => ({
        ...times,
        id,
        kind: 'token',
        name,
        parent_id: owner.id,
        parent_name: owner.name,
      })),
  ]);
}

function ownSecrets({ now }: Call) {
  const made = (days: number) => ({ organization_id: IDS.org, shown_at: iso(now - days * DAY), last_used_at: null });
  const used = { last_used_at: iso(now - DAY / 12) };
  return page([
    { ...made(30), ...used, id: idOf('iss', '901'), kind: 'credential', name: 'dispatch-worker', detail: 'orders' },
    { ...made(9), id: idOf('iss', '902'), kind: 'password', name: 'scanner-14', detail: 'orders' },
    { ...made(0.02), id: idOf('inv', '903'), kind: 'invitation', name: 'unknown@elsewhere.example', detail: 'admin' },
    { ...made(0.01), id: idOf('tok', '904'), kind: 'personal_token', name: 'backdoor', detail: null },
    { ...made(60), ...used, id: idOf('tok', '905'), kind: 'token', name: 'deploy', detail: 'terraform' },
  ]);
}

const OUTBOUND = [
  { kind: 'invitation', today: 2, month: 7 },
  { kind: 'channel_code', today: 0, month: 1 },
  { kind: 'alert_mail', today: 6, month: 148 },
  { kind: 'member_mail', today: 0, month: 5 },
  { kind: 'webhook', today: 41, month: 1260 },
  { kind: 'billing_mail', today: 0, month: 6 },
];

export const peopleRoutes = [
  routes(ORG, {
    'GET /members': ({ state }) => page(state.access.members),
    'PATCH /members/{member}': ({ state, id, body }) => Object.assign(byId(state.access.members, id), body),
    'DELETE /members/{member}': ({ state, id }) => remove(state.access.members, (row) => row.id === id),
    'GET /members/{member}/secrets': memberSecrets,
    'GET /invitations': ({ state }) => page(state.access.invitations),
    'POST /invitations': ({ state: { access }, body }) => {
      access.invitations.unshift({ ...found(access.invitations[0]), id: newId('inv'), ...body });
      return access.invitations[0];
    },
    'GET /role-assignments': ({ state }) => page(state.access.assignments),
    'POST /role-assignments': ({ state, body, now }) => {
      const principal = serviceAccount(state, String(body.principal_id));
      return added(state.access.assignments, assignment(principal, body.role as Role, String(body.project_id), now));
    },
    'GET /service-accounts': ({ state }) => page(state.access.serviceAccounts),
    'GET /tokens': ({ state }) => page(state.access.tokens),
  }),
  routes('/v1', {
    'POST /invitations/preview': ({ state, now }) => ({
      organization_name: state.orgName,
      email: state.person.email,
      role: 'developer',
      invited_by: 'Ruben Aalto',
      expires_at: iso(now + 6 * DAY),
    }),
    'GET /role-assignments/{assignment}/secrets': (call) => {
      const { principal } = byId(call.state.access.assignments, call.id);
      return principal.kind === 'user' ? memberSecrets({ ...call, id: principal.id }) : page([]);
    },
    'DELETE /role-assignments/{assignment}': ({ state, id }) =>
      remove(state.access.assignments, (row) => row.id === id),
    'DELETE /invitations/{invitation}': ({ state, id }) => (byId(state.access.invitations, id).state = 'revoked'),
    'GET /service-accounts/{service_account}/tokens': ({ state, id }) => tokensOf(state, id),
    'POST /service-accounts/{service_account}/tokens': (call) => createToken(call, serviceAccount(call.state, call.id)),
    'POST /tokens/{token}/actions/rotate': ({ state, id, body, now }) => {
      const token = byId(state.access.tokens, id);
      if (body.overlap) token.previous_valid_until = iso(now + DAY);
      return withSecret(token);
    },
    'GET /staff/tenants/{org}/outbound': () => ({ counts: OUTBOUND }),
    'GET /me/secrets': ownSecrets,
    'GET /me/tokens': ({ state }) => tokensOf(state, ME),
    'POST /me/tokens': (call) => createToken(call, { kind: 'user', id: ME, name: call.state.person.email }),
    'DELETE /me/tokens/{token}': ({ state, id }) => (byId(state.access.tokens, id).state = 'revoked'),
  }),
];
