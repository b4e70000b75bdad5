import { expect, test } from 'vitest';
import type { AccessCheck, ConnectionEvent } from './api';
import { decision, reasonText, refusedSubject, roundTrip } from './words';

test('round trips keep a decimal only while they are short', () => {
  expect(['420µs', '2.34ms', '1.5s', null].map(roundTrip)).toEqual(['0.4 ms', '2.3 ms', '1500 ms', '–']);
});

test.each<[AccessCheck['reason'], string, string]>([
  [
    'allow_rule',
    'default_permissions',
    'allow rule a.ann of the account’s default permissions. It is filled in from a.{{name()}}.',
  ],
  ['allow_rule', 'service', 'allow rule a.ann of the service'],
  ['deny_rule', 'signing_key_group', 'deny rule a.ann of the group apps. A deny rule wins'],
  ['other_queue', 'preset', 'of a preset of the group apps admits only that queue group'],
  ['other_inboxes', '', 'other clients’ replies'],
  ['no_allow_list', '', 'no deny rule covers it'],
  ['not_in_allow_list', '', 'no entry covers this one'],
  ['reserved', '', 'keeps this name for itself'],
  ['restricted', '', 'restricted: why.'],
  ['login_refused', '', 'cannot log in: why.'],
])('explains the decision %s from %s', (reason, source, words) => {
  const rule = source ? { subject: 'a.ann', template: 'a.{{name()}}', source } : null;
  expect(decision({ reason, rule, detail: 'why', signing_key_group_name: 'apps' } as AccessCheck)).toContain(words);
});

test('asks the permission check about a refused subscription, but not about a delivery', () => {
  const operation = { action: 'subscribe', subject: 'a', queue: 'q', cause: 'denied' };
  const event = (fields: object) =>
    ({ type: 'permission', reason: 'No.', topic: null, operation, ...fields }) as ConnectionEvent;
  expect(refusedSubject(event({}))).toEqual({ action: 'subscribe', subject: 'a', queue: 'q' });
  expect(refusedSubject(event({ operation: { ...operation, action: 'deliver' } }))).toBeNull();
  expect(refusedSubject(event({ type: 'limit' }))).toBeNull();
  expect([event({}), event({ topic: 'a' })].map(reasonText)).toEqual([
    'No.',
    'Subscription refused in the group q: denied.',
  ]);
});
