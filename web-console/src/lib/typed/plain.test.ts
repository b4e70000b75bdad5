import { expect, test } from 'vitest';
import { isPlain } from './plain';
import { sizeWords } from './size';

test.each(['40 GB', ' 1.5GiB ', '10 MB/s', '36 hours', '1h 30min', '1s, 5s'])('%s needs no explanation', (text) => {
  expect(isPlain(text, false)).toBe(true);
});

test.each(['5m', '10 Gb', '10G', '1,5 GB', '10k', '1.000.000'])('%s is explained', (text) => {
  expect(isPlain(text, true)).toBe(false);
});

test('a bare number is explained only if its unit is not shown', () => {
  expect([isPlain('40', true), isPlain('40', false)]).toEqual([true, false]);
});

test.each([
  [40e9, '40 GB'],
  [1.5e9, '1.5 GB'],
  [1.5 * 2 ** 30, '1.5 GiB'],
  [1_234_567, '1,234,567 bytes'],
])('%d bytes are repeated exactly, as %s', (size, words) => {
  expect(sizeWords(size)).toBe(words);
});
