import { expect, it } from 'vitest';
import { followsDefaults, subjectRights } from '../lib/permissions';
import { passesForService, type Preset, presetProblem, presetWords, tidyPreset } from './presets';

const TYPED = { subjects: ['a'], stream: 'S', consumer: 'c', bucket: 'b' };

it.each<[Preset, string]>([
  [{ kind: 'publish', subjects: ['a'] }, 'publish a'],
  [{ kind: 'subscribe', subjects: ['a'] }, 'subscribe to a'],
  [{ kind: 'respond', subjects: ['a'] }, 'answer a'],
  [{ kind: 'consume', stream: 'S', consumer: 'c' }, 'consume S as c'],
  [{ kind: 'read_kv', bucket: 'b' }, 'read KV bucket b'],
  [{ kind: 'write_kv', bucket: 'b' }, 'use KV bucket b'],
  [{ kind: 'read_objects', bucket: 'b' }, 'read object bucket b'],
  [{ kind: 'write_objects', bucket: 'b' }, 'use object bucket b'],
])('keeps only the fields of %j', (preset, words) => {
  expect(tidyPreset({ ...TYPED, kind: preset.kind })).toEqual(preset);
  expect(presetWords(preset)).toBe(words);
});

it.each<[Preset, boolean]>([
  [{ kind: 'publish' }, false],
  [{ kind: 'publish', subjects: ['a.{{name()}}.{{account-tag(x)}}'] }, true],
  [{ kind: 'publish', subjects: ['a', 'a.{{nam()}}'] }, false],
  [{ kind: 'subscribe', subjects: ['a.> workers'] }, true],
  [{ kind: 'subscribe', subjects: ['a..b workers'] }, false],
  [{ kind: 'consume', stream: 'S' }, true],
  [{ kind: 'consume' }, false],
  [{ kind: 'consume', stream: 'S', consumer: '*' }, false],
  [{ kind: 'read_kv', bucket: 'b_{{tag(id)}}' }, true],
  [{ kind: 'read_kv', bucket: '*' }, false],
  [{ kind: 'inbox' }, true],
  [{ kind: 'inbox', subjects: ['_INBOX_{{subject()}}.>'] }, true],
  [{ kind: 'inbox', subjects: ['_INBOX_{{name()}}.>'] }, false],
  [{ kind: 'inbox', subjects: ['_INBOX.>'] }, false],
])('%j can be sent: %s', (preset, valid) => {
  expect(presetProblem(preset) === null).toBe(valid);
});

it.each<[Preset, boolean]>([
  [{ kind: 'publish', subjects: ['chat.{{account-name()}}'] }, true],
  [{ kind: 'publish', subjects: ['chat.{{name()}}'] }, false],
  [{ kind: 'subscribe', subjects: ['news'] }, false],
  [{ kind: 'read_kv', bucket: 'b_{{tag(id)}}' }, false],
  [{ kind: 'inbox', subjects: ['_INBOX_{{subject()}}.>'] }, true],
])('with an inbox, a stream and %j, a group passes for a service: %s', (preset, service) => {
  expect(passesForService({ presets: [{ kind: 'inbox' }, { kind: 'consume', stream: 'S' }, preset] })).toBe(service);
});

it('applies the default permissions only to a template that says nothing', () => {
  const said: Parameters<typeof followsDefaults>[0][] = [
    { presets: [{ kind: 'inbox' }] },
    { responses: { max: 1, ttl: '1m' } },
    ...['publish', 'subscribe'].flatMap((side) => ['allow', 'deny'].map((list) => ({ [side]: { [list]: ['a'] } }))),
  ];
  expect(said.filter(followsDefaults)).toEqual([]);
  const defaults = { publish: { allow: ['p'] }, subscribe: { deny: ['s'] } };
  expect(subjectRights({ presets: [], publish: { allow: [] } }, defaults, 'subscribe')).toEqual({
    allow: [],
    deny: ['s'],
  });
  expect(subjectRights({ publish: { deny: ['x'] } }, defaults, 'publish')).toEqual({ allow: [], deny: ['x'] });
});
