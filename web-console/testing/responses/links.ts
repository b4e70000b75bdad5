import type { AccessCheck, Connection, ConnectionEvent } from '../../src/connections/api';
import type { EdgeSite, EdgeSiteStatus } from '../../src/edge-sites/api';
import { ACCOUNT, type Call, page, routes } from '../call';
import { idOf, IDS, iso } from '../ids';
import { type TestingState } from '../seed';

export const SITE = 'edge_01J9ZQ4T7YJ3M5X8R2B6C0D1EF';
export const CONNECTION = 'k3x7q2m4abcd-42';

function client(state: TestingState): Connection {
  const ownKey = state.groups.find((group) => group.key_holder === 'tenant');
  const user = ownKey ? undefined : state.users[0];
  return {
    id: CONNECTION,
    kind: 'client',
    login: ownKey ? (state.access.callout ? 'callout' : 'tenant_key') : 'credential',
    signing_key_group_id: ownKey?.id ?? null,
    credential: {
      user_id: user?.id ?? null,
      user_name: user?.name ?? 'checkout-api',
      issuance_id: ownKey ? null : (state.issuances[0]?.id ?? null),
      is_device: false,
      public_key: `U${'D5Q2TZCL7LQ'.repeat(5)}`,
    },
    name: 'checkout-7f9c',
    language: 'go',
    version: '1.47.0',
    ip: '192.0.2.17',
    port: 51_344,
    tls_version: '1.3',
    node: 'eu-a-1',
    cluster: 'eu',
    connected_at: iso(state.now() - 7_200_000),
    last_active_at: iso(state.now()),
    rtt: '1.2ms',
    subscriptions: 1,
    pending_bytes: 0,
    in_messages: '48210',
    in_bytes: 9_800_000,
    out_messages: '48210',
    out_bytes: 1_900_000,
  };
}

function refusal(state: TestingState): ConnectionEvent {
  const { kind, login, signing_key_group_id, credential, name, ip, node, connected_at, last_active_at } = client(state);
  const reason = 'Permissions Violation for Publish to "billing.refund"';
  const times = { count: 12, first_at: connected_at, last_at: last_active_at };
  return {
    id: 'k3x7q2m4abcd-1',
    type: 'permission',
    topic: null,
    operation: { action: 'publish', subject: 'billing.refund', queue: null, cause: null },
    reason,
    kind,
    login,
    signing_key_group_id,
    credential,
    name,
    ip,
    node,
    ...times,
  };
}

function site(state: TestingState): EdgeSite {
  return {
    id: SITE,
    account_id: IDS.account,
    name: 'Depot Hamburg',
    domain: 'depot-hamburg',
    api_prefix: '$JS.depot-hamburg.API',
    region: null,
    user_id: state.users[0]?.id ?? idOf('usr', 'edge'),
    signing_key_group_id: IDS.group,
    credential_expires_at: iso(state.now() + 300 * 86_400_000),
    edge_streams: [{ name: 'SCANS', subjects: ['scans.>'] }],
    leaf_urls: ['nats-leaf://127.0.0.1:7422'],
    configuration: 'server_name: "edge-depot-hamburg"\njetstream {\n  domain: "depot-hamburg"\n}\n',
    commands: ["nats --js-domain depot-hamburg stream add SCANS --subjects 'scans.>' --storage file --defaults"],
    created_at: iso(state.now()),
    updated_at: iso(state.now()),
    etag: '"v1"',
  };
}

function status(state: TestingState): EdgeSiteStatus {
  const source = { name: 'SCANS', external: null, filter_subject: null, stall_reason: null, error: null };
  return {
    site_id: SITE,
    state: 'connected',
    links: [{ ...client(state), kind: 'leaf', version: '2.15.4', rtt: '38ms' }],
    reported_domain: 'depot-hamburg',
    reconnects: 2,
    last_disconnected_at: iso(state.now() - 7_260_000),
    last_disconnect_reason: 'Stale Connection',
    last_refusal: null,
    collections: [
      {
        stream: 'SCANS',
        edge_stream: 'SCANS',
        status: { ...source, state: 'catching_up', lag: '1204', lag_time: '4m', last_seq: '88120' },
      },
    ],
    missing: [],
  };
}

const ACCESS: AccessCheck = {
  allowed: false,
  reason: 'deny_rule',
  rule: { subject: 'billing.>', template: 'billing.>', source: 'signing_key_group' },
  detail: null,
  mapped_to: null,
  withheld: [],
  replies_allowed: false,
  signing_key_group_id: IDS.group,
  signing_key_group_name: 'services',
  credential: 'valid',
  syncing: false,
};

/** A list with one row if the account has connections. */
const one =
  (row: (state: TestingState) => object) =>
  ({ state }: Call) => ({
    ...page(state.connections ? [row(state)] : []),
    total: Math.sign(state.connections),
    missing: [],
  });

export const linksRoutes = [
  routes(ACCOUNT, {
    'GET /connections': one(client),
    'GET /connections/{connection}': ({ state }) => ({
      connection: client(state),
      subscriptions: [{ subject: 'orders.*.paid', queue: 'checkout', delivered: '48210' }],
      consumers: [],
    }),
    'GET /connection-events': one(refusal),
    'GET /edge-sites': one(site),
    'GET /edge-site-statuses': one(status),
  }),
  routes('/v1/edge-sites/{site}', { GET: ({ state }) => site(state), 'GET /status': ({ state }) => status(state) }),
  routes('/v1/users/{user}', { 'GET /access': () => ACCESS }),
];
