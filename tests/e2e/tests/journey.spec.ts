import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, type Page, test } from '@playwright/test';
import { downloadCredential } from '../support/credentials.ts';
import { duringFault, takesEffect } from '../support/faults.ts';
import { client, expectRoundTrip, nats, store } from '../support/nats.ts';
import { person, signUp } from '../support/person.ts';
import { addresses, killUnderLoad, lost, status, up } from '../support/stack.ts';
import { STRICT_FLAGS } from '../support/strict-nodes.ts';
import { confirmByName, Tenant } from '../support/tenants.ts';
import { terraformExample } from '../support/terraform.ts';
import { stored, Writer } from '../support/writers.ts';

// The default `./penstock test` runs this file alone. It must stay short and need no Python, Kafka, Mosquitto or root.
test.describe.configure({ mode: 'serial' });

const ada = person('ada');
const bob = person('bob');
let page: Page;
let account: string;
let creds: string;
/** Where clients connect while node-a is dead. */
let survivor: string;
let organisation: string;
/** The text and sequence of each message that LEDGER acknowledged, in order. */
let acknowledged: [string, number][];

interface Info {
  config: object;
  state: { messages: number; last_seq: number };
  cluster: { leader: string; replicas: { name: string; current: boolean }[] };
}

async function must(url: string, file: string, ...args: string[]): Promise<string> {
  const { code, output } = await nats(url, file, ...args);
  expect(code, output).toBe(0);
  return output;
}

async function info(url: string, stream: string, file = creds): Promise<Info> {
  return JSON.parse(await must(url, file, 'stream', 'info', stream, '--json')) as Info;
}

async function leadAtNodeA(stream: string): Promise<void> {
  const { client: url } = addresses();
  const stepDown = async () => {
    if ((await info(url, stream)).cluster.leader === 'node-a') return 'done';
    const { code, output } = await nats(url, creds, 'stream', 'cluster', 'step-down', stream, '--preferred', 'node-a');
    return code === 0 ? 'done' : output;
  };
  // Other suites can starve a node of the processor. It then rightly refuses to lead until it has been well for 30 s.
  await takesEffect(stepDown, /may not lead yet: it is or was sick/, /^done$/, 120_000);
  await expect.poll(async () => (await info(url, stream)).cluster.leader).toBe('node-a');
}

test.beforeAll(async ({ browser }) => {
  page = await browser.newPage();
});

test.afterAll(async () => {
  await page.close();
  // Whatever failed, the files after this one find all nodes.
  if (lost.size > 0) up();
});

test('1. everything is up and says so', async () => {
  const now = status();
  expect(now.services.map((service) => service.state)).toEqual(now.services.map(() => 'ready'));
  expect((await fetch(now.console)).status).toBe(200);
  // A stack that ran before has the flags of whoever started it.
  if (process.env.PENSTOCK_E2E_HOME) return;
  const nodes = now.services.filter(({ name }) => name.startsWith('node-'));
  expect(nodes).toHaveLength(3);
  for (const { pid } of nodes) expect(readFileSync(`/proc/${pid}/cmdline`, 'utf8').split('\0')).toEqual(expect.arrayContaining(STRICT_FLAGS));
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
  await expectRoundTrip(url, creds);
  const published = await nats(url, creds, 'pub', 'hello', 'world');
  expect(published.code, published.output).toBe(0);
});

test('4. the JavaScript client: publish, subscribe, queue group, request over TCP and WebSocket', async () => {
  const expected = { received: 'hello', answered: 'are you there', worked: 10 };
  expect(await client('javascript', addresses().client, creds, 'tcp.javascript')).toEqual(expected);
  expect(await client('javascript', addresses().websocket, creds, 'ws.javascript')).toEqual(expected);
});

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
  await expect(page.getByRole('radio', { name: '3, one per zone' })).toBeChecked();
  await page.getByRole('button', { name: 'Create stream' }).click();
  await expect(page.getByRole('heading', { name: /ORDERS/ })).toBeVisible();
  const { config } = await info(addresses().client, 'ORDERS');
  expect(config).toMatchObject({ subjects: ['orders.>'], description: 'Orders of the shop', storage: 'file', num_replicas: 3 });
});

test('5. creates a stream in the CLI, sees it in the console', async () => {
  const added = await nats(addresses().client, creds, 'stream', 'add', 'EVENTS', '--subjects', 'events.*', '--defaults');
  expect(added.code, added.output).toBe(0);
  expect(JSON.parse((await nats(addresses().client, creds, 'stream', 'info', 'EVENTS', '--json')).output)).toMatchObject({ config: { num_replicas: 1 }, cluster: { replicas: [{}, {}] } });
  await page.goto(`${addresses().console}/accounts/${account}/streams`);
  await expect(page.getByRole('link', { name: 'EVENTS' })).toBeVisible();
  await expect(page.getByRole('link', { name: 'ORDERS' })).toBeVisible();
});

test('5. changes a stream in the console, sees its messages, and deletes it', async () => {
  const { client: url, console: origin } = addresses();
  await must(url, creds, 'stream', 'add', 'DRAFTS', '--subjects', 'drafts.*', '--defaults');
  await page.goto(`${origin}/accounts/${account}/streams/DRAFTS/edit`);
  await page.getByLabel('Description').fill('Not yet ordered');
  await page.getByLabel('Maximum messages', { exact: true }).fill('2');
  await page.getByRole('button', { name: 'Save changes' }).click();
  await expect(page.getByRole('button', { name: /More actions/ })).toBeVisible();
  expect((await info(url, 'DRAFTS')).config).toMatchObject({ description: 'Not yet ordered', max_msgs: 2, subjects: ['drafts.*'] });

  for (const draft of ['one', 'two', 'three']) await store(url, creds, `drafts.${draft}`, `draft ${draft}`);
  await page.goto(`${origin}/accounts/${account}/streams/DRAFTS`);
  await expect(page.getByText('draft three').first()).toBeVisible();
  await expect(page.getByText('drafts.two').first()).toBeVisible();
  await expect(page.getByText('drafts.one')).toHaveCount(0);

  await page.getByRole('button', { name: /More actions/ }).click();
  await page.getByRole('menuitem', { name: 'Delete stream' }).click();
  await confirmByName(page, 'Delete stream', 'DRAFTS');
  await expect(page.getByRole('link', { name: 'EVENTS' })).toBeVisible();
  await expect(page.getByRole('link', { name: 'DRAFTS' })).toHaveCount(0);
  expect((await nats(url, creds, 'req', 'drafts.four', 'draft four')).output).toMatch(/no responders/i);
  await page.goto('about:blank');
});

test("6. a read-only token and a viewer's token read a stream and cannot change it", async () => {
  const owner = new Tenant(ada, page.context(), page, account, '', creds);
  await owner.renewCsrfToken();
  organisation = (await owner.call<{ organization_id: string }>('GET', `/accounts/${account}`)).organization_id;
  const viewer = await owner.call<{ id: string }>('POST', `/orgs/${organisation}/service-accounts`, { name: 'onlooker' });
  await owner.call('POST', `/orgs/${organisation}/role-assignments`, { principal_id: viewer.id, role: 'viewer' });
  const tokens = [
    await owner.call<{ secret: string }>('POST', '/me/tokens', { name: 'onlooker', organization_id: organisation, scopes: ['streams:read'] }),
    await owner.call<{ secret: string }>('POST', `/service-accounts/${viewer.id}/tokens`, { name: 'onlooker', scopes: ['*'] }),
  ];
  for (const { secret } of tokens) {
    const statusOf = async (method: string, path: string, body?: object) => {
      const type = method === 'PATCH' ? 'application/merge-patch+json' : 'application/json';
      const headers = { Authorization: `Bearer ${secret}`, 'Content-Type': type, 'If-Match': '*', 'Idempotency-Key': crypto.randomUUID() };
      return (await fetch(`${addresses().api}/accounts/${account}${path}`, { method, headers, body: JSON.stringify(body) })).status;
    };
    expect(await statusOf('GET', '/streams/EVENTS')).toBe(200);
    expect(await statusOf('POST', '/streams', { name: 'NOPE', subjects: ['nope'] })).toBe(403);
    expect(await statusOf('PATCH', '/streams/EVENTS', { max_msgs: 1 })).toBe(403);
    expect(await statusOf('DELETE', '/streams/EVENTS')).toBe(403);
    expect(await statusOf('POST', '/credentials', { name: 'nope' })).toBe(403);
  }
  expect((await info(addresses().client, 'EVENTS')).config).toMatchObject({ max_msgs: -1 });
});

test('7. Terraform applies the quickstart, plans no further change, and a client uses the result', async () => {
  const terraform = terraformExample('quickstart');
  const options = ['-no-color', '-input=false', `-var=project=quickstart-${Date.now()}`];
  expect(await terraform('apply', '-auto-approve', ...options)).toContain('8 added, 0 changed, 0 destroyed');
  expect(await terraform('plan', '-detailed-exitcode', ...options)).toContain('No changes.');
  const outputs = JSON.parse(await terraform('output', '-json')) as Record<'server' | 'creds', { value: string }>;
  const url = outputs.server.value;
  const file = join(mkdtempSync(join(tmpdir(), 'penstock-creds-')), 'billing.creds');
  writeFileSync(file, outputs.creds.value, { mode: 0o600 });
  const read = async (...args: string[]): Promise<unknown> => JSON.parse(await must(url, file, ...args));

  const second = 1e9;
  expect((await info(url, 'ORDERS', file)).config).toMatchObject({ subjects: ['orders.>'], max_age: 7 * 86_400 * second, max_bytes: 100 * 2 ** 20 });
  expect((await info(url, 'KV_settings', file)).config).toMatchObject({ max_msgs_per_subject: 5 });
  expect(await read('consumer', 'info', 'ORDERS', 'billing', '--json')).toMatchObject({ config: { ack_wait: 30 * second, max_deliver: 5 } });
  expect(await read('req', '$JS.API.INFO', '', '--raw')).toMatchObject({ limits: { max_streams: 20 } });
  await store(url, file, 'orders.new.1', 'not paid');
  await store(url, file, 'orders.paid.1', 'hello');
  expect((await must(url, file, 'consumer', 'next', 'ORDERS', 'billing', '--raw')).trim()).toBe('hello');
  expect((await nats(url, file, 'pub', 'payments.new', 'outside the scope')).output).toMatch(/permissions violation/i);
});

test('8. SIGKILL of the leader under writes: each acknowledged message is there once, and unfinished work comes again', async () => {
  const { client: url, monitor } = addresses();
  await must(url, creds, 'stream', 'add', 'LEDGER', '--subjects', 'ledger.*', '--defaults');
  for (const stream of ['ORDERS', 'LEDGER']) await leadAtNodeA(stream);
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
  await page.goto('about:blank');
  // One writer loses its connection with the leader, and the other keeps it.
  const writers = [await Writer.start(url, creds, 'ledger.near'), await Writer.start(survivor, creds, 'ledger.far')];
  try {
    for (const writer of writers) await writer.goesOn(100);
    for (const stream of ['ORDERS', 'LEDGER']) expect((await info(url, stream)).cluster.leader).toBe('node-a');
    await killUnderLoad('node-a');
    await Promise.all(writers.map((writer) => writer.goesOn(100)));
  } finally {
    await Promise.all(writers.map((writer) => writer.stop()));
  }
  expect(status().services.find((service) => service.name === 'node-a')?.state).toBe('dead');
  acknowledged = writers.flatMap((writer) => [...writer.acknowledged]).sort(([, a], [, b]) => a - b);
  expect(await stored(survivor, creds, 'LEDGER')).toEqual(acknowledged);

  await duringFault(async () => expect((await info(survivor, 'ORDERS')).state).toMatchObject({ messages: 3, last_seq: 3 }));
  const seen = new Set<string>();
  await duringFault(async () => {
    const next = await nats(survivor, creds, 'consumer', 'next', 'ORDERS', 'worker', '--ack', '--raw');
    const order = /order (\w+)/.exec(next.output)?.[1];
    if (order) seen.add(order);
    expect([...seen].sort()).toEqual(['second', 'third']);
  });

  await store(survivor, creds, 'orders.eu.fourth', 'order fourth');
  await page.goto(`${addresses().console}/accounts/${account}/streams/ORDERS`);
  await expect(page.getByText('orders.eu.fourth').first()).toBeVisible();
  await expect(page.getByRole('list', { name: 'Replicas' }).getByRole('listitem').filter({ hasText: 'node-a' })).toContainText('Gone');
});

test('9. a second tenant, signed up by link while a node is dead, sees none of it', async ({ browser }) => {
  const other = await browser.newContext();
  const theirs = await other.newPage();
  const theirAccount = await signUp(theirs, bob, 'link');
  expect(theirAccount).not.toBe(account);
  const theirCreds = await downloadCredential(theirs, theirAccount, 'their-app');
  const url = survivor;

  expect(await must(url, theirCreds, 'stream', 'ls', '--names')).not.toContain('ORDERS');
  const added = await nats(url, theirCreds, 'stream', 'add', 'ORDERS', '--subjects', 'orders.>', '--replicas', '3', '--defaults');
  expect(added.code, added.output).toBe(0);
  await store(url, theirCreds, 'orders.eu.theirs', 'their order');

  expect((await info(url, 'ORDERS')).state.messages).toBe(4);
  await theirs.goto(`${addresses().console}/accounts/${account}/streams`);
  await expect(theirs.getByRole('link', { name: 'EVENTS' })).toHaveCount(0);
  const stolen = await theirs.request.get(`${addresses().api}/accounts/${account}/streams`);
  expect(stolen.status()).toBe(404);
  for (const path of [`/accounts/${account}`, `/accounts/${account}/streams/ORDERS/messages`, `/orgs/${organisation}/members`, `/orgs/${organisation}/audit-events`]) {
    expect((await theirs.request.get(`${addresses().api}${path}`)).status(), path).toBe(404);
  }
  const list = async (path: string) => {
    const answer = await theirs.request.get(`${addresses().api}${path}`);
    await expect(answer).toBeOK();
    return ((await answer.json()) as { data: { id: string }[] }).data;
  };
  const organisations = await list('/orgs');
  expect(organisations).toHaveLength(1);
  for (const kind of ['projects', 'members', 'service-accounts', 'tokens', 'role-assignments', 'audit-events']) {
    expect(JSON.stringify(await list(`/orgs/${organisations[0]?.id}/${kind}`)), kind).not.toMatch(new RegExp(`${organisation}|${account}|${ada.email}|onlooker`));
  }
  await other.close();
});

test('10. the node comes back and catches up', async () => {
  up();
  await expect(async () => {
    const { cluster } = await info(addresses().client, 'ORDERS');
    expect(cluster.replicas.map((replica) => replica.current)).toEqual([true, true]);
  }).toPass({ timeout: 90_000 });
  await page.goto(`${addresses().console}/accounts/${account}/streams/ORDERS`);
  await expect(page.getByText('3/3 in sync').first()).toBeVisible();
  await page.goto('about:blank');

  // As the leader, the restarted node serves its own copy.
  await expect.poll(async () => (await info(survivor, 'LEDGER')).cluster.replicas.map((replica) => replica.current)).toEqual([true, true]);
  await leadAtNodeA('LEDGER');
  expect(await stored(addresses().client, creds, 'LEDGER')).toEqual(acknowledged);
});
