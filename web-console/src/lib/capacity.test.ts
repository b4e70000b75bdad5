import { expect, test } from 'vitest';
import { room, takenWords } from './capacity';

test('shows what is taken in the units of the limit', () => {
  expect(takenWords(room(654, 10 * 2 ** 30, 9e9))).toBe('654 B used, 8.38 GiB reserved');
  expect(takenWords(room(654, 10e9, 9e9))).toBe('654 B used, 9 GB reserved');
});
