import { readFile } from 'node:fs/promises';
import type { Page } from '@playwright/test';
import { makeKv } from '../testing/access-state';
import { IDS, makeConsumer, makeStream, put, type TestingState } from '../testing/seed';
import { expect, test } from './console';
import { editRemoves } from '../testing/stated';

const A = `/accounts/${IDS.account}`;
const ORDER = '{"order_id":1541815603606036481,"total":4410.00,"2":"b","1":"a"}';

test.use({ permissions: ['clipboard-read', 'clipboard-write'] });

const clipboard = (page: Page) => page.evaluate(() => navigator.clipboard.readText());

function addStream(state: TestingState, name: string, payloads: string[]) {
  const entry = makeStream(name, [`s${state.streams.size}.>`]);
  for (const payload of payloads) put(entry, 's0.a', payload, state.now());
  state.streams.set(name, entry);
  return entry;
}

test('a lower limit says how many messages it removes and asks first', async ({ page, api, state, url }) => {
  editRemoves(api, 'max_msgs', 10_000, 2001);
  editRemoves(api, 'max_msgs', 10, 11_991);
  const entry = addStream(state, 'ORDERS', ['x']);
  entry.told = { messages: 12_001, bytes: 1_200_100 };
  await page.goto(`${url}${A}/streams/ORDERS/edit`);
  await page.getByLabel('Maximum messages', { exact: true }).fill('10k');
  await expect(page.getByText('Saving removes 2,001 of the stored messages')).toBeVisible();
  await page.getByRole('button', { name: 'Save changes' }).click();
  const dialog = page.getByRole('dialog', { name: /Save and remove data/ });
  await expect(dialog.getByRole('row', { name: /Stored messages removed/ })).toContainText('2,001');
  await dialog.getByRole('button', { name: 'Keep it' }).click();
  expect(entry.stream.max_msgs).toBe(-1);

  // Saved at once, before the dry run beside the form has been asked.
  await page.getByLabel('Maximum messages', { exact: true }).fill('10');
  await page.getByLabel('Maximum messages', { exact: true }).press('Enter');
  await expect(dialog.getByRole('row', { name: /Stored messages removed/ })).toContainText('11,991');
  await dialog.getByLabel(/to go on/).fill('ORDERS ');
  await dialog.getByRole('button', { name: 'Save and remove data' }).click();
  await expect(page.getByText('Stream ORDERS changed: max_msgs.')).toBeVisible();
  expect(entry.stream.max_msgs).toBe(10);
});

test('an edit asks too when it is merged with another one', async ({ page, api, state, url }) => {
  editRemoves(api, 'max_msgs', 1, 2);
  const entry = addStream(state, 'ORDERS', ['a', 'b', 'c']);
  await page.goto(`${url}${A}/streams/ORDERS/edit`);
  await page.getByLabel('Maximum messages', { exact: true }).fill('1');
  entry.version += 1;
  await page.getByRole('button', { name: 'Save changes' }).click();
  await page.getByRole('button', { name: 'Keep theirs, add my max_msgs' }).click();
  await expect(page.getByRole('dialog', { name: /Save and remove data/ })).toBeVisible();
  expect(entry.stream.max_msgs).toBe(-1);
});

test('a shorter history of a bucket asks first', async ({ page, api, state, url }) => {
  editRemoves(api, 'history', 1, 3);
  const made = makeKv('flags', { history: 5 }, { a: '1', b: '2', c: '3' }, state.now());
  state.access.kv.set('flags', made);
  await page.goto(`${url}${A}/kv/flags/edit`);
  await page.getByLabel('History per key').fill('1');
  await page.getByRole('button', { name: 'Save changes' }).click();
  const dialog = page.getByRole('dialog', { name: /Save and remove data/ });
  await expect(dialog.getByRole('row', { name: /Stored values removed/ })).toContainText('removed3');
  expect(made.bucket.history).toBe(5);
  await dialog.getByLabel(/to go on/).fill('flags');
  await dialog.getByRole('button', { name: 'Save and remove data' }).click();
  await expect(page.getByText('Bucket flags changed: history.')).toBeVisible();
  expect(made.bucket.history).toBe(1);
});

test('a payload is shown, copied and downloaded as it is stored', async ({ page, state, url }) => {
  const long = `${'0123456789'.repeat(99_982)}é`;
  addStream(state, 'ORDERS', [long, ORDER]);
  await page.goto(`${url}${A}/streams/ORDERS`);
  await expect(page.getByRole('region', { name: 'Payload as JSON' })).toHaveText(
    '{ "order_id": 1541815603606036481, "total": 4410.00, "2": "b", "1": "a" }',
  );
  await page.getByRole('button', { name: 'Copy', exact: true }).click();
  await expect.poll(() => clipboard(page)).toBe(ORDER);

  await page.getByRole('button', { name: 'Older message' }).click();
  await expect(page.getByText('The first 65,536 of 999,821 characters are shown.')).toBeVisible();
  const download = page.waitForEvent('download');
  await page.getByRole('button', { name: 'Download payload' }).click();
  expect((await readFile(await (await download).path())).equals(Buffer.from(long))).toBe(true);
  await page.keyboard.press('j');
  await expect(page.getByRole('region', { name: 'Message 2' })).toBeVisible();
  await page.keyboard.press('j');
  await expect(page.getByRole('region', { name: 'Message 1' })).toBeVisible();
  await page.keyboard.press('c');
  await expect.poll(async () => (await clipboard(page)) === long).toBe(true);
});

test('laying out a value of a bucket keeps its digits and its line ends', async ({ page, state, url }) => {
  const made = makeKv('orders', {}, { last: `${ORDER}\r\n` }, state.now());
  state.access.kv.set('orders', made);
  await page.goto(`${url}${A}/kv/orders?key=last`);
  const viewer = page.getByRole('region', { name: 'Key last' });
  await viewer.getByRole('button', { name: 'Edit' }).click();
  await viewer.getByRole('button', { name: 'Lay out JSON' }).click();
  await viewer.getByRole('button', { name: 'Save value' }).click();
  await expect(page.getByText('Key last changed.')).toBeVisible();
  expect(made.entries.get('last')?.value).toBe(
    '{\r\n  "order_id": 1541815603606036481,\r\n  "total": 4410.00,\r\n  "2": "b",\r\n  "1": "a"\r\n}',
  );
});

test('the chosen message stays while the stream moves on, and is in the address', async ({ page, state, url }) => {
  const entry = addStream(state, 'ORDERS', ['one', 'two', 'three']);
  await page.goto(`${url}${A}/streams/ORDERS`);
  await page.getByRole('button', { name: 'Show message 2' }).click();
  await expect(page).toHaveURL(/message=/);
  for (let i = 0; i < 40; i++) put(entry, 's0.a', 'later', state.now());
  await expect(page.getByRole('button', { name: 'Show message 43' })).toBeVisible();
  await expect(page.getByRole('region', { name: 'Payload as Text' })).toHaveText('two');
  await page.reload();
  await expect(page.getByRole('region', { name: 'Payload as Text' })).toHaveText('two');
  await page.getByRole('button', { name: 'Follow the newest' }).click();
  await expect(page.getByRole('region', { name: 'Message 43' })).toBeVisible();

  await page.getByLabel('Only these subjects').fill('s0.none ');
  await page.keyboard.press('Enter');
  await expect(page.getByText('No message matches')).toBeVisible();
});

for (const name of ['a:b+c', '50%?#&', '%41', '$account', '~new']) {
  test(`a stream and a consumer named ${name} are opened, loaded again and left`, async ({ page, state, url }) => {
    addStream(state, name, []).consumers.set(name, makeConsumer(name, name));
    await page.goto(`${url}${A}/streams`);
    await page.getByRole('link', { name, exact: true }).click();
    await page.getByRole('tab', { name: /Consumers/ }).click();
    await page.getByRole('tabpanel').getByRole('link', { name, exact: true }).click();
    await expect(page.getByRole('button', { name: 'Pause' })).toBeVisible();
    await page.reload();
    await expect(page.getByRole('heading', { level: 1 })).toContainText(name);
    await page.getByRole('navigation', { name: 'Breadcrumb' }).getByRole('link', { name, exact: true }).click();
    await expect(page.getByText('No message yet')).toBeVisible();
  });
}
