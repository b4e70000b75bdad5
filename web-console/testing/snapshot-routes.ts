import type { Schedule, Snapshot } from '../src/snapshots/api';
import { type Answer, type Call, page } from './call';
import { IDS, iso } from './ids';
import type { TestingState } from './seed';

const kept = new WeakMap<TestingState, Snapshot[]>();
const schedules = new WeakMap<TestingState, Map<string, Schedule>>();

function snapshot(state: TestingState, id: number, stream: string, description: string): Snapshot {
  const time = iso(state.now() - 3_600_000 / id);
  return {
    id: `snap_${id}`,
    account_id: IDS.account,
    stream,
    description,
    include_consumers: true,
    scheduled: false,
    state: 'ready',
    error: null,
    messages: '48210',
    consumers: 2,
    stream_bytes: 31_457_280,
    stored_bytes: 9_437_184,
    restore: null,
    created_at: time,
    taken_at: time,
    etag: '"1"',
  };
}

/** A new schedule's first run has failed at once. */
function scheduleAnswer(state: TestingState, call: Call, stream: string): Answer {
  const all = schedules.get(state) ?? new Map<string, Schedule>();
  schedules.set(state, all);
  if (call.method === 'GET') return page([...all.values()]);
  if (call.method === 'DELETE') {
    all.delete(stream);
    return [204, null];
  }
  all.set(stream, {
    account_id: IDS.account,
    stream,
    every: '24h',
    start_at: null,
    keep: 1,
    include_consumers: true,
    next_at: iso(state.now() + 86_400_000),
    last_snapshot: { ...snapshot(state, 9, stream, ''), scheduled: true, state: 'failed', error: 'There is no room.' },
    created_at: iso(state.now()),
    etag: '"1"',
    ...call.body,
  });
  return [call.method === 'POST' ? 201 : 200, all.get(stream)];
}

/** An account with streams begins with one snapshot. All work ends at once. */
export function snapshotAnswer(state: TestingState, call: Call): Answer | null {
  const [, kind, , part, id] = call.parts;
  if (part === 'snapshot-schedules') return scheduleAnswer(state, call, id ?? String(call.body.stream));
  if (kind !== 'accounts' || part !== 'snapshots') return null;
  const all = kept.get(state) ?? (state.streams.size ? [snapshot(state, 1, 'ORDERS', 'Before the migration')] : []);
  kept.set(state, all);
  if (call.method === 'GET') return page(all);
  const found = all.find((one) => one.id === id);
  if (!found) {
    all.push(snapshot(state, all.length + 1, String(call.body.stream), String(call.body.description)));
    return [201, all.at(-1)];
  }
  if (call.method === 'DELETE') {
    all.splice(all.indexOf(found), 1);
    return [204, null];
  }
  found.restore = { stream: String(call.body.name), state: 'done', error: null, sent_bytes: found.stored_bytes };
  return [202, found];
}
