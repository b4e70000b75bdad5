import type { ConsumerStatus, DeadLetter, Schedule, ScheduleCreate, SourceStatus, Stream } from '../src/api/types';
import { makeKv } from './access-state';
import { ACCOUNT_KEY, IDS, newId, stamps } from './ids';
import { iso, makeConsumer, makeStream, type TestingState } from './seed';

const HOUR = 3_600_000;

export function consumerStatus(change: Partial<ConsumerStatus> = {}): ConsumerStatus {
  return {
    stall_reason: null,
    stall_detail: null,
    acks: '1284410',
    naks: '212',
    terms: '4',
    redeliveries: '371',
    counted_since: '2026-11-30T04:12:09Z',
    ack_latency: { count: '1284410', p50: '18ms', p99: '1.2s', max: '4m51s' },
    dead_letters: null,
    redrive: null,
    ...change,
  };
}

export function originStatus(name: string, change: Partial<SourceStatus> = {}): SourceStatus {
  return {
    name,
    external: null,
    filter_subject: null,
    state: 'current',
    lag: '0',
    lag_time: '0s',
    last_seq: '49621288',
    stall_reason: null,
    error: null,
    ...change,
  };
}

function deadLetter(seq: number, consumer: string, at: number): DeadLetter {
  const terminated = seq % 3 === 0;
  const data = JSON.stringify({ id: `ord_${seq}`, total: 120 + seq, currency: terminated ? 'ZWD' : 'EUR' });
  return {
    dead_letter_stream: 'ORDERS_DLQ',
    seq: String(seq),
    time: iso(at),
    dead_letter_subject: `dlq.orders.${consumer}`,
    reason: terminated ? 'terminated' : 'max_deliver',
    detail: terminated ? 'currency ZWD is not one that the ledger knows' : null,
    deliveries: terminated ? 1 : 5,
    stream: 'ORDERS',
    consumer,
    subject: 'orders.eu.created',
    stream_seq: String(49_570_000 + seq),
    headers: { 'content-type': ['application/json'] },
    size: data.length,
    payload: { encoding: 'utf8', data, truncated: false },
  };
}

/** Gives the consumers of ORDERS dead letters: 12 of billing-worker, 2 of fulfilment and 1 of a deleted consumer. */
export function addDeadLetters(state: TestingState): TestingState {
  const orders = state.streams.get('ORDERS');
  if (!orders) throw new Error('The state has no stream ORDERS.');
  const owners = ['retired', 'fulfilment', 'fulfilment', ...Array<string>(12).fill('billing-worker')];
  state.deadLetters = owners.map((consumer, i) =>
    deadLetter(i + 1, consumer, state.now() - (owners.length - i) * HOUR),
  );
  const keeps = (name: string, subject: string, status: Partial<ConsumerStatus>) =>
    Object.assign(orders.consumers.get(name) ?? {}, {
      dead_letter_subject: subject,
      status: consumerStatus({ dead_letters: { waiting: 0, stored: '12', removed: '0', error: null }, ...status }),
    });
  keeps('billing-worker', 'dlq.orders.billing-worker', { stall_reason: 'ack_window_full' });
  keeps('fulfilment', 'dlq.orders.fulfilment', {});
  keeps('fraud-score', 'dead.fraud', {
    stall_reason: 'dead_letter_refused',
    dead_letters: { waiting: 3, stored: '0', removed: '1', error: 'No stream takes dead.fraud.' },
  });
  const health = { state: 'fault', reason: 'dead_letter_refused', message: 'Dead letters are refused' };
  Object.assign(orders.consumers.get('fraud-score') ?? {}, { health });
  orders.pending = [4, 4, 3, 1, 1].map((deliveries, i) => ({
    stream_seq: String(49_575_929 + i),
    consumer_seq: String(25_365_548 + i),
    subject: 'orders.eu.created',
    deliveries,
    delivered_at: iso(state.now() - 200_000),
    state: 'in_flight',
  }));
  const pin = { group: 'ledger', pinned_client_id: 'U8qfXeTIbShbueVjKEsnfu', pinned_at: iso(state.now() - HOUR) };
  const pinned = {
    priority_policy: 'pinned_client' as const,
    priority_groups: ['ledger'],
    priority_groups_state: [pin],
  };
  orders.consumers.set(
    'ledger',
    makeConsumer('ORDERS', 'ledger', {
      ...pinned,
      key_token: 2,
      health: { state: 'watch', reason: 'nobody_pulling', message: 'Nobody is pulling' },
      num_pending: '18',
      status: consumerStatus({ stall_reason: 'nobody_pulling' }),
    }),
  );
  return state;
}

export function makeSchedule(made: ScheduleCreate, at: number): Schedule {
  const data = made.payload ?? '';
  return {
    subject: made.subject,
    seq: '1',
    pattern: made.pattern,
    time_zone: made.time_zone ?? null,
    target: made.target,
    source: made.source ?? null,
    ttl: made.ttl ?? null,
    rollup: made.rollup ?? false,
    next_at: made.pattern.startsWith('@at ') ? made.pattern.slice(4) : null,
    created_at: iso(at),
    headers: {},
    size: data.length,
    payload: { encoding: 'utf8', data, truncated: false },
  };
}

function shared(stream: string, at: number) {
  const id = newId('sshr');
  const external = { api: `$SHARE.${id}.API`, deliver: `$SHARE.${id}.DELIVER` };
  return { id, account_id: IDS.account, stream, external, expires_at: null, ...stamps(at) };
}

/** Adds a mirror, sources, a mirrored bucket, schedules, counters and shared streams. */
export function addCopies(state: TestingState): TestingState {
  const now = state.now();
  const add = (name: string, subjects: string[], change: Partial<Stream>) => {
    const entry = makeStream(name, subjects, change);
    state.streams.set(name, entry);
    return entry;
  };
  const counts = {
    counted_since: iso(now - HOUR),
    schedules: null,
    discarded: '1204',
    refused_without_reply: '0',
    mirror: null,
    sources: [],
  };
  const exporter = {
    exporter_account_id: null,
    exporter_public_key: ACCOUNT_KEY,
    exporter_name: 'Harbour Lines / terminal',
  };
  const target = { target_account_id: null, target_public_key: ACCOUNT_KEY, expires_in: null, decided_at: null };
  const arrivals = { ...shared('ARRIVALS', now), ...exporter, state: 'accepted' as const };
  state.streamOffers = [{ ...shared('BERTHS', now), ...exporter, state: 'offered' }, arrivals];
  state.streamShares = [{ ...shared('SHIPMENTS', now), ...target, state: 'offered' }];

  const behind = originStatus('ORDERS', { state: 'catching_up', lag: '1204', lag_time: '4m10s' });
  add('ORDERS_COPY', [], { mirror: { name: 'ORDERS' }, status: { ...counts, mirror: behind } });
  const gone = originStatus('ARRIVALS', {
    external: arrivals.external,
    state: 'stalled',
    lag_time: '18m',
    stall_reason: 'origin_unreachable',
    error: 'no responders',
  });
  add('EVERYTHING', [], {
    sources: [
      { name: 'ORDERS', filter_subject: 'orders.eu.>' },
      { name: 'ARRIVALS', external: arrivals.external },
    ],
    status: {
      ...counts,
      refused_without_reply: '17',
      sources: [originStatus('ORDERS', { filter_subject: 'orders.eu.>' }), gone],
    },
  }).problem = { state: 'fault', reason: 'origin_stalled', message: 'A source is stalled' };
  const status = { ...counts, mirror: originStatus('KV_settings') };
  state.access.kv.set('settings-copy', makeKv('settings-copy', { mirror: { name: 'settings' }, status }, {}, now));
  const { schedules } = add('REMINDERS', ['remind.>'], { allow_msg_schedules: true, allow_rollup_hdrs: true });
  for (const made of [
    {
      subject: 'remind.plan.invoice-7',
      pattern: `@at ${iso(now + 2 * HOUR)}`,
      target: 'remind.due',
      payload: '{"invoice":7}',
    },
    {
      subject: 'remind.plan.report',
      pattern: '0 30 9 * * 1-5',
      time_zone: 'Europe/Berlin',
      target: 'remind.report',
      source: 'remind.totals',
    },
  ]) {
    schedules.set(made.subject, makeSchedule(made, now));
  }
  add('HITS', ['hits.>'], { allow_msg_counter: true })
    .counters.set('hits.home', 18_446_744_073_709_551_616n)
    .set('hits.cart', -4n);
  return state;
}
