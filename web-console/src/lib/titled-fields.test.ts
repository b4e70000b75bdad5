import { expect, it } from 'vitest';
import type { ApiField } from '../api/field';
import { fromTitled, titledReadings, toTitled } from './titled-fields';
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

it('reads units, and names the control whose text is unreadable', () => {
  const form = { api_on: 'false', api_room: '2 KiB', api_wait: 'soon' };
  expect(toTitled(FIELDS, form)).toEqual({ room: 2048 });
  expect(Object.keys(problemsOf(titledReadings(FIELDS, form)))).toEqual(['api_wait']);
});
