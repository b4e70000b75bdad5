import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { AckPolicy, jetstream, jetstreamManager, RetentionPolicy } from '@nats-io/jetstream';
import { Kvm } from '@nats-io/kv';
import { Objm } from '@nats-io/obj';
import type { Page } from '@playwright/test';
import { seriousFindings } from '../support/axe.ts';
import { ask, expect, order, test } from '../support/questions.ts';
import { goThrough } from '../support/navigation.ts';

async function downloaded(page: Page, start: () => Promise<void>): Promise<Buffer> {
  const [download] = await Promise.all([page.waitForEvent('download'), start()]);
  return readFileSync(await download.path());
}

test('find the order with a given id', async ({ shop }) => {
  const { id } = order(1234);
  const { page, answered } = await ask(shop);
  await goThrough(page, 'Streams');
  await page.getByRole('link', { name: 'ORDERS', exact: true }).click();
  await expect(page.getByRole('button', { name: /^Show message/ }).nth(3)).toBeInViewport();
  await page.getByLabel('Search messages').click();
  await page.keyboard.type(`${id}\n`);
  await expect(page.getByRole('group', { name: 'Search', exact: true })).toContainText('Searched to the end');
  await expect(page.getByRole('button', { name: /^Show message/ })).toHaveText(['1,234']);
  await expect(page.getByRole('region', { name: 'Payload as JSON' })).toContainText(id);
  await answered();

  await page.getByRole('button', { name: 'Show message 1,234' }).click();
  await page.reload();
  await expect(page.getByRole('region', { name: 'Message 1234' })).toContainText(id);
  await page.getByRole('button', { name: 'CEL' }).click();
  await expect(page.getByRole('alert')).toContainText('line 1, column');
  await page.getByLabel('Search messages').fill(`json.id == "${order(77).id}"`);
  await page.keyboard.press('Enter');
  await expect(page.getByRole('button', { name: /^Show message/ })).toHaveText(['77']);
});

test('upload and download an object', async ({ shop }) => {
  await shop.call('POST', `/accounts/${shop.account}/objects`, {
    name: 'invoices',
    deletion_protection: false,
    max_bytes: 10_000_000,
  });
  const content = randomBytes(3_000_000);
  const { page, answered } = await ask(shop);
  await goThrough(page, 'Buckets', 'Object buckets');
  await page.getByRole('link', { name: 'invoices', exact: true }).click();
  const [chooser] = await Promise.all([
    page.waitForEvent('filechooser'),
    page.getByRole('button', { name: 'Upload object' }).click(),
  ]);
  await chooser.setFiles({ name: 'März 2026.pdf', mimeType: 'application/pdf', buffer: content });
  const copy = await downloaded(page, () => page.getByRole('button', { name: 'Download März 2026.pdf' }).click());
  expect(copy.equals(content)).toBe(true);
  await answered();

  const client = await shop.connect();
  await (
    await new Objm(jetstream(client, { timeout: 60_000 })).open('invoices')
  ).putBlob({ name: 'by client' }, content.subarray(0, 200_000));
  await page.getByLabel('Filter by name').fill('CLIENT');
  const theirs = await downloaded(page, () => page.getByRole('button', { name: 'Download by client' }).click());
  expect(theirs.equals(content.subarray(0, 200_000))).toBe(true);
  await shop.goto('');
  await (await jetstreamManager(client, { timeout: 60_000 })).streams.delete('OBJ_invoices');
  await client.close();
});

test('browsing, searching, exporting and tailing never change a work queue', async ({ shop }) => {
  const client = await shop.connect();
  const manager = await jetstreamManager(client, { timeout: 60_000 });
  await manager.streams.add({
    name: 'CHORES',
    subjects: ['chores.*'],
    retention: RetentionPolicy.Workqueue,
    max_bytes: 1_000_000,
  });
  await manager.consumers.add('CHORES', {
    durable_name: 'pull',
    filter_subject: 'chores.a',
    ack_policy: AckPolicy.Explicit,
  });
  await manager.consumers.add('CHORES', {
    durable_name: 'push',
    filter_subject: 'chores.b',
    ack_policy: AckPolicy.Explicit,
    deliver_subject: 'worker',
  });
  const js = jetstream(client, { timeout: 60_000 });
  await Promise.all(Array.from({ length: 40 }, (_, n) => js.publish(n % 2 ? 'chores.a' : 'chores.b', `chore ${n}`)));

  const page = await shop.goto('/streams/CHORES?q=chore+3');
  await expect(page.getByRole('button', { name: /^Show message/ })).toHaveCount(11);
  await page.getByRole('button', { name: 'Export', exact: true }).click();
  const file = await downloaded(page, () => page.getByRole('button', { name: 'Export messages' }).click());
  expect(file.toString().trimEnd().split('\n')).toHaveLength(11);

  await page.getByRole('button', { name: 'Live', exact: true }).click();
  await expect(page.getByRole('group', { name: 'Live tail' })).toContainText('Live');
  await js.publish('chores.a', 'chore 300');
  await page.getByRole('button', { name: 'Republish' }).click();
  await page.getByRole('dialog').getByLabel('Payload').fill('chore 301');
  expect(await seriousFindings(page)).toEqual([]);
  await page.getByRole('button', { name: 'Publish message' }).click();
  await expect(page.getByRole('region', { name: 'Message 41' })).toBeVisible();
  await expect(page.getByRole('button', { name: /^Show message/ })).toHaveText(['42', '41']);

  await shop.goto('/messages?subject=%3E');
  await expect(page.getByRole('group', { name: 'Live tail' })).toContainText('Live');
  await page.getByLabel('Subject', { exact: true }).fill('chores.b');
  await page.getByRole('button', { name: 'Publish message' }).click();
  await expect(page.getByText('Stored in CHORES as message 43.')).toBeVisible();
  await expect(page.getByRole('group', { name: 'Live tail' })).toContainText('1 shown, 0 dropped');
  expect(await seriousFindings(page)).toEqual([]);

  expect((await manager.streams.info('CHORES')).state).toMatchObject({ messages: 43, consumer_count: 2 });
  const consumers = await manager.consumers.list('CHORES').next();
  expect(consumers.map((one) => [one.num_pending, one.delivered.consumer_seq])).toEqual([
    [22, 0],
    [21, 0],
  ]);
  await page.getByRole('button', { name: 'Stop' }).click();
  await manager.streams.delete('CHORES');
  await client.close();
});

test('a key is found by its name or a part of it, with its changes', async ({ shop }) => {
  const client = await shop.connect();
  const bucket = await new Kvm(jetstream(client, { timeout: 60_000 })).create('carts', {
    history: 5,
    max_bytes: 2_000_000,
    timeout: 60_000,
  });
  await Promise.all(Array.from({ length: 1000 }, (_, n) => bucket.put(`user.u${n}`, '{"items":1}')));

  const page = await shop.goto('/kv/carts?q=user.u99');
  const keys = page.getByRole('table', { name: 'Keys of carts' }).getByRole('button');
  await expect(keys).toHaveCount(11);
  await expect(keys.first()).toHaveText('user.u99');
  await page.getByLabel('Filter keys').fill('U999');
  await expect(keys).toHaveText(['user.u999']);

  await shop.goto('/kv/carts?watch=true&q=user.*');
  await expect(page.getByRole('group', { name: 'Live tail' })).toContainText('Live');
  await bucket.put('user.u999', '{"items":2}');
  await page.getByRole('button', { name: 'user.u999' }).click();
  await expect(page.getByRole('region', { name: /^Changes from revision/ })).toContainText(
    /- +"items": 1\s*\+ +"items": 2/,
  );
  expect(await seriousFindings(page)).toEqual([]);
  await shop.goto('');
  await bucket.destroy();
  await client.close();
});
