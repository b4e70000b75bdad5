import { jetstream } from '@nats-io/jetstream';
import { repeatAnHourEarlier } from '../support/history.ts';
import { ask, expect, test } from '../support/questions.ts';

interface History {
  from: string;
  metrics: { messages_in: { mean: (number | null)[] } };
}

const MINUTE = 60_000;
const PATIENT = { timeout: 90_000 };

test('why is this consumer stuck?', async ({ shop }) => {
  const consumer = { name: 'invoicing', filter_subject: 'orders.eu.>', max_ack_pending: 3, ack_wait: '1h' };
  await shop.call('POST', `/accounts/${shop.account}/streams/ORDERS/consumers`, consumer);
  const client = await shop.connect();
  const worker = await jetstream(client, { timeout: 60_000 }).consumers.get('ORDERS', consumer.name);
  for (let taken = 0; taken < 5; taken++) {
    const message = await worker.next();
    if (taken < 2) await message?.ackAck();
  }
  const verdict = 'Delivery waits for acks: 3 messages unacknowledged';

  const { page, answered } = await ask(shop);
  const look = page.getByRole('row').filter({ hasText: 'ORDERS / invoicing' }).filter({ hasText: verdict });
  await look.getByRole('link').click();
  await expect(page.getByText(/^Client .* holds 3 unacknowledged messages, and the limit is 3\.$/)).toBeVisible();
  await expect(page.getByText(/^1,6\d\d matching messages, .* behind$/)).toBeVisible();
  await expect(page.locator('dt:text-is("Acks") + dd')).toHaveText('2');
  const pending = page.getByRole('table', { name: 'Pending messages of invoicing' });
  await expect(pending.getByRole('link')).toHaveText(['9', '12', '15']);
  await expect(pending.getByRole('row').nth(1)).toContainText(/its ack.*(ago|now)/);
  await answered();

  await page.getByRole('navigation').getByRole('link', { name: 'Consumers' }).click();
  await expect(page.getByRole('row').filter({ hasText: 'invoicing' })).toContainText(verdict);
  await page.getByRole('navigation').getByRole('link', { name: 'Streams' }).first().click();
  await expect(page.locator('#row-ORDERS')).toContainText(/needs? a look/);
  await page.getByRole('link', { name: 'ORDERS', exact: true }).click();
  // Once the shop's orders are five minutes old, the finding is a warning and names the consumer.
  await expect(page.getByRole('group', { name: 'Findings' })).toContainText(
    new RegExp(`needs? a look|invoicing: .*${verdict}`),
  );
  await client.close();
});

test('what was the traffic an hour ago?', async ({ shop }) => {
  const minutes = async (query: string) => {
    const { from, metrics } = await shop.call<History>('GET', `/accounts/${shop.account}/metrics?${query}`);
    return metrics.messages_in.mean.map((rate, at) => ({ start: Date.parse(from) + at * MINUTE, rate }));
  };
  const client = await shop.connect();
  const publishAndLook = async () => {
    for (let i = 0; i < 500; i++) client.publish('clicks.home', 'click');
    await client.flush();
    return (await minutes('range=1m')).some(({ rate }) => (rate ?? 0) >= 20);
  };
  await expect.poll(publishAndLook, PATIENT).toBe(true);
  await client.close();

  const me = await shop.call<{ organizations: { id: string }[] }>('GET', '/me');
  await repeatAnHourEarlier(me.organizations[0]?.id ?? '', shop.account);
  const then = (await minutes(`range=5m&to=${new Date(Date.now() - 59 * MINUTE).toISOString()}`)).findLast(
    ({ rate }) => (rate ?? 0) >= 20,
  );
  if (!then?.rate) throw new Error('the minutes of an hour ago have no traffic');
  const minute = new Date(then.start).toISOString().slice(0, 16).replace('T', ' ');

  const { page, answered } = await ask(shop);
  await page.getByRole('link', { name: 'All charts' }).click();
  await expect(page.getByRole('heading', { name: 'Metrics' })).toBeVisible();
  const chart = page.getByRole('figure', { name: 'Messages per second' });
  await expect(chart.getByRole('application')).toBeVisible();
  await chart.getByText('Values').click();
  const row = chart.getByRole('row').filter({ hasText: minute });
  await expect(row.getByRole('cell').nth(1)).toHaveText(`${Math.round(then.rate).toLocaleString('en-US')}/s`);
  await answered();
});
