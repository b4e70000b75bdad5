import type { AccountOverview, ConsumerSummary, Health, StreamSummary } from '../../src/api/health';
import type { Consumer } from '../../src/api/types';
import { filtersOf } from '../../src/lib/stream-words';
import { allConsumers } from './consumers';
import { entryOf, readStream } from './streams';
import { ACCOUNT, type Call, found, page, routes } from '../call';
import { iso } from '../ids';
import { type TestingState, type TestingStream } from '../seed';

const STEADY: Health = { state: 'steady', reason: null, message: 'Works' };
const TOTALS = { messages: '288351204', bytes: 105_600_000_000, in_rate: 1066, without_leader: 0 };
const LEVELS: Record<string, number> = {
  messages_in: 1_200,
  messages_out: 4_100,
  bytes_in: 410_000,
  bytes_out: 1_500_000,
  acks: 3_900,
  redeliveries: 2,
  connections: 60,
  storage_bytes: 4e9,
  memory_bytes: 0,
  messages: 25e6,
  lag_messages: 900,
  lag_seconds: 20,
  ack_pending: 400,
};

const troubled = ({ health }: { health: Health }) => health.state === 'fault' || health.state === 'watch';

const consumerSummary = (consumer: Consumer): ConsumerSummary => ({
  ...consumer,
  lag_messages: consumer.num_pending,
  lag_seconds: consumer.lag_seconds ?? 0,
  health: consumer.health ?? STEADY,
  durable: true,
  filter_subjects: filtersOf(consumer),
  dead_letter_subject: consumer.dead_letter_subject ?? null,
  max_ack_pending: consumer.max_ack_pending ?? -1,
  last_delivered_at: consumer.delivered.last_active ?? null,
  out_rate: 42,
  ack_rate: 42,
  redelivery_rate: 0,
});

function streamSummary(state: TestingState, entry: TestingStream): StreamSummary {
  const stream = readStream(state, entry);
  const [consumer] = entry.consumers.values();
  return {
    ...stream,
    ...stream.state,
    kind: entry.kind ?? 'stream',
    subject_count: stream.subjects.length,
    mirror_of: stream.mirror?.name ?? null,
    source_count: stream.sources?.length ?? 0,
    paused_consumers: 0,
    lag_messages: consumer?.num_pending ?? '0',
    lag_seconds: consumer?.lag_seconds ?? 0,
    in_rate: entry.perSecond ?? 0,
    out_rate: entry.perSecond ?? 0,
    redelivery_rate: 0,
    health: entry.problem ?? STEADY,
    problems: entry.problem ? [entry.problem] : [],
  };
}

function read(state: TestingState) {
  const streams = [...state.streams.values()].map((entry) => streamSummary(state, entry));
  const consumers = allConsumers(state).map(consumerSummary);
  const counts = { streams: streams.length, consumers: consumers.length };
  const totals = streams.length ? TOTALS : { ...TOTALS, messages: '0', bytes: 0, in_rate: 0 };
  return { streams, consumers, totals, sample: { taken_at: iso(state.now()), live: true, complete: true, ...counts } };
}

export function overviewOf(state: TestingState): AccountOverview {
  const { streams, consumers, totals, sample } = read(state);
  const consumed = streams.filter((stream) => stream.consumer_count);
  return {
    sample,
    totals,
    busiest_streams: streams.filter((stream) => stream.in_rate),
    streams_furthest_behind: consumed,
    streams_with_consumers: consumed.length,
    streams_with_problems: streams.filter(troubled),
    streams_with_problems_count: streams.filter(troubled).length,
    consumers_needing_look: consumers.filter(troubled),
    consumers_needing_look_count: consumers.filter(troubled).length,
  };
}

/** One view of a list, with the counts of all views. */
function list({ query }: Call, views: Record<string, { name: string }[]>, view = '') {
  const text = query['filter[text]']?.toLowerCase() ?? '';
  const rows = found(views[view] ?? Object.values(views)[0]).filter(({ name }) => name.toLowerCase().includes(text));
  const counts = Object.fromEntries(Object.entries(views).map(([name, all]) => [name, all.length]));
  return { ...page(rows), total: rows.length, counts };
}

/** The last hour as a wave with one gap. An account without streams has no values. */
function metrics({ state, now }: Call) {
  const recorded = state.streams.size > 0;
  const wave = (level: number) =>
    Array.from({ length: 60 }, (_, at) => (!recorded || at === 22 ? null : level * (1 + Math.sin(at / 7) / 3)));
  return {
    from: iso(now - 3_600_000),
    to: iso(now),
    step_seconds: 60,
    recorded,
    metrics: Object.fromEntries(
      Object.entries(LEVELS).map(([metric, level]) => [metric, { mean: wave(level), peak: wave(level * 1.1) }]),
    ),
    stream_series: { used: state.streams.size, limit: 100, reached: false },
    consumer_series: { used: 0, limit: 250, reached: false },
  };
}

function cluster({ state }: Call) {
  const groups = Object.entries({ CUSTOMS_DECL: 0, ORDERS: 1, SHIPMENTS: 1 }).flatMap(([name, margin]) => {
    const info = state.streams.get(name)?.stream.cluster;
    return info ? { name: info.raft_group, size: 3, cluster: info, margin, streams: [name] } : [];
  });
  const node = { version: '2.15.4', leaders: 1, replicas: 3 };
  const nodes = Object.entries({ a: 'serving', b: 'lagging', c: 'serving' }).map(([zone, state]) => ({
    name: `eu-${zone}-1`,
    zone,
    state,
    ...node,
  }));
  return groups.length ? { name: 'eu-central-1', nodes, groups } : { name: null, nodes: [], groups };
}

export const historyRoutes = [
  routes(ACCOUNT, {
    'GET /overview': ({ state }) => overviewOf(state),
    'GET /cluster': cluster,
    'GET /stream-summaries': (call) => {
      const { streams: all, totals, sample } = read(call.state);
      const streams = all.filter(({ kind }) => kind === 'stream');
      const buckets = all.filter(({ kind }) => kind !== 'stream');
      const views = { streams, buckets, needs_look: all.filter(troubled), workqueue: [], no_consumer: [] };
      const view = call.query['filter[view]'];
      if (view === 'all') return { ...list(call, { ...views, streams: all }, 'streams'), totals, sample };
      return { ...list(call, views, view), totals, sample };
    },
    'GET /stream-summaries/{stream}': (call) => streamSummary(call.state, entryOf(call)),
    'GET /consumers': (call) => {
      const { consumers: all, sample } = read(call.state);
      const consumers = all.filter(({ stream_name }) => stream_name === (call.query['filter[stream]'] ?? stream_name));
      const held = consumers.filter(({ health }) => health.state === 'held');
      const views = { consumers, held, needs_look: consumers.filter(troubled) };
      return { ...list(call, views, call.query['filter[health]']), sample: { ...sample, consumers: consumers.length } };
    },
    'GET /metrics': metrics,
    'GET /metrics/streams/{stream}': metrics,
    'GET /metrics/streams/{stream}/consumers/{consumer}': metrics,
  }),
];
