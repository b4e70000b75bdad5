import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { seriousFindings } from '../support/axe.ts';
import { apiTenant, expect, test } from '../support/tenants.ts';

const received: string[] = [];
const receiver = createServer((request, response) => {
  request.on('data', (body) => received.push(String(body))).on('end', () => response.end());
});
test.afterAll(() => void receiver.close());

test('a stream knows its connector, whose messages no client can take', async ({ browser }) => {
  await once(receiver.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(receiver.address() as AddressInfo).port}/`;
  const who = await apiTenant(browser, 'relations');
  const create = (what: string, body: object) =>
    who.call<{ id: string }>('POST', `/accounts/${who.account}/${what}`, body);
  await create('streams', { name: 'ORDERS', subjects: ['orders.>'] });
  await create('snapshot-schedules', { stream: 'ORDERS', every: '24h', keep: 1 });
  const { id } = await create('connectors', {
    name: 'erp',
    type: 'webhook_out',
    stream: 'ORDERS',
    webhook: { url },
    paused: true,
  });
  await who.store('orders.new', 'one');
  expect((await who.nats('consumer', 'next', 'ORDERS', `connector-${id}`, '--wait', '1s')).output).toContain(
    'belongs to a connector',
  );

  const page = await who.goto(`/streams/ORDERS/consumers/connector-${id}`);
  await expect(page.getByText('This consumer belongs to the connector erp, which is paused.')).toBeVisible();
  await page.getByRole('link', { name: 'Open connector' }).click();
  await page.getByRole('button', { name: 'Resume' }).click();
  await expect.poll(() => received).toEqual(['one']);

  await page.getByRole('link', { name: 'Show on the map' }).click();
  const map = page.getByRole('list', { name: 'Map' });
  await expect(map).toContainText('Feeds erp.');
  expect(await seriousFindings(page)).toEqual([]);
  await map.getByRole('link', { name: 'ORDERS', exact: true }).click();
  await page.getByRole('button', { name: /More actions/ }).click();
  await page.getByRole('menuitem', { name: 'Delete stream' }).click();
  await expect(page.getByRole('dialog').getByRole('link')).toHaveText(['erp', 'Snapshot schedule']);

  await who.goto('/connectors/~new');
  await page.getByLabel('Name', { exact: true }).fill('second');
  await page.getByLabel('Bootstrap servers').fill(new URL(url).host);
  await page.getByLabel('Topic').fill('parcels');
  await page.getByLabel('Name of the new stream').fill('PARCELS');
  await page.getByLabel('Subject prefix').fill('parcels');
  await page.getByRole('button', { name: 'Test and start' }).click();
  await expect(page.getByRole('alert')).toContainText(/plan/i);
  expect(await who.must('stream', 'ls', '--names')).not.toContain('PARCELS');
  await who.context.close();
});
