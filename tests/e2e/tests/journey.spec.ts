import { readFileSync } from 'node:fs';
import { expect, type Page, test } from '@playwright/test';
import { downloadCredential } from '../support/credentials.ts';
import { client, type Language, nats, store } from '../support/nats.ts';
import { person, signUp } from '../support/person.ts';
import { addresses, node, status, up } from '../support/stack.ts';

test.describe.configure({ mode: 'serial' });

const ada = person('ada');
const bob = person('bob');
let page: Page;
let account: string;
let creds: string;
/** Where clients connect while node-a is dead. */
let survivor: string;

interface Info {
  state: { messages: number; last_seq: number };
  cluster: { leader: string; replicas: { name: string; current: boolean }[] };
}

async function orders(url: string): Promise<Info> {
  const info = await nats(url, creds, 'stream', 'info', 'ORDERS', '--json');
  expect(info.code, info.output).toBe(0);
  return JSON.parse(info.output) as Info;
}

test.beforeAll(async ({ browser }) => {
  page = await browser.newPage();
});

test.afterAll(async () => {
  await page.close();
  // Whatever failed, the files after this one find all nodes.
  up();
});

test('1. everything is up and says so', async () => {
  const now = status();
  expect(now.services.map((service) => service.state)).toEqual(now.services.map(() => 'ready'));
  expect((await fetch(now.console)).status).toBe(200);
});

test('2. signs up with a code and lands in an account with a checklist', async () => {
  account = await signUp(page, ada, 'code');
  await page.goto(`${addresses().console}/accounts/${account}/get-started`);
  await expect(page.getByRole('heading', { name: 'Get started' })).toBeVisible();
  await expect(page.getByText('None of four done')).toBeVisible();
});

test('3. creates a credential that is shown once', async () => {
  const seeds: string[] = [];
  page.on('response', async (response) => {
    if (!response.url().includes('/v1/')) return;
    const text = await response.text().catch(() => '');
    if (/S[UAO][A-Z2-7]{56}/.test(text)) seeds.push(response.url());
  });
  creds = await downloadCredential(page, account, 'first-app');
  const file = readFileSync(creds, 'utf8');
  expect(file).toContain('BEGIN NATS USER JWT');
  expect(file).toMatch(/\nSU[A-Z2-7]{56}\n/);
  await page.reload();
  await expect(page.getByText('first-app').first()).toBeVisible();
  expect(await page.content()).not.toMatch(/SU[A-Z2-7]{56}/);
  await expect.poll(() => seeds.length).toBe(1);
});

test('4. the nats CLI connects with the file', async () => {
  const { client: url } = addresses();
  const round = await nats(url, creds, 'rtt');
  expect(round.output, round.output).toContain('nats://');
  const published = await nats(url, creds, 'pub', 'hello', 'world');
  expect(published.code, published.output).toBe(0);
});

for (const language of ['java', 'javascript', 'go', 'python'] as Language[]) {
  test(`4. the ${language} client: publish, subscribe, queue group, request over TCP and WebSocket`, async () => {
    const expected = { received: 'hello', answered: 'are you there', worked: 10 };
    expect(await client(language, addresses().client, creds, `tcp.${language}`)).toEqual(expected);
    expect(await client(language, addresses().websocket, creds, `ws.${language}`)).toEqual(expected);
  });
}

test('4. the checklist has seen the connection', async () => {
  await page.goto(`${addresses().console}/accounts/${account}/get-started`);
  await expect(page.getByText(/connected from/).first()).toBeVisible();
});

test('5. creates a stream in the console, sees it in the CLI', async () => {
  await page.goto(`${addresses().console}/accounts/${account}/streams/~new`);
  await page.getByLabel('Name').fill('ORDERS');
  await page.getByLabel('Description').fill('Orders of the shop');
  const subjects = page.getByLabel('Subjects');
  await subjects.fill('orders.>');
  await subjects.press('Enter');
  await expect(page.getByRole('radio', { name: '3, one a zone' })).toBeChecked();
  await page.getByRole('button', { name: 'Create stream' }).click();
  await expect(page.getByRole('heading', { name: /ORDERS/ })).toBeVisible();
  const info = await nats(addresses().client, creds, 'stream', 'info', 'ORDERS', '--json');
  expect(info.code, info.output).toBe(0);
  const { config } = JSON.parse(info.output) as { config: { subjects: string[]; description: string; storage: string } };
  expect(config).toMatchObject({ subjects: ['orders.>'], description: 'Orders of the shop', storage: 'file', num_replicas: 3 });
});

test('5. creates a stream in the CLI, sees it in the console', async () => {
  const added = await nats(addresses().client, creds, 'stream', 'add', 'EVENTS', '--subjects', 'events.*', '--defaults');
  expect(added.code, added.output).toBe(0);
  expect(JSON.parse((await nats(addresses().client, creds, 'stream', 'info', 'EVENTS', '--json')).output)).toMatchObject({ config: { num_replicas: 3 } });
  await page.goto(`${addresses().console}/accounts/${account}/streams`);
  await expect(page.getByRole('link', { name: 'EVENTS' })).toBeVisible();
  await expect(page.getByRole('link', { name: 'ORDERS' })).toBeVisible();
});

test('5. three orders survive SIGKILL of their leader; what was not acknowledged comes again', async () => {
  const { client: url, monitor } = addresses();
  if ((await orders(url)).cluster.leader !== 'node-a') {
    const moved = await nats(url, creds, 'stream', 'cluster', 'step-down', 'ORDERS', '--preferred', 'node-a');
    expect(moved.code, moved.output).toBe(0);
  }
  for (const order of ['first', 'second', 'third']) {
    await store(url, creds, `orders.eu.${order}`, `order ${order}`);
  }
  const made = await nats(url, creds, 'consumer', 'add', 'ORDERS', 'worker', '--pull', '--ack', 'explicit', '--wait', '2s', '--defaults');
  expect(made.code, made.output).toBe(0);
  const first = await nats(url, creds, 'consumer', 'next', 'ORDERS', 'worker', '--ack', '--raw');
  expect(first.output).toContain('order first');
  const second = await nats(url, creds, 'consumer', 'next', 'ORDERS', 'worker', '--no-ack', '--raw');
  expect(second.output).toContain('order second');

  await page.goto(`${addresses().console}/accounts/${account}/streams/ORDERS`);
  await expect(page.getByText('orders.eu.third').first()).toBeVisible();

  // Its own address comes first.
  const { connect_urls: others } = (await (await fetch(`${monitor}/varz`)).json()) as { connect_urls: string[] };
  survivor = `nats://${others.at(-1)}`;
  node('kill', 'node-a');
  await expect.poll(() => status().services.find((service) => service.name === 'node-a')?.state).toBe('dead');

  await expect(async () => expect((await orders(survivor)).state).toMatchObject({ messages: 3, last_seq: 3 })).toPass({ timeout: 90_000 });
  const seen = new Set<string>();
  await expect
    .poll(
      async () => {
        const next = await nats(survivor, creds, 'consumer', 'next', 'ORDERS', 'worker', '--ack', '--raw');
        const order = /order (\w+)/.exec(next.output)?.[1];
        if (order) seen.add(order);
        return [...seen].sort().join(' ');
      },
      { timeout: 90_000 },
    )
    .toBe('second third');

  await store(survivor, creds, 'orders.eu.fourth', 'order fourth');
  await page.reload();
  await expect(page.getByText('orders.eu.fourth').first()).toBeVisible();
  await expect(page.getByRole('list', { name: 'Replicas' }).getByRole('listitem').filter({ hasText: 'node-a' })).toContainText('Gone');
});

test('6. a second tenant, signed up by link while a node is dead, sees none of it', async ({ browser }) => {
  const other = await browser.newContext();
  const theirs = await other.newPage();
  const theirAccount = await signUp(theirs, bob, 'link');
  expect(theirAccount).not.toBe(account);
  const theirCreds = await downloadCredential(theirs, theirAccount, 'their-app');
  const url = survivor;

  expect((await nats(url, theirCreds, 'stream', 'ls', '--names')).output).not.toContain('ORDERS');
  const added = await nats(url, theirCreds, 'stream', 'add', 'ORDERS', '--subjects', 'orders.>', '--replicas', '3', '--defaults');
  expect(added.code, added.output).toBe(0);
  await store(url, theirCreds, 'orders.eu.theirs', 'their order');

  expect((await orders(url)).state.messages).toBe(4);
  await theirs.goto(`${addresses().console}/accounts/${account}/streams`);
  await expect(theirs.getByRole('link', { name: 'EVENTS' })).toHaveCount(0);
  const stolen = await theirs.request.get(`${addresses().api}/accounts/${account}/streams`);
  expect(stolen.status()).toBe(404);
  await other.close();
});

test('7. the node comes back and catches up', async () => {
  up();
  await expect(async () => {
    const { cluster } = await orders(addresses().client);
    expect(cluster.replicas.map((replica) => replica.current)).toEqual([true, true]);
  }).toPass({ timeout: 90_000 });
  await page.goto(`${addresses().console}/accounts/${account}/streams/ORDERS`);
  await expect(page.getByText('One to spare')).toBeVisible();
});
