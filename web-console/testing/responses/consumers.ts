import { entryOf } from './streams';
import { ACCOUNT, type Call, DRY_RUN, found, page, remove, routes } from '../call';
import { iso, newId } from '../ids';
import { makeConsumer, makeStream, type TestingState } from '../seed';

const MAX_DISCARDED = 10;

export const allConsumers = (state: TestingState) =>
  [...state.streams.values()].flatMap((entry) => [...entry.consumers.values()]);
const read = (call: Call) => found(entryOf(call).consumers.get(call.id));

/** The dead letters that a call names in its path, query or body. */
function letters({ state, params, query, body }: Call) {
  const wanted = { ...params, ...query, ...body } as { consumer?: string; sequences?: string[] };
  return state.deadLetters.filter(
    ({ consumer, seq }) => consumer === (wanted.consumer ?? consumer) && (wanted.sequences?.includes(seq) ?? true),
  );
}

function discard(call: Call) {
  const all = letters(call);
  const taken = all.slice(0, MAX_DISCARDED);
  if (call.query.dry_run !== 'true') remove(call.state.deadLetters, (letter) => taken.includes(letter));
  return { discarded: String(taken.length), next_seq: all[taken.length]?.seq ?? null };
}

/** A redrive with a rate stays at the end of its first second. */
function redrive(call: Call) {
  const rate = call.body.rate as number | undefined;
  const all = letters(call);
  if (!rate) remove(call.state.deadLetters, (letter) => all.includes(letter));
  return (found(read(call).status ?? undefined).redrive = {
    state: rate ? 'running' : 'done',
    total: String(all.length),
    done: String(rate ?? all.length),
    skipped: '0',
    subject: null,
    rate: rate ?? null,
    started_at: iso(call.now),
    error: null,
  });
}

export const consumersRoutes = [
  routes(ACCOUNT, {
    'GET /streams/{stream}/consumers': (call) => page(entryOf(call).consumers.values()),
    'POST /streams/{stream}/consumers': (call) => {
      const { stream, consumers } = entryOf(call);
      const made = makeConsumer(stream.name, String(call.body.name), call.body);
      consumers.set(made.name, made);
      return made;
    },
    'GET /dead-letters': (call) => page(letters(call).reverse()),
    'dry:POST /dead-letters/actions/discard': discard,
    'POST /dead-letters/actions/discard': discard,
    'GET /dead-letter-consumers': ({ state }) =>
      page(
        allConsumers(state).flatMap(
          ({ stream_name: stream, name, dead_letter_subject: subject, max_deliver, status }) => {
            const stored = state.deadLetters.filter(({ consumer }) => consumer === name).length;
            const target = status?.dead_letters?.error ? null : 'ORDERS_DLQ';
            const kept = { dead_letter_stream: target, messages: target && String(stored) };
            return subject ? { stream, consumer: name, subject, ...kept, max_deliver, status: status ?? null } : [];
          },
        ),
      ),
  }),
  routes(`${ACCOUNT}/streams/{stream}/consumers/{consumer}`, {
    GET: read,
    'dry:PATCH': (call) => ({ valid: true, consumer: read(call), changes: [] }),
    PATCH: (call) => {
      const fields = Object.entries(call.body).map(([field, value]) => [field, value ?? undefined] as const);
      return Object.assign(read(call), Object.fromEntries(fields), { etag: `"${newId('v')}"` });
    },
    'dry:DELETE': () => ({ affected: { num_pending: '412', num_ack_pending: 24, num_waiting: 1 } }),
    DELETE: (call) => entryOf(call).consumers.delete(call.id),
    'GET /pending': (call) => page(entryOf(call).pending),
    'POST /actions/pause': (call) => Object.assign(read(call), call.body, { paused: true }),
    'POST /actions/resume': (call) => Object.assign(read(call), { paused: false, pause_until: undefined }),
    'dry:POST /actions/reset': () => ({
      ...DRY_RUN,
      move: { seq: '4100', repeated: '1204', skipped: '0', exact: true },
    }),
    'POST /actions/reset': read,
    'POST /actions/unpin': (call) => Object.assign(read(call), { priority_groups_state: [] }),
    'dry:POST /actions/redrive': (call) => ({ ...DRY_RUN, affected: { messages: String(letters(call).length) } }),
    'POST /actions/redrive': redrive,
    'POST /actions/cancel-redrive': (call) => {
      Object.assign(read(call).status?.redrive ?? {}, { state: 'cancelled' });
      return read(call).status;
    },
    'POST /actions/set-up-dead-letters': (call) => {
      const subject = String(read(call).dead_letter_subject);
      call.state.streams.set('DEAD_LETTERS', makeStream('DEAD_LETTERS', [subject]));
      return { subject, dead_letter_stream: 'DEAD_LETTERS', stream_created: true, consumer: read(call) };
    },
  }),
];
