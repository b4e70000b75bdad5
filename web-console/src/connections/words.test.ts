import { expect, test } from 'vitest';
import { roundTrip } from './words';

test('round trips keep a decimal only while they are short', () => {
  expect(['420µs', '2.34ms', '1.5s', null].map(roundTrip)).toEqual(['0.4 ms', '2.3 ms', '1500 ms', '–']);
});
