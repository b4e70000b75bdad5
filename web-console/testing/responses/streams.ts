import type { Message, ScheduleCreate, Stream } from '../../src/api/types';
import { subjectsOverlap } from '../../src/lib/subject';
import { makeSchedule } from '../troubled';
import { ACCOUNT, type Call, found, page, pageOf, routes } from '../call';
import { DAY, IDS, iso } from '../ids';
import { makeStream, type TestingState, type TestingStream } from '../seed';

const MAX_PREVIEW_CHARS = 16_384;

/** The stream as the API shows it now. */
export function readStream(state: TestingState, entry: TestingStream): Stream {
  const held = entry.messages;
  const bytes = held.reduce((sum, message) => sum + message.size + message.subject.length + 22, 0);
  const last = held[held.length - 1];
  const empty = entry.told === undefined && held.length === 0;
  const pad = (seconds: number) => iso(state.now() - seconds * 1000);
  return {
    ...entry.stream,
    mirror: entry.stream.mirror ?? undefined,
    state: {
      messages: String(entry.told?.messages ?? held.length),
      bytes: entry.told?.bytes ?? bytes,
      first_seq: String(empty ? entry.lastSeq + 1 : entry.told ? entry.firstSeq : (held[0]?.seq ?? entry.firstSeq)),
      last_seq: String(entry.lastSeq),
      first_time: empty ? null : entry.told ? pad(86_400 * 6.96) : (held[0]?.time ?? null),
      last_time: empty ? null : (last?.time ?? pad(3)),
      num_subjects: new Set(held.map((message) => message.subject)).size,
      num_deleted: 0,
      consumer_count: entry.consumers.size,
    },
    etag: `"v${entry.version}"`,
  };
}

/** A message as a list carries it: with only the start of a long payload. */
function previewOf(message: Message): Message {
  const { data } = message.payload;
  return data.length > MAX_PREVIEW_CHARS
    ? { ...message, payload: { ...message.payload, data: data.slice(0, MAX_PREVIEW_CHARS), truncated: true } }
    : message;
}

export const entryOf = ({ state, params }: Call) => found(state.streams.get(params.stream ?? ''));
const read = (call: Call) => readStream(call.state, entryOf(call));
const create = ({ body, now }: Call) => makeStream(String(body.name), [], body, now);
const dryRun = (stream: Stream) => ({
  valid: true,
  stream,
  changes: [],
  affected: { messages: '0', bytes: 0, consumers: 0 },
});
const counter = (subject: string, value: bigint) => ({
  subject,
  value: String(value),
  seq: '1',
  updated_at: iso(Date.now()),
});

export const streamsRoutes = [
  routes(ACCOUNT, {
    'GET /streams': ({ state }) => page([...state.streams.values()].map((entry) => readStream(state, entry))),
    'dry:POST /streams': (call) => dryRun(create(call).stream),
    'POST /streams': (call) => {
      const entry = create(call);
      call.state.streams.set(entry.stream.name, entry);
      return entry.stream;
    },
    'GET /deleted-streams': ({ state }) =>
      page(
        [...state.deletedStreams].map(([name, { entry, at }]) => {
          const { messages, bytes } = readStream(state, entry).state;
          const times = { deleted_at: iso(at), purge_at: iso(at + 7 * DAY) };
          return { account_id: IDS.account, name, kind: 'stream', messages, bytes, ...times };
        }),
      ),
  }),
  routes(`${ACCOUNT}/streams/{stream}`, {
    // A permanent delete is checked against this answer, and a deleted stream has no version.
    GET: (call) => (call.query.permanent && call.state.deletedStreams.has(call.id) ? undefined : read(call)),
    'dry:PATCH': (call) => dryRun(read(call)),
    PATCH: (call) => {
      Object.assign(entryOf(call).stream, call.body);
      entryOf(call).version += 1;
      return read(call);
    },
    'dry:DELETE': (call) => {
      const { messages, bytes, consumer_count: consumers } = read(call).state;
      const until = call.query.permanent ? null : iso(call.now + 7 * DAY);
      return { affected: { messages, bytes, consumers }, restorable_until: until };
    },
    DELETE: (call) => {
      if (call.query.permanent) call.state.deletedStreams.delete(call.id);
      else call.state.deletedStreams.set(call.id, { entry: entryOf(call), at: call.now });
      call.state.streams.delete(call.id);
    },
    'POST /actions/restore': (call) => {
      call.state.streams.set(call.id, found(call.state.deletedStreams.get(call.id)).entry);
      call.state.deletedStreams.delete(call.id);
      return read(call);
    },
    'dry:POST /actions/purge': () => ({ would_purge: { messages: '20', bytes: null } }),
    'POST /actions/purge': () => ({ purged: '20' }),
    'GET /subjects': (call) => {
      const subjects = new Set(entryOf(call).messages.map(({ subject }) => subject));
      return page([...subjects].map((subject) => ({ subject, messages: '8' })));
    },
    'GET /messages': (call) => {
      const rows = entryOf(call).messages.filter(({ subject }) => subjectsOverlap(call.query.subject ?? '>', subject));
      return pageOf(call, ('last' in call.query ? rows.reverse() : rows).map(previewOf));
    },
    'GET /messages/{seq}': (call) => found(entryOf(call).messages.find(({ seq }) => seq === call.id)),
    'GET /schedules': (call) => page(entryOf(call).schedules.values()),
    'POST /schedules': (call) => {
      const schedule = makeSchedule(call.body as ScheduleCreate, call.now);
      entryOf(call).schedules.set(schedule.subject, schedule);
      return schedule;
    },
    'DELETE /schedules/{subject}': (call) => entryOf(call).schedules.delete(call.id),
    'GET /counters': (call) => page([...entryOf(call).counters].map((row) => counter(...row))),
    'POST /counters': (call) => {
      const subject = String(call.body.subject);
      const value = found(entryOf(call).counters.get(subject)) + BigInt(String(call.body.increment));
      entryOf(call).counters.set(subject, value);
      return counter(subject, value);
    },
  }),
];
