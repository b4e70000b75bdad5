import { expect, it } from 'vitest';
import { makeStream } from '../../testing/seed';
import type { Stream, StreamCreate } from '../api/types';
import { bucketOf, fullness, keepsBucket, keepsWords, retentionWords, streamTaking } from '../lib/stream-words';
import { EMPTY_SOURCE, type SourceForm, sourceErrors, toOrigins } from '../origins/source-form';
import {
  changes,
  EMPTY_STREAM,
  fromStream,
  oneWay,
  type StreamForm,
  streamErrors,
  streamSentence,
  toConfig,
} from './stream-model';

const form = (change: Partial<StreamForm>): StreamForm => ({ ...EMPTY_STREAM, name: 'A', subjects: ['a'], ...change });
const stream = (change: Partial<Stream>) => makeStream('A', ['a'], change).stream;
const B = { ...EMPTY_SOURCE, name: 'B' };

it.each<[Partial<StreamForm>, Partial<StreamCreate>]>([
  [
    { description: 'x', metadata: 'a=b=c' },
    { description: 'x', metadata: { a: 'b=c' } },
  ],
  [
    { retention: 'interest', storage: 'memory', replicas: '5' },
    { retention: 'interest', storage: 'memory', num_replicas: 5 },
  ],
  [
    { maxMsgs: '2', maxMsgsPerSubject: '3', maxConsumers: '4' },
    { max_msgs: 2, max_msgs_per_subject: 3, max_consumers: 4 },
  ],
  [
    { dupWindow: '5', markerTtl: '6', firstSeq: '2' },
    { duplicate_window: '5m', subject_delete_marker_ttl: '6m', first_seq: '2' },
  ],
  [
    { archiveAfter: '2', localBytes: '3' },
    { archive_after: '48h', local_bytes: 3 * 2 ** 30 },
  ],
  [{ limitInactive: '7', limitAckPending: '8' }, { consumer_limits: { inactive_threshold: '7m', max_ack_pending: 8 } }],
  [{ placementCluster: 'eu', placementTags: ['t'] }, { placement: { cluster: 'eu', tags: ['t'] } }],
  [{ transformSrc: 'a', transformDest: 'b' }, { subject_transform: { src: 'a', dest: 'b' } }],
  [{ republishDest: 'b' }, { republish: { dest: 'b' } }],
  [
    { republishSrc: 'a', republishDest: 'b', republishHeaders: true },
    { republish: { src: 'a', dest: 'b', headers_only: true } },
  ],
  [
    { mirror: B, mirrorDirect: true },
    { mirror: { name: 'B' }, mirror_direct: true, subjects: undefined },
  ],
  [{ mirrorDirect: true }, {}],
  [{ persist: 'async' }, { persist_mode: 'async' }],
  [{ compress: true }, { compression: 's2' }],
  [{ discardPerSubject: true }, { discard_new_per_subject: true }],
  [{ allowMsgTtl: true }, { allow_msg_ttl: true }],
  [{ noAck: true }, { no_ack: true }],
  [{ allowDirect: false }, { allow_direct: false }],
  [{ allowRollup: true }, { allow_rollup_hdrs: true }],
  [{ allowAtomic: true }, { allow_atomic: true }],
  [{ allowBatched: true }, { allow_batched: true }],
  [{ allowCounter: true }, { allow_msg_counter: true }],
  [{ allowSchedules: true }, { allow_msg_schedules: true, allow_rollup_hdrs: true }],
  [{ denyDelete: true }, { deny_delete: true }],
  [{ denyPurge: true }, { deny_purge: true }],
  [{ protect: true }, { deletion_protection: true }],
  [{ sealed: true }, { sealed: true }],
])('sends %j, and reads it back', (typed, fields) => {
  const config = { ...toConfig(form({})), ...fields };
  expect(toConfig(form(typed))).toEqual(config);
  expect(toConfig(fromStream(stream(config as Stream)))).toEqual(config);
});

it('leaves the metadata and the first sequence that the broker set out of the form', () => {
  expect(fromStream(stream({ metadata: { '_nats.ver': '2', a: 'b' }, first_seq: '1' }))).toMatchObject({
    metadata: 'a=b',
    firstSeq: '',
  });
});

it.each<[Partial<StreamForm>, string[]]>([
  [{ subjects: [], sources: [B] }, []],
  [{ subjects: ['a..b'] }, ['subjects']],
  [{ subjects: ['a..b'], mirror: B, sources: [EMPTY_SOURCE] }, []],
  [{ mirror: EMPTY_SOURCE }, ['mirror']],
  [{ sources: [B, EMPTY_SOURCE] }, ['sources']],
  [{ metadata: '=x' }, ['metadata']],
  [{ maxBytes: '0', maxMsgs: '0' }, ['maxBytes', 'maxMsgs']],
  [{ transformSrc: 'a..b' }, ['transformSrc', 'transformDest']],
  [{ republishSrc: 'a' }, ['republishDest']],
  [{ markerTtl: '1' }, ['markerTtl']],
  [{ discardPerSubject: true, discard: 'new' }, ['discardPerSubject']],
  [{ discardPerSubject: true, maxMsgsPerSubject: '1' }, ['discardPerSubject']],
  [{ maxAge: '2 minutes' }, []],
  [{ persist: 'async' }, []],
  [{ persist: 'async', replicas: '3' }, ['persist']],
  [{ mirror: B, firstSeq: '5' }, ['firstSeq']],
  [{ allowCounter: true, mirror: B }, ['allowCounter']],
  [{ allowCounter: true, discard: 'new' }, ['allowCounter']],
  [{ allowCounter: true, allowMsgTtl: true }, ['allowCounter']],
  [{ allowCounter: true, allowSchedules: true }, ['allowCounter']],
  [{ allowSchedules: true, denyPurge: true }, ['allowSchedules']],
  [{ allowSchedules: true, sources: [B] }, ['allowSchedules']],
  [{ archiveAfter: '1 s', localBytes: '1024 B' }, []],
  [{ archiveAfter: '999 ms', localBytes: '1023 B' }, ['archiveAfter', 'localBytes']],
  [{ archiveAfter: '1', allowCounter: true }, ['archiveAfter']],
  [{ localBytes: '1', allowSchedules: true }, ['localBytes']],
  [{ localBytes: '1', storage: 'memory' }, ['localBytes']],
])('finds the faults of %j', (typed, fields) => {
  expect(Object.keys(streamErrors(form(typed)))).toEqual(fields);
});

it.each<[Partial<SourceForm>, string[]]>([
  [{ startSeq: '1', startTime: '2026-11-30T09:00:00Z' }, ['startTime']],
  [{ filter: 'a', transforms: 'b c' }, ['transforms']],
  [{ externalDeliver: 'd' }, ['externalApi']],
  [{ consumerName: 'c' }, ['consumerSubject']],
  [{ consumerSubject: 's' }, ['consumerName']],
  [{ consumerName: 'c', consumerSubject: 's', externalApi: 'a', externalDeliver: 'd' }, []],
])('finds the faults of the origin %j', (typed, fields) => {
  expect(Object.keys(sourceErrors({ ...B, ...typed }))).toEqual(fields);
});

it('starts a mirror at a time, and drops the sources typed before', () => {
  const time = '2026-11-30T09:00:00Z';
  expect(toOrigins({ mirror: { ...B, startTime: time }, sources: [B] })).toEqual({
    mirror: { name: 'B', opt_start_time: time },
  });
});

it('calls only the setting of a seal or a ban irreversible', () => {
  const strict = form({ sealed: true, denyDelete: true, denyPurge: true, protect: true });
  expect(oneWay(changes(form({}), strict)).map(({ field }) => field)).toEqual(['deny_delete', 'deny_purge', 'sealed']);
  expect(oneWay(changes(strict, form({})))).toEqual([]);
});

it.each<[Partial<StreamForm>, string]>([
  [{ retention: 'interest' }, 'every consumer that wants it has acknowledged it. With no consumer, nothing is kept.'],
  [
    { retention: 'workqueue', maxMsgs: '5', discard: 'new' },
    'one worker acknowledges it, at most 5 messages. When full, new messages are refused',
  ],
  [{ storage: 'memory', replicas: '1' }, 'lost when the node restarts'],
  [{ storage: 'memory', replicas: '3' }, 'with a majority of 3 replicas before its publisher hears OK'],
  [{ replicas: '3' }, 'with a majority of 3 replicas before its publisher hears OK'],
  [{ sources: [B] }, 'Copies the messages of B.'],
  [{ archiveAfter: '7', localBytes: '2' }, 'older than 7 days or beyond the newest 2 GiB'],
  [{ noAck: true }, 'Publishers get no answer.'],
])('says what %j means', (typed, words) => {
  expect(streamSentence(form(typed))).toContain(words);
});

it.each<[Partial<Stream>, string, string]>([
  [{}, 'limits', 'Keeps everything'],
  [{ max_age: '168h', max_bytes: 1024 }, 'limits, 7 d', 'Keeps 7 d or 1 KiB, drops the oldest first'],
  [{ max_msgs: 5, discard: 'new' }, 'limits', 'Keeps 5 messages, refuses new ones when full'],
  [{ retention: 'interest' }, 'interest', 'Keeps messages until all consumers ack'],
  [{ retention: 'workqueue' }, 'work queue', 'Keeps messages until one worker acks'],
])('says what a stream with %j keeps', (fields, short, long) => {
  expect([retentionWords(stream(fields)), keepsWords(stream(fields))]).toEqual([short, long]);
});

it.each([
  [-1, -1, null],
  [400, -1, { percent: 25, by: 'bytes' }],
  [400, 20, { percent: 50, by: 'messages' }],
  [200, 40, { percent: 50, by: 'bytes' }],
  [-1, 5, { percent: 100, by: 'messages' }],
])('is as full as the nearer of %d bytes and %d messages says', (max_bytes, max_msgs, level) => {
  expect(fullness(stream({ max_bytes, max_msgs, state: { ...stream({}).state, bytes: 100, messages: '10' } }))).toEqual(
    level,
  );
});

it('tells the streams of buckets by their names and subjects', () => {
  const keeps = (name: string, subject: string) => keepsBucket(stream({ name, subjects: [subject] }));
  expect([keeps('KV_a', '$KV.a.>'), keeps('OBJ_a', '$O.a.M.>'), keeps('KV_a', 'a'), keeps('OBJ_a', 'a')]).toEqual([
    true,
    true,
    false,
    false,
  ]);
  expect(['KV_a', 'OBJ_a'].map(bucketOf)).toEqual(['a', null]);
  expect(streamTaking('a', [stream({ mirror: { name: 'B' } }), stream({ name: 'C', subjects: ['*'] })])?.name).toBe(
    'C',
  );
});
