import { expect, it } from 'vitest';
import { makeKv, makeObjects } from '../../testing/access-state';
import type { KvBucket, Project } from '../api/types';
import { FLAG_A_LINE } from '../lib/shell';
import { EMPTY_SOURCE } from '../origins/source-form';
import {
  bucketCommand,
  bucketErrors,
  type BucketForm,
  bucketSentence,
  emptyBucket,
  fromBucket,
  toBucket,
} from './bucket-model';

const PROJECT = { default_replicas: 1, environment: 'development' } as Project;
const form = (change: Partial<BucketForm>): BucketForm => ({ ...emptyBucket('kv', PROJECT), name: 'b', ...change });
const command = (change: Partial<BucketForm>, least = 1) =>
  bucketCommand(form(change), least).replaceAll(FLAG_A_LINE, ' ');
const ORIGIN = { ...EMPTY_SOURCE, name: 'o' };
const FULL: Partial<BucketForm> = {
  description: 'x',
  metadata: 'a=b',
  history: '5',
  ttl: '2',
  maxValue: '3',
  maxBytes: '1',
  markerTtl: '4',
  storage: 'memory',
  replicas: '3',
  compress: true,
  placementCluster: 'eu',
  placementTags: ['t'],
  protect: true,
  sources: [ORIGIN],
};
const SHARED = {
  name: 'b',
  description: 'x',
  metadata: { a: 'b' },
  ttl: '48h',
  max_bytes: 2 ** 30,
  storage: 'memory',
  num_replicas: 3,
  compression: true,
  placement: { cluster: 'eu', tags: ['t'] },
  deletion_protection: true,
} satisfies Partial<KvBucket>;

it('sends every field of a KV bucket, and reads it back without the metadata of the broker', () => {
  const config = { ...SHARED, history: 5, max_value_size: 3072, limit_marker_ttl: '4m', sources: [{ name: 'o' }] };
  expect(toBucket(form(FULL))).toEqual(config);
  expect(
    toBucket(fromBucket('kv', makeKv('b', { ...config, metadata: { a: 'b', '_nats.ver': '2' } }, {}, 0).bucket)),
  ).toEqual(config);
});

it('sends no field of a KV bucket for an object bucket', () => {
  expect(toBucket(form({ ...FULL, kind: 'object' }))).toEqual(SHARED);
  expect(toBucket(fromBucket('object', makeObjects('b', SHARED, [], 0).bucket))).toEqual(SHARED);
});

it('starts without limits, and protected only in production', () => {
  expect(toBucket(form({}))).toMatchObject({
    max_bytes: -1,
    max_value_size: -1,
    ttl: '0s',
    history: 1,
    deletion_protection: false,
  });
  expect(emptyBucket('kv', { ...PROJECT, default_replicas: 3, environment: 'production' })).toMatchObject({
    replicas: '3',
    protect: true,
  });
});

it.each<[Partial<BucketForm>, string[]]>([
  [{ history: '64', name: 'b'.repeat(251) }, []],
  [{ history: '65', name: 'b'.repeat(252) }, ['history', 'name']],
  [{ history: '0', name: 'a.b' }, ['history', 'name']],
  [{ ttl: '0', metadata: 'x', name: '' }, ['ttl', 'name', 'metadata']],
  [{ mirror: EMPTY_SOURCE }, ['mirror']],
])('finds the faults of form %#', (typed, fields) => {
  expect(Object.keys(bucketErrors(form(typed)))).toEqual(fields);
});

it('gives the CLI the flags that its kind of bucket has', () => {
  const shared = '--cluster=eu --tags=t --metadata=a=b';
  expect(command(FULL)).toBe(
    `nats kv add b --description=x --history=5 --ttl=48h --storage=memory --replicas=3 --max-value-size=3072 --max-bucket-size=1073741824 --compress --marker-ttl=4m --source=o ${shared}`,
  );
  expect(command({ ...FULL, kind: 'object', sources: [] })).toBe(
    `nats object add b --description=x --ttl=48h --storage=memory --replicas=3 --max-bucket-size=1073741824 --compress ${shared}`,
  );
  expect(command({ mirror: ORIGIN }, 3)).toContain('--mirror=o --metadata=penstock.single_replica=true');
  expect(command({ mirror: { ...ORIGIN, filter: 'a' } })).toMatch(/^# The CLI has no flags/);
});

it.each<[Partial<BucketForm>, string]>([
  [{}, 'Keeps the newest value of each key. On one node'],
  [
    FULL,
    'last 5 values of each key for 2 days. Also takes the keys of o. Refuses writes once it holds 1 GiB. On 3 nodes',
  ],
  [{ storage: 'memory' }, 'It is held in memory and lost when its node restarts.'],
  [{ kind: 'object', replicas: '2' }, 'in pieces. On 2 nodes: while one is down, the bucket waits.'],
  [{ mirror: ORIGIN, replicas: '5' }, 'Follows o and takes no writes of its own. On 5 nodes: any 2 may be lost'],
])('says what form %# means', (typed, words) => {
  expect(bucketSentence(form(typed))).toContain(words);
});

it('gives no command that would split a metadata key', () => {
  expect(command({ metadata: 'team:name=x' })).toMatch(/^# The CLI cannot set a metadata key/);
});
