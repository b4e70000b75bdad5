import { expect, it } from 'vitest';
import type { ApiField } from '../api/field';
import { changesOf, toPatch } from './changes';
import { fromTitled, hasControls, titledReadings, toTitled } from './titled-fields';
import { problemsOf } from './typed/reading';

const FIELDS: ApiField[] = [
  { name: 'on', type: 'flag' },
  { name: 'room', type: 'size', default: -1 },
  { name: 'wait', type: 'duration' },
  { name: 'start', type: 'sequence' },
];

it('gives stored values back unchanged, and leaves defaults out', () => {
  const config = { on: true, room: 1025, wait: '45s', start: '18446744073709551615' };
  expect(toTitled(FIELDS, fromTitled(FIELDS, config))).toEqual(config);
  expect(toTitled(FIELDS, fromTitled(FIELDS, { on: false, room: -1, wait: '0s' }))).toEqual({});
});

const ARCHIVE: ApiField = {
  name: 'archive',
  type: 'object',
  title: 'Archive',
  members: [{ name: 'to', type: 'text', required: true }, ...FIELDS],
};
const NESTED: ApiField[] = [{ name: 'tags', type: 'list' }, ARCHIVE];

it('gives lists and objects back unchanged, and leaves empty ones out', () => {
  const config = { tags: ['a, b', 'c'], archive: { to: 'cold', on: true, wait: '45s' } };
  expect(toTitled(NESTED, fromTitled(NESTED, config))).toEqual(config);
  expect(toTitled(NESTED, fromTitled(NESTED, { tags: [], archive: null }))).toEqual({});
  expect(toTitled(NESTED, { api_tags: ' a \r\n\nb\n', 'api_archive/on': 'false' })).toEqual({ tags: ['a', 'b'] });
});

it('removes a cleared list or member in the patch', () => {
  const before = { tags: ['a'], archive: { to: 'cold', wait: '45s' } };
  const after = toTitled(NESTED, { ...fromTitled(NESTED, before), api_tags: '', 'api_archive/wait': '' });
  expect(toPatch(changesOf(before, after))).toEqual({ tags: null, archive: { to: 'cold', wait: null } });
});

it('asks for a required member only when its object is in use', () => {
  expect(problemsOf(titledReadings(NESTED, {}))).toEqual({});
  expect(problemsOf(titledReadings(NESTED, { 'api_archive/on': 'true' }))).toEqual({
    'api_archive/to': 'Archive needs this too.',
  });
});

it('has no controls for deeper nesting', () => {
  expect(NESTED.every(hasControls)).toBe(true);
  expect(hasControls({ ...ARCHIVE, type: 'objects' })).toBe(false);
  expect(hasControls({ ...ARCHIVE, members: [ARCHIVE] })).toBe(false);
});

it('reads units, and names the control whose text is unreadable', () => {
  const form = { api_on: 'false', api_room: '2 KiB', api_wait: 'soon' };
  expect(toTitled(FIELDS, form)).toEqual({ room: 2048 });
  expect(Object.keys(problemsOf(titledReadings(FIELDS, form)))).toEqual(['api_wait']);
});
