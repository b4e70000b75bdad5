import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { layOutJson, withLetters } from './json-layout';
import { lineEnd } from '../buckets/kv';

it('keeps digits, escapes, repeated keys and the order of keys', () => {
  const text = '{"order_id":1541815603606036481,"total":4410.00,"2":-0,"1":1E+400,"a":"\\u00e9\\/ \\\\","a":[ ]}';
  expect(layOutJson(text)?.split('\n')).toEqual([
    '{',
    '  "order_id": 1541815603606036481,',
    '  "total": 4410.00,',
    '  "2": -0,',
    '  "1": 1E+400,',
    '  "a": "\\u00e9\\/ \\\\",',
    '  "a": []',
    '}',
  ]);
});

it('shows escaped letters, and keeps escapes that would mislead', () => {
  expect(withLetters('"M\\u00fcller \\uD83D\\ude00"')).toBe('"Müller 😀"');
  const kept = '"\\\\u00fc \\u0022 \\u005c \\u000a \\u202e \\u00a0 \\ud83d"';
  expect(withLetters(kept)).toBe(kept);
});

it('indents any value as JSON.stringify does, from any indentation', () => {
  fc.assert(
    fc.property(fc.jsonValue({ maxDepth: 5 }), fc.constantFrom('', '\t', '\r\n '), (value, indent) => {
      expect(layOutJson(JSON.stringify(value, null, indent))).toBe(JSON.stringify(value, null, 2));
    }),
  );
});

it('leaves alone what is not JSON, and what is nested too deeply to indent', () => {
  for (const text of ['', '{"a":', 'first water', '\ufeff{}', '['.repeat(500) + ']'.repeat(500)]) {
    expect(layOutJson(text)).toBeNull();
  }
});

it('tells which line ends an editor has to put back', () => {
  expect(['a\nb', 'a\r\nb\r\n', 'a\r\nb\n', 'a\rb'].map(lineEnd)).toEqual(['\n', '\r\n', 'mixed', 'mixed']);
});
