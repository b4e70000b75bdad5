import { expect, it } from 'vitest';
import { CONNECTOR } from '../../testing/responses/connectors';
import type { Connector } from './api';
import { type ConnectorForm, EMPTY_CONNECTOR, formOf, toConnector, toPatch } from './connector-form';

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
