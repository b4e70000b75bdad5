import { exec } from 'node:child_process';
import { promisify } from 'node:util';
import { seriousFindings } from '../support/axe.ts';
import { apiTenant, expect, test } from '../support/tenants.ts';

test('a message that a schema refuses from an MQTT 3.1.1 device is found in the console and sent again', async ({
  browser,
}) => {
  const owner = await apiTenant(browser, 'letters');
  const account = `/accounts/${owner.account}`;
  const stream = `${account}/streams/PLANT`;
  await owner.call('POST', `${account}/streams`, { name: 'PLANT', subjects: ['plant.>'] });
  await owner.call('POST', `${account}/schema-registry/subjects/heat/versions`, {
    schemaType: 'JSON',
    schema: '{"type":"integer"}',
  });
  expect(
    await owner.call('PUT', `${stream}/schema-bindings`, { bindings: [{ filter: 'plant.>', schema: 'heat' }] }),
  ).toMatchObject({ state: 'synced' });
  const device = await owner.call<{ publish_command: string }>('POST', `${account}/mqtt/devices`, {
    name: 'press',
    publish: ['plant/#'],
  });
  await promisify(exec)(`timeout 60 ${device.publish_command.replace('-V 5', '-V 311')}`);
  expect(await owner.call('GET', stream)).toMatchObject({ state: { messages: '0' } });

  const page = await owner.goto('/mqtt');
  await page.getByRole('link', { name: '1 dead letter' }).click();
  await expect(page.getByRole('row', { name: /plant\/test/ })).toContainText('schema violation');
  expect(await seriousFindings(page)).toEqual([]);
  await page.getByRole('button', { name: 'Send again: plant/test' }).click();
  const send = page.getByRole('dialog').getByRole('button', { name: 'Send', exact: true });
  await send.click();
  await expect(page.getByText('0 sent, 1 refused again')).toBeVisible();

  await owner.call('PUT', `${stream}/schema-bindings`, { bindings: [] });
  await send.click();
  await expect(page.getByText('No dead letters')).toBeVisible();
  expect(await owner.call('GET', `${stream}/messages/1`)).toMatchObject({
    subject: 'plant.test',
    payload: { data: 'hello' },
  });
  await owner.context.close();
});
