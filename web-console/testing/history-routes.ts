import type { AccountOverview, ConsumerSummary, Health, SampleInfo, StreamSummary } from '../src/api/health';
import type { Consumer, Stream } from '../src/api/types';
import type { MetricHistory } from '../src/history/api';
import { parseDuration } from '../src/lib/duration';
import { originsOf } from '../src/origins/origin-words';
import { leaderless, quorum } from '../src/lib/quorum';
import { filtersOf, keepsBucket } from '../src/lib/stream-words';
import { type Answer, type Call, pageOf, Refusal } from './call';
import { iso, type TestingState, type TestingStream } from './seed';
import { readStream } from './stream-routes';

const STEADY: Health = { state: 'steady', reason: null, message: 'Works' };
const STALLS: Record<string, [Health['state'], string]> = {
  paused: ['held', 'Paused'],
  nobody_pulling: ['watch', 'Nobody is pulling'],
  dead_letter_refused: ['fault', 'Dead letters are refused'],
  filter_matches_nothing: ['watch', 'Its filter matches nothing'],
  ack_window_full: ['watch', 'All messages it may hold are unacknowledged'],
};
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
const worstFirst = (a: { health: Health }, b: { health: Health }) => Number(troubled(b)) - Number(troubled(a));

/** Writes lag and health into a consumer, as the API does with `include_status`. */
function judge(consumer: Consumer): ConsumerSummary {
  const most = consumer.max_ack_pending ?? -1;
  const full = most > 0 && consumer.num_ack_pending >= most;
  const reason = consumer.status?.stall_reason ?? (consumer.paused ? 'paused' : full ? 'ack_window_full' : null);
  const [state, message] = STALLS[reason ?? ''] ?? ['watch', 'Stuck'];
  const lag = Number(consumer.num_pending) + consumer.num_ack_pending;
  const verdict = {
    lag_messages: String(lag),
    lag_seconds: lag / 42,
    health: reason ? { state, reason, message } : STEADY,
  };
  Object.assign(consumer, verdict);
  return {
    ...consumer,
    ...verdict,
    durable: consumer.durable_name !== null,
    filter_subjects: filtersOf(consumer),
    max_ack_pending: most,
    last_delivered_at: consumer.delivered.last_active ?? null,
    out_rate: reason ? 0 : 42,
    ack_rate: reason ? 0 : 42,
    redelivery_rate: 0,
  };
}

function problemsOf(stream: Stream): Health[] {
  const { state } = quorum(stream.num_replicas, stream.cluster);
  if (state === 'lost') return [{ state: 'fault', reason: 'no_quorum', message: 'No quorum: writing is refused' }];
  if (originsOf(stream.status).some((origin) => origin.state === 'stalled')) {
    return [
      {
        state: 'fault',
        reason: 'origin_stalled',
        message: stream.mirror ? 'Mirror is stalled' : 'A source is stalled',
      },
    ];
  }
  return state === 'bare' ? [{ state: 'watch', reason: 'no_spare_replica', message: 'No replica to spare' }] : [];
}

function summaryOf(state: TestingState, entry: TestingStream): StreamSummary {
  const stream = readStream(state, entry);
  const consumers = [...entry.consumers.values()].map(judge);
  const lag = Math.max(0, ...consumers.map((consumer) => Number(consumer.lag_messages)));
  const problems = problemsOf(stream);
  const byConsumers: Health = { state: 'watch', reason: 'consumers', message: 'A consumer needs a look' };
  return {
    ...stream,
    ...stream.state,
    kind: keepsBucket(stream) ? 'kv_bucket' : 'stream',
    subject_count: stream.subjects.length,
    mirror_of: stream.mirror?.name ?? null,
    source_count: stream.sources?.length ?? 0,
    paused_consumers: consumers.filter(({ health }) => health.state === 'held').length,
    lag_messages: String(lag),
    lag_seconds: lag / 42,
    in_rate: entry.flow?.perSecond ?? 0,
    out_rate: consumers.reduce((sum, consumer) => sum + (consumer.out_rate ?? 0), 0),
    redelivery_rate: 0,
    health: problems[0] ?? (consumers.some(troubled) ? byConsumers : STEADY),
    problems,
  };
}

function read(state: TestingState) {
  const entries = [...state.streams.values()].sort((a, b) => a.stream.name.localeCompare(b.stream.name));
  const streams = entries.map((entry) => summaryOf(state, entry)).sort(worstFirst);
  const consumers = entries.flatMap((entry) => [...entry.consumers.values()].map(judge)).sort(worstFirst);
  const sum = (part: (stream: StreamSummary) => unknown) =>
    streams.reduce((total, stream) => total + Number(part(stream)), 0);
  const totals = {
    messages: String(sum((stream) => stream.messages)),
    bytes: sum((stream) => stream.bytes),
    in_rate: sum((stream) => stream.in_rate),
    without_leader: sum((stream) => leaderless(stream.cluster)),
  };
  const sample: SampleInfo = {
    taken_at: iso(state.now()),
    live: true,
    complete: true,
    streams: streams.length,
    consumers: consumers.length,
  };
  return { streams, consumers, totals, sample };
}

export function overviewOf(state: TestingState): AccountOverview {
  const { streams, consumers, totals, sample } = read(state);
  const consumed = streams
    .filter((stream) => stream.consumer_count)
    .sort((a, b) => (b.lag_seconds ?? 0) - (a.lag_seconds ?? 0));
  const withProblems = streams.filter((stream) => stream.problems.length);
  return {
    sample,
    totals,
    busiest_streams: streams.filter((stream) => stream.in_rate).sort((a, b) => (b.in_rate ?? 0) - (a.in_rate ?? 0)),
    streams_furthest_behind: consumed,
    streams_with_consumers: consumed.length,
    streams_with_problems: withProblems,
    streams_with_problems_count: withProblems.length,
    consumers_needing_look: consumers.filter(troubled),
    consumers_needing_look_count: consumers.filter(troubled).length,
  };
}

function list(call: Call, rows: { name: string }[], more: object): Answer {
  const text = call.query.get('filter[text]')?.toLowerCase() ?? '';
  const found = rows.filter((row) => row.name.toLowerCase().includes(text));
  return [200, { ...(pageOf(call, found)[1] as object), total: found.length, ...more }];
}

function streamList(state: TestingState, call: Call): Answer {
  const { streams, totals, sample } = read(state);
  const name = call.parts[4];
  if (name) {
    const found = streams.find((stream) => stream.name === name);
    if (!found) throw new Refusal(404, 'not_found', `No stream ${name}.`);
    return [200, found];
  }
  const plain = streams.filter((stream) => stream.kind === 'stream');
  const views: Record<string, StreamSummary[]> = {
    streams: plain,
    needs_look: streams.filter(troubled),
    workqueue: plain.filter((stream) => stream.retention === 'workqueue'),
    no_consumer: plain.filter((stream) => !stream.consumer_count),
    buckets: streams.filter((stream) => stream.kind !== 'stream'),
  };
  const counts = Object.fromEntries(Object.entries(views).map(([view, rows]) => [view, rows.length]));
  return list(call, views[call.query.get('filter[view]') ?? 'streams'] ?? streams, { counts, totals, sample });
}

function consumerList(state: TestingState, call: Call): Answer {
  const { consumers, sample } = read(state);
  const all = consumers.filter((row) => row.stream_name === (call.query.get('filter[stream]') ?? row.stream_name));
  const views: Record<string, ConsumerSummary[]> = {
    consumers: all,
    needs_look: all.filter(troubled),
    held: all.filter(({ health }) => health.state === 'held'),
  };
  const counts = Object.fromEntries(Object.entries(views).map(([view, rows]) => [view, rows.length]));
  return list(call, views[call.query.get('filter[health]') ?? 'consumers'] ?? all, {
    counts,
    sample: { ...sample, consumers: all.length },
  });
}

/** A wave with one gap; nothing at all for an account without streams. */
function history(state: TestingState, call: Call): MetricHistory {
  const steps = 60;
  const to = Date.parse(call.query.get('to') ?? iso(state.now()));
  const from = call.query.get('from');
  const length = from
    ? to - Date.parse(from)
    : (parseDuration(call.query.get('range')?.replace(/(\d+)d/, (_, days) => `${days * 24}h`)) ?? 0);
  const recorded = state.streams.size > 0;
  const wave = (level: number) =>
    Array.from({ length: steps }, (_, at) =>
      !recorded || (at > 20 && at < 24) ? null : level * (1 + Math.sin(at / 7) / 3),
    );
  return {
    from: iso(to - length),
    to: iso(to),
    step_seconds: length / steps / 1000,
    recorded,
    metrics: Object.fromEntries(
      Object.entries(LEVELS).map(([metric, level]) => [metric, { mean: wave(level), peak: wave(level * 1.1) }]),
    ),
    stream_series: { used: state.streams.size, limit: 100, reached: false },
    consumer_series: { used: 0, limit: 250, reached: false },
  };
}

/** Answers the routes of lists, health and history below an account; null for any other. */
export function historyAnswer(state: TestingState, call: Call): Answer | null {
  switch (call.parts[3]) {
    case 'overview':
      return [200, overviewOf(state)];
    case 'stream-summaries':
      return streamList(state, call);
    case 'consumers':
      return consumerList(state, call);
    case 'metrics':
      return [200, history(state, call)];
    default:
      state.streams.get(call.parts[4] ?? '')?.consumers.forEach(judge);
      return null;
  }
}
