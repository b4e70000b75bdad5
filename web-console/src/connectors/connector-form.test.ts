import { expect, it } from 'vitest';
import { CONNECTOR } from '../../testing/responses/connectors';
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
