import { expect, test } from 'vitest';
import { refusedSubject, roundTrip } from './words';

test('a permissions violation gives the question that explains it', () => {
  expect(refusedSubject('Permissions Violation for Publish to "a.\\"b"')).toEqual({
    action: 'publish',
    subject: 'a."b',
  });
  expect(refusedSubject('Permissions Violation for Subscription to "jobs.*" using queue "eu"')).toEqual({
    action: 'subscribe',
    subject: 'jobs.*',
    queue: 'eu',
  });
  expect(refusedSubject('Permissions Violation for Publish with Reply of "_R_.x"')).toBeNull();
});

test('round trips keep a decimal only while they are short', () => {
  expect(['420µs', '2.34ms', '1.5s', null].map(roundTrip)).toEqual(['0.4 ms', '2.3 ms', '1500 ms', '–']);
});
