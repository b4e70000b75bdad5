import { expect, it } from 'vitest';
import { makeConsumer } from '../../testing/seed';
import type { Consumer, ConsumerCreate } from '../api/types';
import {
  type ConsumerForm,
  consumerErrors,
  consumerSentence,
  EMPTY_CONSUMER,
  fromConsumer,
  toConsumer,
} from './consumer-model';
import { stallOf } from './consumer-stall';

const form = (change: Partial<ConsumerForm>): ConsumerForm => ({
  ...EMPTY_CONSUMER,
  stream: 'A',
  name: 'w',
  ...change,
});
const PLAIN = {
  name: 'w',
  deliver_policy: 'all',
  ack_policy: 'explicit',
  ack_wait: '30s',
  max_deliver: -1,
  max_ack_pending: 1000,
  replay_policy: 'instant',
};
const PUSH = { type: 'push', deliverSubject: 'to' } as const;

it.each<[Partial<ConsumerForm>, Partial<ConsumerCreate>]>([
  [
    { description: 'x', metadata: 'a=b', filters: ['a'] },
    { description: 'x', metadata: { a: 'b' }, filter_subject: 'a' },
  ],
  [
    { filters: ['a', 'b'], replay: 'original' },
    { filter_subjects: ['a', 'b'], replay_policy: 'original' },
  ],
  [
    { deliver: 'by_start_sequence', startSeq: '9' },
    { deliver_policy: 'by_start_sequence', opt_start_seq: '9' },
  ],
  [
    {
      startSeq: '9',
      startTime: '2026-11-30T09:00:00Z',
      heartbeat: '5',
      rateLimit: '8',
      priorityTimeout: '5',
      groups: ['g'],
    },
    {},
  ],
  [
    { ackWait: '5', maxDeliver: '3', maxAckPending: '' },
    { ack_wait: '5s', max_deliver: 3, max_ack_pending: -1 },
  ],
  [
    { ack: 'none', deadLetters: true, backoff: '1s', nakDelay: '1s' },
    { ack_policy: 'none', ack_wait: undefined, max_deliver: undefined, max_ack_pending: undefined },
  ],
  [
    { ack: 'all', deadLetters: true, nakDelay: '1s', hold: '1', keyToken: '1' },
    { ack_policy: 'all', dead_letter_subject: 'dead.A.w', nak_delay: ['1s'] },
  ],
  [{ deadLetters: true, deadRegion: 'west' }, { dead_letter_subject: 'dead-west.A.w' }],
  [
    { deadLetters: true, deadSubject: 'mine', keyToken: '2', keyLimit: '3', rate: ' 600 / min ', hold: '3' },
    { dead_letter_subject: 'mine', key_token: 2, key_limit: 3, rate: '600 / min', hold: '3m' },
  ],
  [
    { sample: '50', headersOnly: true, inactive: '5' },
    { sample_freq: '50%', headers_only: true, inactive_threshold: '5m' },
  ],
  [
    { replicas: '3', memory: true },
    { num_replicas: 3, mem_storage: true },
  ],
  [
    { maxWaiting: '2', maxBatch: '3', maxBytes: '4', maxExpires: '5' },
    { max_waiting: 2, max_batch: 3, max_bytes: 4, max_expires: '5s' },
  ],
  [
    { priority: 'pinned_client', groups: ['g'], priorityTimeout: '5' },
    { priority_policy: 'pinned_client', priority_groups: ['g'], priority_timeout: '5s' },
  ],
  [
    { ...PUSH, deliverGroup: 'q', rateLimit: '8', maxBatch: '3' },
    { deliver_subject: 'to', deliver_group: 'q', rate_limit_bps: 8 },
  ],
  [
    { ...PUSH, flowControl: true, heartbeat: '5' },
    { deliver_subject: 'to', flow_control: true, idle_heartbeat: '5s' },
  ],
])('sends %j, and reads it back', (typed, fields) => {
  const config = { ...PLAIN, ...fields };
  expect(toConsumer(form(typed))).toEqual(config);
  const stored = makeConsumer('A', 'w', {
    ...(config as Consumer),
    type: form(typed).type,
    max_waiting: fields.max_waiting,
  });
  expect(toConsumer(fromConsumer(stored))).toEqual(config);
});

it.each<[Partial<ConsumerForm>, string[]]>([
  [{ name: 'a.b', metadata: 'x', filters: ['a..b'] }, ['name', 'metadata', 'filters']],
  [{ deliver: 'by_start_sequence' }, ['startSeq']],
  [{ deliver: 'by_start_time' }, ['startTime']],
  [{ ackWait: '' }, ['ackWait']],
  [{ ackWait: '0' }, ['ackWait']],
  [{ ackWait: '', ack: 'none' }, []],
  [{ backoff: '1s 2s', maxDeliver: '2', keyToken: '255' }, []],
  [{ keyToken: '256' }, ['keyToken']],
  [{ keyToken: '0' }, ['keyToken']],
  [{ keyToken: '2', keyLimit: '1,000' }, []],
  [{ keyToken: '2', keyLimit: '1001' }, ['keyLimit']],
  [{ keyLimit: '1001' }, []],
  [{ deadLetters: true, deadSubject: 'dead.*' }, ['deadSubject']],
  [{ deadLetters: true, memory: true }, ['deadSubject']],
  [{ priority: 'overflow' }, ['groups']],
  [{ priority: 'overflow', groups: ['g'.repeat(16)] }, []],
  [{ priority: 'overflow', groups: ['g'.repeat(17)] }, ['groups']],
  [{ type: 'push' }, ['deliverSubject']],
  [{ ...PUSH, flowControl: true }, ['heartbeat']],
])('finds the faults of %j', (typed, fields) => {
  expect(Object.keys(consumerErrors(form(typed)))).toEqual(fields);
});

it.each<[Partial<ConsumerForm>, string]>([
  [{ ack: 'none' }, 'a client that fails loses it'],
  [
    { deliver: 'by_start_sequence', startSeq: '9', filters: ['a'], ...PUSH },
    'Starts at sequence 9, only a and is sent to to.',
  ],
  [{ deadLetters: true }, 'comes again. One that is terminated is kept as a dead letter.'],
  [{ deadLetters: true, maxDeliver: '3' }, '3 times at most. Then, or when it is terminated'],
  [{ hold: '2', nakDelay: '5s' }, 'has held it for 2 minutes. After a nak it waits 5 seconds. At most 1,000'],
])('says what %j means', (typed, words) => {
  expect(consumerSentence(form(typed))).toContain(words);
});

const stall = (reason: string, fields: Partial<Consumer> = {}) =>
  stallOf(makeConsumer('A', 'w', { health: { state: 'watch', reason, message: '' } as Consumer['health'], ...fields }));

it.each<[string, Partial<Consumer>, string]>([
  ['nobody_pulling', {}, 'no worker asks'],
  ['nobody_pulling', { type: 'push', deliver_subject: 'to' }, 'nobody subscribes to to'],
  ['filter_matches_nothing', {}, 'filter matches nothing'],
  ['archive_unavailable', {}, 'in the archive'],
  ['keys_blocked', {}, 'of their key'],
  ['rate_limited', {}, 'its delivery rate'],
  ['behind', { lag_seconds: 120 }, 'is 2 min old'],
])('explains the stall %s with %j', (reason, fields, words) => {
  expect(stall(reason, fields)?.title).toContain(words);
});

it('does not call redeliveries a stall', () => {
  expect(stall('redelivering')).toBeNull();
});
