import type { Connector, ConnectorCreate } from '../../src/connectors/api';
import { ACCOUNT, added, type Call, DRY_RUN, found, pageOf, Refusal, remove, routes } from '../call';
import { idOf, IDS, iso, newId, stamps } from '../ids';
import type { TestingState } from '../seed';

export const CONNECTOR: Connector = {
  id: idOf('conn', '1'),
  account_id: IDS.account,
  name: 'orders-from-kafka',
  type: 'kafka_in',
  stream: 'ORDERS',
  start: 'all',
  on_error: 'stall',
  dead_letter_subject: null,
  subject_prefix: 'orders.kafka',
  filter_subjects: [],
  tls: { enabled: true },
  kafka: {
    bootstrap_servers: ['kafka-1.example.com:9092', 'kafka-2.example.com:9092'],
    topic: 'shop.orders',
    username: 'penstock',
    sasl_mechanism: 'SCRAM-SHA-512',
  },
  rabbitmq: null,
  webhook: null,
  secrets_set: ['password'],
  secrets_version: 0,
  signing_secret: null,
  paused: false,
  status: {
    state: 'running',
    cause: null,
    reason: null,
    blocked_at: null,
    lag: 0,
    last_success_at: null,
    last_error: null,
    last_error_at: null,
    copied: 0,
    skipped: 0,
    dead_lettered: 0,
  },
  ...stamps(0),
};

const WEBHOOK = {
  kafka: null,
  webhook: {
    origin: 'https://hooks.example.com',
    concurrency: 1,
    content_type: null,
    max_attempts: 10,
    retry_delays: ['10s', '1m', '5m'],
    timeout: '10s',
  },
};

/** Adds a stalled connector and a running one. */
export function addConnectors(state: TestingState): TestingState {
  const at = iso(state.now() - 600_000);
  const reason = 'Kafka no longer has offset 48210 of partition 3.';
  const stalled = { state: 'stalled', cause: 'position_lost', reason, lag: 1204, copied: 48_210 } as const;
  state.connectors.push(
    {
      ...CONNECTOR,
      status: { ...CONNECTOR.status, ...stalled, last_success_at: at, last_error: reason, last_error_at: at },
    },
    { ...CONNECTOR, ...WEBHOOK, id: idOf('conn', '2'), name: 'orders-to-erp', type: 'webhook_out' },
  );
  return state;
}

const read = ({ state, id }: Call) => found(state.connectors.find((one) => one.id === id));

export const connectorsRoutes = [
  routes(`${ACCOUNT}/connectors`, {
    GET: (call) => pageOf(call, call.state.connectors),
    POST: ({ state, body }) => {
      const { secrets, webhook, ...shown } = body as ConnectorCreate;
      const made = added(state.connectors, {
        ...CONNECTOR,
        ...shown,
        ...(webhook && WEBHOOK),
        id: newId('conn'),
        secrets_set: Object.keys(secrets ?? {}),
      });
      return { ...made, signing_secret: webhook ? 'whsec_dGVzdGluZy10ZXN0aW5nLXRlc3Rpbmct' : null };
    },
    'dry:POST': () => {
      const invalid = { field: 'stream', rule: 'invalid', source: 'body', reason: 'the account has no such stream' };
      throw new Refusal(422, 'validation_failed', 'Invalid.', { invalid_parameters: [invalid] });
    },
    'GET /{connector}': read,
    'PATCH /{connector}': (call) => Object.assign(read(call), call.body),
    'dry:DELETE /{connector}': () => DRY_RUN,
    'DELETE /{connector}': ({ state, id }) => remove(state.connectors, (one) => one.id === id),
    'POST /{connector}/actions/test': () => ({ ok: true, cause: null, message: 'The topic has 6 partitions.' }),
    'POST /{connector}/actions/pause': (call) => Object.assign(read(call), { paused: true }),
    'POST /{connector}/actions/resume': (call) => Object.assign(read(call), { paused: false }),
    'POST /{connector}/actions/skip': (call) => Object.assign(read(call), { status: CONNECTOR.status }),
    'POST /{connector}/actions/reset': (call) => Object.assign(read(call), { status: CONNECTOR.status }),
  }),
];
