import { expect, it } from 'vitest';
import { DOCUMENT } from '../../testing/contract';
import type { Project } from '../api/types';
import { bucketErrors, emptyBucket } from '../buckets/bucket-model';
import { userNameProblem } from '../lib/names';
import { slugProblem as accessNameProblem } from '../lib/roles';
import { slugProblem } from '../lib/slug';
import { nameProblem } from '../lib/subject';

interface Schema {
  $ref?: string;
  pattern?: string;
  properties?: { name?: Schema };
}

const { schemas } = (DOCUMENT as { components: { schemas: Record<string, Schema> } }).components;
const NAMES = [
  ...['', 'a', '7', 'A', 'My Kafka', 'Köln', 'a-b', '-a', 'a-', 'a_b', 'a.b', 'a@b', 'a/b', 'a*', 'a>', 'a:b'],
  ...[63, 64, 251, 252, 255, 256].map((length) => 'a'.repeat(length)),
];
const bucketProblem = (name: string) =>
  bucketErrors({ ...emptyBucket('kv', { default_replicas: 1 } as Project), name }).name;

// The provider's rules are compared with the same document. Forms leave names of free text to the API.
it.each([
  ['Project Account SigningKeyGroup', slugProblem],
  ['Export Import ServiceAccount ApiToken', accessNameProblem],
  ['User Credential MqttDevice', userNameProblem],
  ['Stream Consumer', nameProblem],
  ['KvBucket ObjectBucket', bucketProblem],
])('accepts the same names as the API for %s', (kinds, problem) => {
  for (const kind of kinds.split(' ')) {
    const field = schemas[`${kind}Create`]?.properties?.name;
    const pattern = new RegExp((field?.$ref ? schemas[field.$ref.replace(/.*\//, '')] : field)?.pattern ?? '');
    expect(
      NAMES.filter((name) => !problem(name)),
      kind,
    ).toEqual(NAMES.filter((name) => pattern.test(name)));
  }
});
