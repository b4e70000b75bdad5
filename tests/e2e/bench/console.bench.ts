import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { jetstream, jetstreamManager, type JetStreamManager, RetentionPolicy } from '@nats-io/jetstream';
import { Kvm } from '@nats-io/kv';
import type { NatsConnection } from '@nats-io/transport-node';
import { type Browser, test } from '@playwright/test';
import { order } from '../support/questions.ts';
import { expect, type Tenant, tenant } from '../support/tenants.ts';
import { connector, fill, liftLimits, scaled, times } from './load.ts';
import { firstRow, missedTargets, percentile, probing, report, tabMegabytes, timed, untilRow } from './measure.ts';

const ORDERS = scaled(1_000_000);
const KEYS = scaled(1_000_000);
const STREAMS = scaled(10_000);
const CONNECTIONS = scaled(10_000);
const TAIL_RATE = 50_000;
const TAIL_SECONDS = Math.max(3, scaled(60));
const NEIGHBOUR_MS = Math.max(2_000, scaled(15_000));

const many = (count: number, what: string) => `${count.toLocaleString('en')} ${what}`;

let big: Tenant;
let client: NatsConnection;
let manager: JetStreamManager;

test.beforeAll(async ({ browser }) => {
  test.setTimeout(600_000);
  big = await tenant(browser, 'bench');
  await liftLimits(browser, big);
  client = await big.connect();
  manager = await jetstreamManager(client, { timeout: 120_000 });
});

test.afterAll(async () => {
  await client.close();
  await big.context.close();
  expect(missedTargets(), 'missed targets').toEqual([]);
});

test('search', async ({ browser }) => {
  const other = await tenant(browser, 'neighbour');
  await other.call('POST', `/accounts/${other.account}/streams`, {
    name: 'QUIET',
    subjects: ['quiet'],
    max_bytes: 10_000_000,
  });
  const theirs = await other.connect();
  await other.context.close();
  const js = jetstream(theirs, { timeout: 60_000 });
  const p99During = async (work: () => Promise<unknown>) =>
    percentile(await probing(() => js.publish('quiet', 'x'.repeat(128)), 2, work), 0.99);

  // A work queue without direct gets, and its oldest order, for which a search from the newest reads everything.
  await manager.streams.add({
    name: 'ORDERS',
    subjects: ['orders.>'],
    retention: RetentionPolicy.Workqueue,
    allow_direct: false,
  });
  await fill(client, ORDERS, (n) => [order(n).subject, order(n).json]);
  expect((await manager.streams.info('ORDERS')).state.messages).toBe(ORDERS);
  const { page } = big;
  const row = page.getByRole('button', { name: 'Show message 1', exact: true });
  const find = (q: string, cel: boolean) =>
    untilRow(page, big.url(`/streams/ORDERS?cel=${cel}&q=${encodeURIComponent(q)}`), row);
  const { id } = order(1);
  const among = `one order among ${ORDERS.toLocaleString('en')}`;
  report(`${among}, by text`, (await find(id, false)) / 1000, 's', 10);
  report(`${among}, by CEL on its id`, (await find(`json.id == "${id}"`, true)) / 1000, 's', 10);
  report(
    `${among}, by CEL that must parse every message`,
    (await find('json.total < 0.5 && seq < 2', true)) / 1000,
    's',
  );

  // Through the API: the browser of whoever searches does not run on the service's cores.
  await page.goto('about:blank');
  const searchAgainAndAgain = async () => {
    const until = performance.now() + NEIGHBOUR_MS;
    for (let after = ''; performance.now() < until;) {
      const path = `/accounts/${big.account}/streams/ORDERS/messages?last=25&text=${id}${after && `&page[after]=${after}`}`;
      const [found] = await Promise.all([big.call<{ page: { next: string | null } }>('GET', path), sleep(60)]);
      after = found.page.next ?? '';
    }
  };
  await p99During(() => sleep(NEIGHBOUR_MS));
  const quiet = await p99During(() => sleep(NEIGHBOUR_MS));
  const busy = await p99During(searchAgainAndAgain);
  report('another tenant’s p99 of acknowledged publishes, quiet', quiet, 'ms');
  report('the same during searches', busy, 'ms');
  report('their ratio', busy / quiet, '×', 2);
  await theirs.close();
  await manager.streams.delete('ORDERS');
});

test('keys', async () => {
  const bucket = await new Kvm(client).create('users', { timeout: 120_000 });
  const key = (n: number) => `user.u${String(n).padStart(7, '0')}`;
  await fill(client, KEYS, (n) => [`$KV.users.${key(n)}`, '{"plan":"pro"}']);
  expect((await manager.streams.info('KV_users')).state.num_subjects).toBe(KEYS);
  const last = key(KEYS);
  const cases: [what: string, typed: string, expected: string][] = [
    ['all', '', key(1)],
    ['the last by its name', last, last],
    ['by a prefix', last.slice(0, -1), last],
    ['the last by a part', last.slice('user.'.length), last],
  ];
  for (const [what, typed, expected] of cases) {
    const row = big.page.getByRole('button', { name: expected, exact: true });
    await firstRow(`${many(KEYS, 'keys')}, ${what}`, big.page, big.url(`/kv/users?q=${typed}`), row);
  }
  await big.page.goto('about:blank');
  await bucket.destroy();
});

async function measureTail(browser: Browser, what: string, path: string): Promise<void> {
  const page = await big.goto(path);
  const status = page.getByRole('group', { name: 'Live tail' });
  await expect(status).toContainText('Live');
  await page.evaluate(`window.longest = 0; let last = performance.now();
    setInterval(() => { window.longest = Math.max(window.longest, performance.now() - last - 20); last = performance.now(); }, 20)`);
  const messages = TAIL_RATE * TAIL_SECONDS;
  let memory = 0;
  let publishing = 0;
  const calls: number[] = [];
  const look = async () => {
    memory = Math.max(memory, await tabMegabytes(browser));
    calls.push(await timed(() => big.call('GET', '/me')));
  };
  await probing(look, 1000, async () => {
    publishing = await timed(() =>
      big.must('bench', 'pub', 'flood', `--msgs=${messages}`, `--throughput=${TAIL_RATE}`, '--no-progress'),
    );
  });
  const longest = await page.evaluate<number>('window.longest');
  const counted = async () => {
    const [, shown = '', dropped = ''] = /([\d,]+) shown, ([\d,]+) dropped/.exec(await status.innerText()) ?? [];
    return Number(shown.replaceAll(',', '')) + Number(dropped.replaceAll(',', ''));
  };
  const expected = path.startsWith('/streams')
    ? async () => (await manager.streams.info('FLOOD')).state.last_seq
    : () => Promise.resolve(messages);
  await expect
    .poll(async () => (await expected()) - (await counted()), {
      message: 'messages that are neither shown nor dropped',
    })
    .toBe(0);
  report(`${what}: messages a second, all shown or counted`, (await counted()) / (publishing / 1000), '');
  report(`${what}: longest time for which the page did not respond`, longest, 'ms', 200);
  report(`${what}: most memory of the tab`, memory, 'MB', 300);
  report(`${what}: slowest other call of the API`, Math.max(...calls), 'ms');
  await page.goto('about:blank');
}

test('tail', async ({ browser }) => {
  await measureTail(browser, 'tail of a subject', '/messages?subject=flood');
  await manager.streams.add({ name: 'FLOOD', subjects: ['flood'] });
  await measureTail(browser, 'tail of a stream', '/streams/FLOOD?from=live');
  await manager.streams.delete('FLOOD');
});

test('connections', async () => {
  const open: NatsConnection[] = [];
  const connect = connector(readFileSync(big.creds, 'utf8'));
  await times(CONNECTIONS, 25, async () => open.push(await connect()));
  const total = async () =>
    (await big.call<{ total: number }>('GET', `/accounts/${big.account}/connections?page[size]=1`)).total;
  await expect.poll(total).toBeGreaterThanOrEqual(CONNECTIONS);
  await firstRow(
    many(CONNECTIONS, 'connections'),
    big.page,
    big.url('/connections'),
    big.page.locator('tr[id^="row-"]').first(),
  );
  await big.page.goto('about:blank');
  await Promise.all(open.map((connection) => connection.close()));
});

test('streams', async () => {
  const name = (n: number) => `S${String(n).padStart(5, '0')}`;
  await times(STREAMS, 16, (n) => manager.streams.add({ name: name(n), subjects: [`s.${n}`] }));
  await firstRow(
    many(STREAMS, 'streams'),
    big.page,
    big.url('/streams'),
    big.page.getByRole('link', { name: /^S\d{5}$/ }).first(),
  );
  await big.page.goto('about:blank');
  await times(STREAMS, 16, (n) => manager.streams.delete(name(n)));
});
