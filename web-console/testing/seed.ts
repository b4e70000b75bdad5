import { type AccessState, emptyAccess } from './access-state';
import { type BillingState, emptyBilling } from './billing-state';
import { DAY, IDS, iso, newId, stamps } from './ids';
import { type MqttState, unusedMqtt } from './responses/mqtt';
import type { Health } from '../src/api/health';
import type { Connector } from '../src/connectors/api';
import type { Binding, SchemaVersion } from '../src/schemas/api';
import { NO_RATES } from '../src/lib/rate-limits';
import type { Region } from '../src/regions/api';
import type { BalancerPlan } from '../src/staff/api';
import type { AuditEvent, Consumer, DeadLetter, Issuance, Me, Membership, Message, PendingMessage, Schedule, SigningKeyGroup, Stream, StreamOffer, StreamShare, User } from '../src/api/types';

/** The whole state of a testing API; plain data, so that a test can bend any of it. */
export interface TestingState {
  now: () => number;
  session: boolean;
  person: { email: string; name: string };
  orgName: string;
  accountName: string;
  storageLimit: number;
  /** Of the account's project; the service has three zones. */
  minReplicas: number;
  connections: number;
  bootstrap: 'running' | 'ready';
  streams: Map<string, TestingStream>;
  /** Deleted ones that can be restored, by name. */
  deletedStreams: Map<string, { entry: TestingStream; at: number }>;
  /** Oldest first. */
  deadLetters: DeadLetter[];
  streamShares: StreamShare[];
  streamOffers: StreamOffer[];
  groups: SigningKeyGroup[];
  users: User[];
  issuances: Issuance[];
  audit: AuditEvent[];
  connected: { at: string; lang: string; version: string; ip: string; user: string } | null;
  publishedAt: string | null;
  dismissed: boolean;
  projects: string[];
  otherAccounts: { name: string; project_id: string }[];
  snapshotSchedules: object[];
  mqtt: MqttState;
  connectors: Connector[];
  /** Oldest first. */
  schemas: SchemaVersion[];
  balancer: Partial<BalancerPlan>;
  access: AccessState;
  billing: BillingState;
  regions: { all: Region[]; open: string[]; pending: string[] };
  signIn: SignInState;
}

export interface SignInState {
  /** Whether the session came through the organisation's provider. */
  bySso: boolean;
  secondFactor: Me['sign_in']['second_factor'];
  provider: { issuer: string; client_id: string } | null;
  needs: Membership['needs'];
}

export interface TestingStream {
  /** State and ETag in here are replaced by those of the messages held. */
  stream: Stream;
  version: number;
  messages: Message[];
  firstSeq: number;
  lastSeq: number;
  /** Messages and bytes told by the API where they are more than what is held here. */
  told?: { messages: number; bytes: number };
  consumers: Map<string, Consumer>;
  /** Of each consumer that has unacknowledged messages. */
  pending: PendingMessage[];
  schedules: Map<string, Schedule>;
  counters: Map<string, bigint>;
  bindings?: Binding[];
  kind?: 'kv_bucket';
  perSecond?: number;
  problem?: Health;
}

export { IDS, iso, newId } from './ids';

export function emptyState(now: () => number = () => Date.now()): TestingState {
  const at = iso(now());
  const person = { email: 'ines@meridian-freight.example', name: 'Ines Okafor' };
  return {
    now,
    session: true,
    person,
    access: emptyAccess(now(), person),
    billing: emptyBilling(),
    regions: { all: [region('default', 4222)], open: ['default'], pending: [] },
    signIn: { bySso: false, secondFactor: 'off', provider: null, needs: null },
    orgName: 'Meridian Freight',
    accountName: 'default',
    storageLimit: 10_000_000_000,
    minReplicas: 1,
    connections: 0,
    bootstrap: 'ready',
    streams: new Map(),
    deletedStreams: new Map(),
    deadLetters: [],
    streamShares: [],
    streamOffers: [],
    groups: [
      {
        id: IDS.group,
        account_id: IDS.account,
        name: 'default',
        description: 'Everything in the account',
        template: {},
        key_holder: 'service',
        unscoped: false,
        public_key: 'ADQ2TZCL7LQNP4G6WEWPN5K6CXVDWQR4FDNQ5B4QPZ3CTB4XKJ7N6Y5E',
        version: 1,
        user_count: 0,
        sync: { desired_generation: 1, observed_generation: 1, state: 'synced', last_error: null, since: at },
        created_at: at,
        updated_at: at,
        etag: '"v1"',
      },
    ],
    users: [],
    issuances: [],
    audit: [],
    connected: null,
    publishedAt: null,
    dismissed: false,
    projects: ['default'],
    otherAccounts: [],
    snapshotSchedules: [],
    mqtt: unusedMqtt(),
    connectors: [],
    schemas: [],
    balancer: {},
  };
}

export function region(name: string, port: number, state: Region['state'] = 'up'): Region {
  return {
    name,
    state,
    client_urls: [`nats://127.0.0.1:${port}`],
    websocket_urls: [`ws://127.0.0.1:${port + 5000}`],
    mqtt_urls: [`mqtt://127.0.0.1:${port - 4222 + 1883}`],
    leaf_urls: [`nats-leaf://127.0.0.1:${port + 3200}`],
  };
}

export function makeUser(name: string, group: SigningKeyGroup, at: number): User {
  const owner = { account_id: IDS.account, signing_key_group_id: group.id, signing_key_group_name: group.name };
  const issued = { issuance_count: 1, last_issued_at: iso(at), expires_at: iso(at + 90 * DAY), last_connected_at: null };
  const settings = { disabled: false, jwt_ttl: null, rate_limits: { ...NO_RATES }, tags: [] };
  return { id: newId('usr'), name, state: 'active', ...owner, ...settings, ...issued, ...stamps(at) };
}

export function makeIssuance(user: User, key = 'UBQ2TZCL7LQNP4G6WEWPN5K6CXVDWQR4FDNQ5B4QPZ3CTB4XKJ7N6Y5E'): Issuance {
  return {
    id: newId('iss'),
    account_id: IDS.account,
    user_id: user.id,
    user_name: user.name,
    signing_key_group_id: user.signing_key_group_id,
    user_public_key: key,
    jti: 'J7H6G5',
    state: 'active',
    channel: 'console',
    issued_by: 'Ines Okafor',
    issued_at: user.created_at,
    expires_at: String(user.expires_at),
    revoked_at: null,
    revoke_at: null,
    issue_key: null,
    format: 'creds',
    first_connected_at: user.last_connected_at,
    last_connected_at: user.last_connected_at,
  };
}

export function makeStream(name: string, subjects: string[], change: Partial<Stream> = {}, at = Date.now()): TestingStream {
  return {
    stream: {
      account_id: IDS.account,
      name,
      description: '',
      subjects,
      retention: 'limits',
      storage: 'file',
      num_replicas: 1,
      max_consumers: -1,
      max_msgs: -1,
      max_msgs_per_subject: -1,
      max_bytes: -1,
      max_age: '0s',
      max_msg_size: -1,
      discard: 'old',
      duplicate_window: '2m0s',
      compression: 'none',
      allow_direct: true,
      deny_delete: false,
      deny_purge: false,
      sealed: false,
      created_at: iso(at),
      cluster: null,
      deletion_protection: false,
      state: {
        messages: '0',
        bytes: 0,
        first_seq: '1',
        last_seq: '0',
        first_time: null,
        last_time: null,
        num_subjects: 0,
        num_deleted: 0,
        consumer_count: 0,
      },
      etag: '"v1"',
      ...change,
    } as Stream,
    version: 1,
    messages: [],
    firstSeq: 1,
    lastSeq: 0,
    consumers: new Map(),
    pending: [],
    schedules: new Map(),
    counters: new Map(),
  };
}

export function put(entry: TestingStream, subject: string, payload: string, at: number, headers: Record<string, string[]> = {}): Message {
  entry.lastSeq += 1;
  const message: Message = {
    seq: String(entry.lastSeq),
    time: iso(at),
    subject,
    headers,
    size: new TextEncoder().encode(payload).length,
    payload: { encoding: 'utf8', data: payload, truncated: false },
  };
  entry.messages.push(message);
  return message;
}

export function makeConsumer(stream: string, name: string, change: Partial<Consumer> = {}, at = Date.now()): Consumer {
  return {
    account_id: IDS.account,
    stream_name: stream,
    name,
    durable_name: name,
    description: '',
    deliver_policy: 'all',
    ack_policy: 'explicit',
    ack_wait: '30s',
    max_deliver: -1,
    replay_policy: 'instant',
    max_ack_pending: 1000,
    max_waiting: 512,
    type: 'pull',
    created_at: iso(at),
    delivered: { consumer_seq: '0', stream_seq: '0', last_active: null },
    ack_floor: { consumer_seq: '0', stream_seq: '0', last_active: null },
    num_pending: '0',
    num_ack_pending: 0,
    num_redelivered: 0,
    num_waiting: 0,
    paused: false,
    pause_remaining: null,
    push_bound: false,
    cluster: null,
    etag: '"v1"',
    ...change,
  };
}
