import { it } from 'vitest';
import { freightState } from '../../testing/freight';
import { ACCOUNT_API, renderOrders } from '../../testing/render-app';
import { addSchemas } from '../../testing/responses/schemas';
import {
  closed,
  confirm,
  expectBlocked,
  expectNeeds,
  expectSent,
  fill,
  press,
  see,
  submit,
  tick,
} from '../../testing/steps';

const REGISTRY = `${ACCOUNT_API}/schema-registry`;

function open(path: string) {
  const app = renderOrders(`/schemas${path}`, {}, addSchemas(freightState()));
  for (const method of ['PUT', 'DELETE']) app.api.answer(method, /schema-registry/);
  app.api.answer('DELETE', /versions\/2$/, () => new Response('2'));
  return app;
}

it('leaves the read-only mode before it changes the compatibility of the registry', async () => {
  const app = open('');
  const { api } = app;
  api.answer('GET', /config$/, { compatibilityLevel: 'BACKWARD' });
  api.answer('GET', /mode$/, { mode: 'READONLY' });
  await see('orders-value', 'tbody');
  await press('Registry settings');
  await expectBlocked('Save settings');
  await fill('Compatibility', 'FULL');
  await submit('Read and write');
  await expectNeeds(app, [['Save settings', 'schemas:write']]);
  await submit('Save settings');
  await expectSent(api, `PUT ${REGISTRY}/mode`, { mode: 'READWRITE' });
  await expectSent(api, `PUT ${REGISTRY}/config`, { compatibility: 'FULL' });
});

it('makes a schema read-only after its other changes, and deletes a version softly before it does so for good', async () => {
  const app = open('/orders-value?version=2');
  const { api } = app;
  await expectNeeds(app, [
    ['New version', 'schemas:write'],
    ['More actions: delete', 'schemas:write'],
  ]);
  await press('Schema settings');
  await tick(/^Lenient policy/);
  await submit('Read only');
  await submit('Save settings');
  await expectSent(api, `PUT ${REGISTRY}/config/orders-value`, { compatibilityPolicy: 'LENIENT' });
  await expectSent(api, `PUT ${REGISTRY}/mode/orders-value`, { mode: 'READONLY' });
  await closed();
  await press('More actions: delete');
  await press('Delete version 2');
  await tick(/^Delete permanently/);
  await confirm('orders-value');
  for (const permanent of [false, true])
    await expectSent(api, `DELETE ${REGISTRY}/subjects/orders-value/versions/2?permanent=${permanent}`);
  await closed();
  await press('More actions: delete');
  await press('Delete schema');
  await confirm('orders-value');
  await expectSent(api, `DELETE ${REGISTRY}/subjects/orders-value?permanent=false`);
});
