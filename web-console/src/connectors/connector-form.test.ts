import { expect, it } from 'vitest';
import { CONNECTOR } from '../../testing/responses/connectors';
import type { Connector } from './api';
import { type ConnectorForm, EMPTY_CONNECTOR, formErrors, formOf, toConnector, toPatch } from './connector-form';

it.each<[Partial<ConnectorForm>, object]>([
  [{}, {}],
  [{ password: ' spaces stay ' }, { secrets: { password: ' spaces stay ' } }],
  [{ hosts: ' a:1, b:2\n' }, { kafka: { bootstrap_servers: ['a:1, b:2'] } }],
  [{ username: '' }, { kafka: { username: null, sasl_mechanism: null }, secrets: { password: null } }],
  [{ tls: 'off' }, { tls: { enabled: false } }],
  [{ subject_prefix: 'shop.>' }, { subject_prefix: 'shop' }],
])('patches only what %j changes', (change, patch) => {
  expect(toPatch(CONNECTOR, { ...formOf(CONNECTOR), ...change })).toEqual(patch);
});

it('sends nothing from fields that the chosen type hides', () => {
  const typed = { password: 'hidden', hosts: 'hidden', subject_prefix: 'hidden', dead_letter_subject: 'hidden' };
  const request = toConnector({ ...EMPTY_CONNECTOR, ...typed, tls: 'off', type: 'webhook_out' });
  expect(JSON.stringify(request)).not.toMatch(/hidden|enabled/);
});

it('reads the largest request as a size, and removes the second signing secret when asked', () => {
  const out = { ...CONNECTOR, type: 'kafka_out' as const };
  expect(toPatch(out, { ...formOf(out), max_request_bytes: ' 1 mb' })).toEqual({
    kafka: { max_request_bytes: 1_000_000 },
  });
  const hook: Connector = { ...CONNECTOR, type: 'webhook_out', secrets_set: ['second_signing_secret'] };
  expect(toPatch(hook, { ...formOf(hook), content_type: 'text/plain', remove_second_signing_secret: true })).toEqual({
    webhook: { content_type: 'text/plain' },
    secrets: { second_signing_secret: null },
  });
});

it('sends a webhook’s retry settings only while it retries each message', () => {
  const calls = { max_attempts: 3, retry_delays: ['5s', '2m'], timeout: '30s' };
  const hook: Connector = {
    ...CONNECTOR,
    type: 'webhook_out',
    on_error: 'dead_letter',
    secrets_set: [],
    webhook: { origin: 'https://example.com', concurrency: 4, content_type: null, ...calls },
  };
  expect(toConnector(formOf(hook)).webhook).toEqual({ concurrency: 4, ...calls });
  expect(toPatch(hook, { ...formOf(hook), retry_delays: '2 s, 1 min', timeout: '45' })).toEqual({
    webhook: { retry_delays: ['2s', '1m'], timeout: '45s' },
  });
  expect(toPatch(hook, { ...formOf(hook), concurrency: '1' })).toEqual({
    webhook: { concurrency: 1, max_attempts: null, retry_delays: null },
  });
  expect(formErrors({ ...formOf(hook), retry_delays: 'soon' }, true).retry_delays).toMatch('not a duration');
});

const FILLED: ConnectorForm = {
  ...EMPTY_CONNECTOR,
  name: 'c',
  stream: 'S',
  start: 'new',
  subject_prefix: 'p',
  hosts: 'h',
  username: 'u',
  topic: 't',
  vhost: 'v',
  queue: 'q',
  deduplicate: true,
  exchange: 'e',
  routing_key: 'r',
  key: 'k',
  guarantee: 'at_least_once',
  url: 'https://example.com',
  concurrency: '4',
  filter_subjects: ['f'],
};
const RABBIT = { hosts: ['h'], username: 'u', vhost: 'v' };
const KAFKA = { bootstrap_servers: ['h'], username: 'u', sasl_mechanism: 'PLAIN', topic: 't' };

it.each<[ConnectorForm['type'], object]>([
  ['rabbitmq_in', { start: 'all', subject_prefix: 'p', rabbitmq: { ...RABBIT, queue: 'q', deduplicate: true } }],
  ['rabbitmq_out', { filter_subjects: ['f'], rabbitmq: { ...RABBIT, exchange: 'e', routing_key: 'r' } }],
  ['kafka_in', { subject_prefix: 'p', kafka: KAFKA }],
  ['kafka_out', { filter_subjects: ['f'], kafka: { ...KAFKA, key: 'k', guarantee: 'at_least_once' } }],
  ['webhook_out', { filter_subjects: ['f'], webhook: { url: 'https://example.com', concurrency: 4 } }],
])('sends the fields of %s', (type, fields) => {
  const shared = {
    name: 'c',
    type,
    stream: 'S',
    start: 'new',
    on_error: 'dead_letter',
    dead_letter_subject: 'd',
    tls: {},
    secrets: {},
  };
  expect(toConnector({ ...FILLED, type, on_error: 'dead_letter', dead_letter_subject: 'd' })).toEqual({
    ...shared,
    ...fields,
  });
});

it.each<[Partial<ConnectorForm>, boolean, string]>([
  [{ type: 'kafka_in' }, false, 'name hosts topic subject_prefix new_stream'],
  [{ type: 'kafka_out', max_request_bytes: 'x' }, false, 'name hosts topic max_request_bytes stream'],
  [{ type: 'rabbitmq_in', stream: 'S' }, false, 'name hosts queue subject_prefix'],
  [{ type: 'webhook_out', on_error: 'dead_letter' }, false, 'name url dead_letter_subject stream'],
  [{ type: 'webhook_out', filter_subjects: ['a..b'] }, true, 'name stream filter_subjects'],
])('names what %j lacks (editing: %s)', (typed, editing, fields) => {
  const errors = Object.entries(formErrors({ ...EMPTY_CONNECTOR, ...typed }, editing));
  expect(errors.flatMap(([field, reason]) => (reason ? [field] : [])).join(' ')).toBe(fields);
});
