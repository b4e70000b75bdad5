import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { Project } from '../api/types';
import { bucketCommand, bucketErrors, bucketSentence, emptyBucket, toBucket } from '../buckets/bucket-model';
import { consumerAddCommand, streamAddCommand } from './code-tabs';
import {
  consumerErrors,
  consumerReadings,
  consumerSentence,
  EMPTY_CONSUMER,
  toConsumer,
} from '../consumers/consumer-model';
import { replicaChoices } from './replicas';
import { EMPTY_TOKEN, tokenErrors, toToken } from './scopes';
import { streamReadings } from '../streams/stream-form';
import { briefConfig, EMPTY_STREAM, streamErrors, streamSentence, toConfig } from '../streams/stream-model';

const project = (min: number, max: number) =>
  ({ min_replicas: min, default_replicas: min, max_replicas: max, environment: 'development' }) as Project;

const STREAM = { ...EMPTY_STREAM, name: 'ORDERS', subjects: ['orders.>'] };
const CONSUMER = { ...EMPTY_CONSUMER, name: 'worker' };
const BUCKET = { ...emptyBucket('kv', project(3, 3)), name: 'flags' };

it('makes the configuration that was meant of amounts with units and decimal commas', () => {
  const stream = { ...STREAM, maxBytes: '1,5', maxAge: '1 week', maxMsgs: '10k', maxMsgSize: '1MB', dupWindow: '2m' };
  expect(streamErrors(stream)).toEqual({});
  expect(toConfig(stream)).toMatchObject({
    max_bytes: 1.5 * 2 ** 30,
    max_age: '168h',
    max_msgs: 10_000,
    max_msg_size: 1e6,
    duplicate_window: '2m',
  });
  expect(toBucket({ ...BUCKET, ttl: '1,5', maxBytes: '10gb' })).toMatchObject({ ttl: '36h', max_bytes: 10e9 });
  const consumer = { ...CONSUMER, ackWait: '30s', backoff: '1d', sample: '50%', startTime: '2026-12-26 05:38:22 UTC' };
  expect(toConsumer({ ...consumer, deliver: 'by_start_time' })).toMatchObject({
    ack_wait: '30s',
    backoff: ['24h'],
    sample_freq: '50%',
    opt_start_time: '2026-12-26T05:38:22Z',
  });
  expect(toToken({ ...EMPTY_TOKEN, life: '1,5' }).expires_in).toBe('36h');
});

it('sends nothing, and promises nothing, while an amount has two meanings', () => {
  expect(streamErrors({ ...STREAM, maxMsgs: '10.000' }).maxMsgs).toContain('10,000 or 10');
  expect(streamSentence({ ...STREAM, maxMsgs: '10.000' })).not.toContain('Keeps');
  expect(consumerErrors({ ...CONSUMER, maxAckPending: '1.000' }).maxAckPending).toContain('1,000 or 1');
});

it('shows a form whatever is typed into its amounts', () => {
  const text = fc.oneof(fc.string(), fc.stringMatching(/^[-\d.,e ]{1,9} ?(GB|g|k|d|ns|y|%)?$/));
  const filled = (fields: string[]) => fc.dictionary(fc.constantFrom(...fields), text);
  const typed = fc.record({
    stream: filled(Object.keys(streamReadings(STREAM))),
    consumer: filled(Object.keys(consumerReadings(CONSUMER))),
    bucket: filled(['history', 'ttl', 'maxValue', 'maxBytes', 'markerTtl']),
    type: fc.constantFrom('pull' as const, 'push' as const),
    deliver: fc.constantFrom('by_start_time' as const, 'by_start_sequence' as const),
    life: text,
  });
  fc.assert(
    fc.property(typed, ({ type, deliver, life, ...fields }) => {
      const stream = { ...STREAM, ...fields.stream };
      const consumer = { ...CONSUMER, type, deliver, ...fields.consumer };
      const bucket = { ...BUCKET, ...fields.bucket };
      streamErrors(stream);
      consumerErrors(consumer);
      bucketErrors(bucket);
      tokenErrors({ ...EMPTY_TOKEN, life }, []);
      const shown = [
        streamSentence(stream),
        streamAddCommand(briefConfig(stream)),
        consumerSentence(consumer),
        consumerAddCommand('ORDERS', toConsumer(consumer)),
        bucketSentence(bucket),
        bucketCommand(bucket, 3),
      ];
      expect(shown.join('\n')).not.toMatch(/NaN|Infinity|undefined|\de\+/);
    }),
  );
});

it('offers the numbers of replicas that can work, and keeps the one that is set', () => {
  expect(replicaChoices(project(3, 3), '3')).toEqual(['1', '3']);
  expect(replicaChoices(project(1, 1), '1')).toEqual(['1']);
  expect(replicaChoices(project(5, 5), '5')).toEqual(['1', '5']);
  expect(replicaChoices(project(1, 3), '2')).toEqual(['1', '2', '3']);
});
