import { expect, it } from 'vitest';
import type { Account } from '../api/types';
import { ackWindow, jetStream, ownStreams } from '../lib/account-words';
import { leftWords, levelOf, room, takenWords } from '../lib/capacity';
import { configValue } from '../lib/config-words';
import { impactRows } from '../lib/impact-words';
import { lagLevel, lagWords } from '../lib/lag';
import { removalFigures, removalOf } from '../lib/removal';
import { type LimitField, type LimitForm, limitOf, LIMITS, limitsPatch, roomUnder, toLimitForm } from './limits-model';

const TIER = {
  memory_bytes: 100,
  storage_bytes: 1000,
  streams: 10,
  consumers: 0,
  max_ack_pending: 50,
  memory_max_stream_bytes: 20,
  storage_max_stream_bytes: 30,
  max_bytes_required: false,
};
const USAGE = {
  streams: 9,
  kv_buckets: 1,
  object_buckets: 2,
  hidden_streams: 4,
  consumers: 3,
  connections: 5,
  archive_bytes: 6,
  storage_bytes: 300,
  memory_bytes: 10,
  unused_reserved_storage_bytes: 200,
  unused_reserved_memory_bytes: 20,
};
const OTHERS = { connections: 8, subscriptions: -1, payload_bytes: 1024, imports: 0, exports: 2, archive_bytes: 70 };
const account = (limits: object) => ({ limits: { ...OTHERS, ...limits }, usage: USAGE }) as Account;
const ACCOUNT = account({ jetstream: TIER });

it('adds the tiers up, unless one has no limit', () => {
  const tiered = account({
    tiers: { R1: TIER, R3: { ...TIER, streams: -1, max_ack_pending: 7, max_bytes_required: true } },
  });
  expect(jetStream(tiered)).toMatchObject({
    memory_bytes: 200,
    storage_bytes: 2000,
    streams: -1,
    max_bytes_required: true,
  });
  expect(jetStream(account({})).storage_bytes).toBe(-1);
  expect([1, 3, 5].map((replicas) => ackWindow(20, tiered, replicas))).toEqual([20, 7, 20]);
});

it('counts neither buckets nor hidden streams as streams', () => {
  expect(ownStreams(USAGE)).toBe(2);
});

it.each<[LimitField, number | null | undefined]>([
  ['js.storage_bytes', 500],
  ['js.memory_bytes', 70],
  ['connections', 3],
  ['archive_bytes', 64],
  ['js.streams', 1],
  ['js.consumers', null],
  ['imports', undefined],
])('knows what is left of %s', (field, left) => {
  expect(roomUnder(ACCOUNT, field)?.left).toBe(left);
});

it('patches only the limits that were changed, an empty one as no limit', () => {
  const forms = Object.fromEntries(
    LIMITS.map(({ field, size }) => [field, toLimitForm(limitOf(ACCOUNT, field), size)]),
  ) as Record<LimitField, LimitForm>;
  expect(limitsPatch(ACCOUNT, forms)).toEqual({});
  const typed = Object.fromEntries(
    LIMITS.map(({ field }) => [field, { text: field === 'imports' ? '' : '3', unit: 'KiB' }]),
  );
  expect(limitsPatch(ACCOUNT, typed as typeof forms).limits).toEqual({
    connections: 3,
    subscriptions: 3,
    imports: -1,
    exports: 3,
    payload_bytes: 3072,
    archive_bytes: 3072,
    jetstream: {
      streams: 3,
      consumers: 3,
      max_ack_pending: 3,
      storage_bytes: 3072,
      memory_bytes: 3072,
      storage_max_stream_bytes: 3072,
      memory_max_stream_bytes: 3072,
    },
  });
});

it('counts reserved room as taken', () => {
  const taken = room(300, 1000, 200);
  expect([levelOf(taken), takenWords(taken), leftWords(taken)]).toEqual([
    { percent: 50, reserved: 20 },
    '300 B used, 200 B reserved',
    '500 B of 1000 B left',
  ]);
  expect([room(5, 3).left, room(0, 0).left, leftWords(room(5, -1))]).toEqual([0, 0, 'no limit']);
});

it.each<[string, unknown, string]>([
  ['max_bytes', -1, 'no limit'],
  ['max_bytes', 2048, '2 KiB'],
  ['max_msgs', -1, 'no limit'],
  ['max_msgs', 2048, '2,048'],
  ['max_age', '0s', 'no limit'],
  ['max_age', '168h', '7 d'],
  ['sealed', false, 'no'],
  ['description', '', 'not set'],
  ['subjects', [], 'none'],
  ['metadata', {}, 'none'],
  ['placement', { cluster: 'eu', tags: ['a'] }, 'cluster: eu, tags: ["a"]'],
])('shows %s of %j as %s', (field, value, words) => {
  expect(configValue(field, value)).toBe(words);
});

it('says what a dry run touches, and marks an estimate', () => {
  expect(impactRows({ streams: 0, messages: '2048', bytes: 2048 })).toEqual([
    { what: 'Messages', figure: '2,048' },
    { what: 'Size', figure: '2 KiB' },
  ]);
  const removes = { messages: '5', bytes: 2048, exact: false };
  expect([removalFigures(removes).figure, removalFigures({ ...removes, exact: true }).figure]).toEqual([
    'about 5',
    '5',
  ]);
  expect(removalOf({ impact: { removes: { ...removes, messages: '0' } } })).toBeNull();
});

it('gives a lag in time, or else in messages', () => {
  const rows = [
    {},
    { lag_messages: '0', lag_seconds: 5 },
    { lag_messages: '7' },
    { lag_messages: '7', lag_seconds: 0.5 },
    { lag_messages: '7', lag_seconds: 120 },
  ];
  expect(rows.map(lagWords)).toEqual(['–', 'no backlog', '7 behind', 'under 1 s behind', '2 min behind']);
  expect([null, 3600, 7200].map((lag_seconds) => lagLevel({ lag_seconds }))).toEqual([0, 100, 100]);
});
