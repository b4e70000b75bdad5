import type { Binding } from '../../src/schemas/api';
import { ACCOUNT, added, type Call, found, pageOf, routes } from '../call';
import { DAY, iso } from '../ids';
import type { TestingState } from '../seed';

const SCHEMA = 'orders-value';
const FIELDS = [
  { name: 'id', type: 'long' },
  { name: 'total', type: 'double' },
  { name: 'note', type: 'string', default: '' },
];
const CONFIG = { compatibilityLevel: 'BACKWARD', compatibilityPolicy: 'STRICT' };

/** Adds three versions of a schema, binds ORDERS to it and decodes that stream's newest message. */
export function addSchemas(state: TestingState): TestingState {
  state.schemas = [1, 2, 3].map((version) => ({
    subject: SCHEMA,
    version,
    id: version,
    schemaType: 'AVRO',
    schema: JSON.stringify({ type: 'record', name: 'Order', fields: FIELDS.slice(0, version) }),
    references: [],
    ts: state.now() - DAY,
    deleted: false,
  }));
  const orders = found(state.streams.get('ORDERS'));
  orders.bindings = [
    { filter: 'orders.*.created', schema: SCHEMA, version: 'latest', framing: 'confluent', mode: 'reject' },
  ];
  Object.assign(found(orders.messages.at(-1)), {
    payload: { encoding: 'base64', data: 'AAAAAAGCgICAgICAIA==', truncated: false },
    decoded: {
      schema_id: 1,
      schema: SCHEMA,
      version: 1,
      schema_type: 'AVRO',
      json: '{"id":9007199254740993}',
      truncated: false,
    },
  });
  return state;
}

const versionsOf = ({ state, params }: Call) => state.schemas.filter(({ subject }) => subject === params.subject);
const streamOf = ({ state, id }: Call) => found(state.streams.get(id));
const violation = ({ now }: Call, seq: string | null) => ({
  seq,
  time: iso(now - 60_000),
  subject: 'orders.eu.created',
  schema: SCHEMA,
  version: 3,
  path: '/total',
  rule: 'the payload ends early',
  rejected: true,
});

function bindingsOf(call: Call) {
  const { bindings = [], version } = streamOf(call);
  const checks = { checked: '48210', rejected: '1', warned: '0', violations: [violation(call, null)] };
  return { stream: call.id, bindings, state: 'synced', reason: null, origin: null, checks, etag: `"${version}"` };
}

function summaries({ state, query }: Call) {
  const latest = [...new Map(state.schemas.map((one) => [one.subject, one])).values()];
  return latest
    .filter(({ subject }) => subject.includes(query.q ?? ''))
    .map((one) => ({
      name: one.subject,
      schema_type: one.schemaType,
      latest_version: one.version,
      latest_id: one.id,
      versions: one.version,
      compatibility: 'BACKWARD',
      streams: ['ORDERS'],
      updated_at: iso(one.ts),
    }));
}

export const schemasRoutes = [
  routes(ACCOUNT, { 'GET /schemas': (call) => pageOf(call, summaries(call)) }),
  routes(`${ACCOUNT}/schema-registry`, {
    'GET /config/{subject}': () => CONFIG,
    'GET /mode/{subject}': () => ({ mode: 'READWRITE' }),
    'GET /subjects/{subject}/versions': (call) => versionsOf(call).map(({ version }) => version),
    'GET /subjects/{subject}/versions/{version}': (call) =>
      found(versionsOf(call).findLast(({ version }) => ['latest', String(version)].includes(call.id))),
    'POST /subjects/{subject}/versions': (call) =>
      added(call.state.schemas, {
        ...call.body,
        subject: call.id,
        version: versionsOf(call).length + 1,
        id: call.state.schemas.length + 1,
        ts: call.now,
        deleted: false,
      }),
    'POST /compatibility/subjects/{subject}/versions': () => ({
      is_compatible: false,
      messages: ['version 3 at /fields/3: the new field currency has no default'],
    }),
  }),
  routes(`${ACCOUNT}/streams/{stream}/schema-bindings`, {
    GET: bindingsOf,
    'dry:PUT': (call) => ({ examined: 100, checked: 40, violations: [violation(call, '7')], warnings: [] }),
    PUT: (call) => {
      streamOf(call).bindings = call.body.bindings as Binding[];
      return bindingsOf(call);
    },
  }),
];
