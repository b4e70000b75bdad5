import { it } from 'vitest';
import { ACCOUNT_API, renderOrders } from '../../testing/render-app';
import { usedMqtt } from '../../testing/responses/mqtt';
import { emptyState } from '../../testing/seed';
import { confirm, expectNeeds, expectSent, press, see, submit } from '../../testing/steps';

const open = (search: string) => renderOrders(`/mqtt${search}`, {}, { ...emptyState(), mqtt: usedMqtt() });

it('deletes a device, and gives one a short password that ends the old one at once', async () => {
  const app = open('');
  const { api } = app;
  const [device] = app.state.mqtt.devices;
  api.answer('DELETE', /mqtt-devices/);
  api.answer('POST', /rotate$/, { jwt: 'the-long-one', short_password: 'the-short-one' });
  await expectNeeds(app, [
    ['Add device', 'credentials:write'],
    ['More actions: press-7', 'credentials:write'],
  ]);
  await press('More actions: press-7');
  await press('Delete device');
  await confirm('press-7');
  await expectSent(api, `DELETE /v1/mqtt-devices/${device?.id}`, undefined, device?.etag);
  await see('Device press-7 deleted.');
  await press('More actions: press-7');
  await press('New password');
  await submit('It may have leaked');
  await submit('Issue password');
  await expectSent(api, `POST /v1/users/${device?.id}/actions/rotate`, { overlap: '0s' });
  await submit('Show');
  await see('the-short-one');
});

it('removes the retained message of a topic', async () => {
  const app = open('?tab=retained');
  const topic = app.state.mqtt.retained[0]?.topic ?? '';
  app.api.answer('DELETE', /retained$/);
  await expectNeeds(app, [[`Remove ${topic}`, 'messages:write']]);
  await press(`Remove ${topic}`);
  await confirm(topic);
  await expectSent(app.api, `DELETE ${ACCOUNT_API}/mqtt/retained?topic=${encodeURIComponent(topic)}`);
});
