import { BILLING_NOW } from '../billing-state';
import { page, routes } from '../call';
import { idOf, IDS } from '../ids';

export const PERSON = {
  id: idOf('usrp', 'dispatch'),
  email: 'dispatch@meridian.example',
  name: 'Dispatch Desk',
  created_at: '2026-09-20T08:00:00Z',
  last_login_at: BILLING_NOW,
  blocked_since: null,
};

const { id, email, name, last_login_at } = PERSON;

const ORGANIZATION = {
  held_since: null,
  expires_at: null,
  members: [
    { id, email, name, last_login_at, roles: ['owner'], blocked: false },
    {
      id: idOf('usrp', 'temp'),
      email: 'temp@meridian.example',
      name: 'temp@meridian.example',
      last_login_at: '2026-10-02T09:00:00Z',
      roles: ['developer', 'viewer'],
      blocked: true,
    },
  ],
};

const EVENTS = [
  ['client', 'scanner', 'stream.purged', 'SCANS', 'failure'],
  ['user', email, 'stream.deleted', 'ORDERS', 'success'],
].map(([actor_kind, actor, action, stream, result], i) => ({
  id: idOf('evt', `desk${i}`),
  time: BILLING_NOW,
  actor_kind,
  actor,
  action,
  resource: `/v1/accounts/${IDS.account}/streams/${stream}`,
  result,
}));

export const REQUEST = {
  id: idOf('sreq', 'delete'),
  action: 'delete_tenant',
  state: 'pending',
  tenant_id: idOf('org', 'kanda'),
  tenant_name: 'Kanda Robotics',
  person_id: null,
  person_email: null,
  note: 'Unpaid for 60 days, no answer to three reminders',
  requested_by: 'support@penstock.example',
  created_at: BILLING_NOW,
  expires_at: '2026-12-20T09:00:00Z',
  decided_by: null,
};

export const deskRoutes = [
  routes('/v1/staff', {
    'GET /people': ({ query }) => page([PERSON].filter((one) => one.email.includes(query.query ?? ''))),
    'GET /people/{person}': ({ state }) => ({
      person: PERSON,
      second_factor: true,
      organizations: [{ id: IDS.org, name: state.orgName, role: 'owner', needs: null }],
    }),
    'GET /requests': ({ state }) =>
      page([
        REQUEST,
        {
          ...REQUEST,
          id: idOf('sreq', 'appoint'),
          action: 'appoint_owner',
          person_id: id,
          person_email: email,
          note: 'The only owner has left',
          requested_by: state.person.email,
        },
      ]),
    'GET /tenants/{org}/organization': () => ORGANIZATION,
    'GET /tenants/{org}/events': ({ query }) =>
      page(EVENTS.filter(({ action }) => action?.includes(query.query ?? ''))),
  }),
];
