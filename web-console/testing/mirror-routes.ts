import type {
  CounterAdd,
  Schedule,
  ScheduleCreate,
  StreamOffer,
  StreamShare,
  StreamShareCreate,
} from '../src/api/types';
import { type Answer, type Call, page, pageOf, Refusal } from './call';
import { IDS, iso, makeStream, newId, type TestingState, type TestingStream } from './seed';

const KEY = 'ABQ2TZCL7LQNP4G6WEWPN5K6CXVDWQR4FDNQ5B4QPZ3CTB4XKJ7N6YEA';

function shared(stream: string, at: number) {
  const id = newId('sshr');
  const external = { api: `$SHARE.${id}.API`, deliver: `$SHARE.${id}.DELIVER` };
  return {
    id,
    account_id: IDS.account,
    stream,
    external,
    expires_at: null,
    created_at: iso(at),
    updated_at: iso(at),
    etag: '"v1"',
  };
}

export function makeStreamShare(
  { stream, target_account_id, target_public_key }: StreamShareCreate,
  at: number,
): StreamShare {
  return {
    ...shared(stream, at),
    target_account_id: target_account_id ?? null,
    target_public_key: target_public_key ?? KEY,
    state: target_account_id ? 'accepted' : 'offered',
    expires_in: null,
    decided_at: null,
  };
}

export function makeStreamOffer(stream: string, state: StreamOffer['state'], at: number): StreamOffer {
  return {
    ...shared(stream, at),
    state,
    exporter_account_id: null,
    exporter_public_key: KEY,
    exporter_name: 'Harbour Lines / terminal',
  };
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

export function streamShares(state: TestingState, call: Call): Answer {
  if (call.method === 'DELETE') {
    state.streamShares = state.streamShares.filter((share) => share.id !== call.parts[2]);
    return [204, null];
  }
  if (call.method === 'GET')
    return page(state.streamShares.filter(({ stream }) => (call.query.get('stream') ?? stream) === stream));
  const made = makeStreamShare(call.body as unknown as StreamShareCreate, state.now());
  state.streamShares.push(made);
  return [201, made];
}

export function streamOffers(state: TestingState, call: Call): Answer {
  const [, , , , id, , act] = call.parts;
  if (!id) return page(state.streamOffers);
  const offer = state.streamOffers.find((entry) => entry.id === id);
  if (!offer) throw new Refusal(404, 'not_found', 'No such offer.');
  offer.state = act === 'accept' ? 'accepted' : 'declined';
  const name = (call.body.mirror as { name: string } | undefined)?.name;
  if (name) state.streams.set(name, makeStream(name, [], { mirror: { name: offer.stream, external: offer.external } }));
  return [200, offer];
}

export function schedules(entry: TestingStream, call: Call, now: number): Answer {
  if (call.method === 'GET') return pageOf(call, [...entry.schedules.values()]);
  if (call.method === 'DELETE') {
    entry.schedules.delete(call.parts[6] ?? '');
    return [204, null];
  }
  const body = call.body as unknown as ScheduleCreate;
  if (entry.schedules.has(body.subject) && !body.replace)
    throw new Refusal(409, 'already_exists', `${body.subject} has a schedule.`);
  entry.schedules.set(body.subject, makeSchedule(body, now));
  return [201, entry.schedules.get(body.subject)];
}

export function counters(entry: TestingStream, call: Call, now: number): Answer {
  const read = (subject: string) => ({
    subject,
    value: String(entry.counters.get(subject)),
    seq: '1',
    updated_at: iso(now),
  });
  if (call.method === 'GET') return pageOf(call, [...entry.counters.keys()].map(read));
  const { subject, increment } = call.body as unknown as CounterAdd;
  entry.counters.set(subject, (entry.counters.get(subject) ?? 0n) + BigInt(increment));
  return [200, read(subject)];
}
