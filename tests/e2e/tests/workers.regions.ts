import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { Application, buildGoApplication } from '../support/applications.ts';
import { seriousFindings } from '../support/axe.ts';
import { expectAsDocumented } from '../support/contract.ts';
import { nodesMayLog } from '../support/faults.ts';
import { nats, store } from '../support/nats.ts';
import { addresses, region } from '../support/stack.ts';
import { apiTenant, confirmByName, expect, type Tenant, test } from '../support/tenants.ts';
import { buildGoWorker, killWorkers, startWorker } from '../support/workers.ts';

test.describe.configure({ mode: 'serial' });

const STREAMS = ['ORDERS', 'QUEUE', 'KV_settings', 'OBJ_files'];
/** Messages of each application before a failover. None of these may be repeated. */
const OLD_WORK = 30;

let who: Tenant;
let applications: Application[] = [];
const hooked: string[] = [];
const webhook = createServer((request, response) => {
  void text(request).then((body) => {
    hooked.push(body);
    response.end();
  });
});

const urlOf = (name: string): string => addresses().regions.find((one) => one.name === name)?.client ?? '';
const get = <T>(path: string) => who.call<T>('GET', `/accounts/${who.account}${path}`);
const post = <T>(path: string, body: object = {}) => who.call<T>('POST', `/accounts/${who.account}${path}`, body);
const until = (path: string, expected: Record<string, unknown>) =>
  expect(async () => expect(await get(path)).toMatchObject(expected)).toPass({ timeout: 90_000 });
const lastSeq = async (stream: string) =>
  Number((await get<{ state: { last_seq: string } }>(`/streams/${stream}`)).state.last_seq);

async function send(method: string, path: string, more: Record<string, string> = {}, data = ''): Promise<string> {
  const { csrf_token: token } = await who.call<{ csrf_token: string }>('GET', '/me');
  const headers = { 'X-CSRF-Token': token, Origin: addresses().console, ...more };
  const url = `${addresses().api}/accounts/${who.account}${path}`;
  const answer = await who.page.request.fetch(url, { method, headers, ...(data ? { data } : {}) });
  expect(answer.ok(), await answer.text()).toBe(true);
  return answer.text();
}

const upload = (name: string) =>
  send('PUT', `/objects/files/contents/${name}`, { 'Content-Type': 'application/octet-stream' }, name);

/** Messages that the lost region had acknowledged, but not yet given to the mirror. */
const leftBehind = new Set<object>();

/** Waits until each application has stored more, and has received all that it has stored. */
async function expectAllGoOn(): Promise<void> {
  await Promise.all(
    applications.map(async (app) => {
      const count = app.stored.length + OLD_WORK;
      await expect(() => {
        const about = `${app.language} on ${app.stream}: ${app.errors}`;
        expect(app.stored.length, about).toBeGreaterThanOrEqual(count);
        const due = app.stored.slice(0, count).filter((message) => !leftBehind.has(message));
        expect(
          due.filter(({ id }) => !app.received.includes(id)),
          about,
        ).toEqual([]);
      }).toPass({ timeout: 120_000 });
    }),
  );
}

/** Waits until the mirrors have the messages and positions of this moment. */
async function untilCopied(suffix: string): Promise<void> {
  const now = Date.now();
  for (const stream of STREAMS) {
    const read = () =>
      get<{ mirror: { name: string }; failover: { copied_at: string } }>(`/streams/${stream}${suffix}`);
    const last = await lastSeq((await read()).mirror.name);
    await expect.poll(() => lastSeq(stream + suffix)).toBeGreaterThanOrEqual(last);
    await expect.poll(async () => Date.parse((await read()).failover.copied_at)).toBeGreaterThan(now);
  }
}

function expectNoOldWorkRepeated(when: string): void {
  for (const app of applications) {
    const lost = app.stored.filter((message) => leftBehind.has(message)).length;
    process.stdout.write(
      `${when}, ${app.language} on ${app.stream}: ${app.repeated} of ${app.stored.length} repeated, ${lost} left behind\n`,
    );
    const old = app.stored.slice(0, OLD_WORK).map(({ id }) => id);
    expect(app.received.filter((id) => old.includes(id))).toHaveLength(OLD_WORK);
  }
}

async function expectTakenAlong(stream: string, from: string): Promise<void> {
  await until('/snapshot-schedules', { data: [{ stream }] });
  expect(await get('/snapshot-schedules/ORDERS')).toMatchObject({ stream: 'ORDERS' });
  await until('/alerts', {
    data: expect.arrayContaining([
      expect.objectContaining({ state: 'firing', target: expect.objectContaining({ name: stream }) }),
    ]),
  });
  await store(urlOf(from), who.creds, 'ORDERS.hook', stream);
  await expect.poll(() => hooked).toContain(stream);
  await until('/connectors', { data: [{ stream: 'ORDERS', status: { state: 'running', lag: 0 } }] });
  expect(await get(`/streams/${stream}/consumers/go`)).toMatchObject({ dead_letter_subject: 'dead.ORDERS.go' });

  await who.call('PUT', `/accounts/${who.account}/kv/settings/entries/live`, { value: stream });
  expect(await get('/kv/settings/entries/live')).toMatchObject({ bucket: 'settings', value: stream });
  await upload(stream);
  for (const name of ['first', stream]) expect(await send('GET', `/objects/files/contents/${name}`)).toBe(name);
  expect((await nats(urlOf(from), who.creds, 'object', 'ls', 'files')).output).toContain(stream);
}

// A node logs this while the other region is down.
test.beforeEach(() => nodesMayLog(/Error connecting to gateway/));

test.beforeAll(async ({ browser }) => {
  who = await apiTenant(browser, 'workers');
  await who.call('PATCH', `/accounts/${who.account}`, { regions: ['east', 'west'] });
  await until('', { sync: { state: 'synced' }, pending_regions: [] });
  await once(webhook.listen(0, '127.0.0.1'), 'listening');
});

test.afterAll(async () => {
  for (const app of applications) app.stop();
  killWorkers();
  webhook.close();
  await who.context.close();
});

test("a killed worker's held message goes to a worker in the other region", async () => {
  buildGoWorker();
  await post('/streams', { name: 'JOBS', subjects: ['jobs.>'] });
  for (const [from, to] of [
    ['east', 'west'],
    ['west', 'east'],
  ] as const) {
    await post('/streams/JOBS/consumers', { name: from, filter_subject: `jobs.${from}`, hold: '15m', ack_wait: '10m' });
    const first = await startWorker('go', urlOf(from), who.creds, from, { seconds: 600 });
    await who.store(`jobs.${from}`, 'job');
    await expect.poll(() => first.deliveries).toHaveLength(1);
    const second = await startWorker('go', urlOf(to), who.creds, from, { seconds: 0 });
    expect(await get(`/streams/JOBS/consumers/${from}`)).toMatchObject({ ack_wait: expect.stringMatching(/^10m/) });

    const killed = Date.now();
    first.kill();

    await expect.poll(() => second.deliveries).toMatchObject([{ count: 2 }]);
    process.stdout.write(`from ${from} to ${to}: ${((second.deliveries[0]?.at ?? NaN) - killed) / 1000} s\n`);
  }
  killWorkers();
  await who.must('stream', 'rm', 'JOBS', '--force');
});

test('a stream, a work queue and buckets are mirrored with their consumers', async () => {
  await post('/streams', { name: 'ORDERS', subjects: ['ORDERS.*'] });
  await post('/streams', { name: 'QUEUE', subjects: ['QUEUE.*'], retention: 'workqueue' });
  await post('/kv', { name: 'settings' });
  await post('/objects', { name: 'files' });
  await upload('first');
  await post('/snapshot-schedules', { stream: 'ORDERS', every: '24h', keep: 2 });
  await post('/alert-rules', {
    name: 'any',
    stream: 'ORDERS',
    metric: 'stream_messages',
    threshold: 1,
    duration: '0s',
  });
  const url = `http://localhost:${(webhook.address() as AddressInfo).port}/`;
  await post('/connectors', {
    name: 'hook',
    type: 'webhook_out',
    stream: 'ORDERS',
    filter_subjects: ['ORDERS.hook'],
    webhook: { url },
  });
  await who.store('ORDERS.hook', 'first');
  await expect.poll(() => hooked).toEqual(['first']);

  buildGoApplication();
  applications = [
    ...['ORDERS', 'QUEUE', 'KV_settings'].map((stream) => new Application('go', stream, who.creds)),
    ...['ORDERS', 'QUEUE'].map((stream) => new Application('java', stream, who.creds)),
  ];
  for (const stream of STREAMS) await post(`/streams/${stream}/actions/mirror`, { region: 'west', failover: true });
  await expectAllGoOn();
  await post('/streams/ORDERS/consumers/go/actions/set-up-dead-letters');
  await post('/streams/ORDERS/consumers', { name: 'picky', filter_subject: 'ORDERS.hook' });
  await post('/streams/ORDERS/consumers/picky/actions/set-up-dead-letters');
  await who.must('consumer', 'next', 'ORDERS', 'picky', '--term');
  await until('/dead-letters', { data: [{ consumer: 'picky' }] });
  await untilCopied('_WEST');

  expect(await get('/streams/QUEUE_WEST/consumers')).toMatchObject({
    data: [
      { name: 'go', standby: true },
      { name: 'java', standby: true },
    ],
  });
  await expectAsDocumented(who.page, '/accounts/{account}/streams/{stream}', {
    account: who.account,
    stream: 'QUEUE_WEST',
  });
});

test('publishers, workers and a watcher go on when their region is lost and the mirrors are promoted', async () => {
  region('kill', 'east');
  await until('/streams', { missing_regions: ['east'] });
  for (const app of applications) {
    const origin = await get<{ mirror_last_seq: string }>(`/streams/${app.stream}_WEST/origin`);
    const copied = Number(origin.mirror_last_seq);
    for (const message of app.stored) if (message.seq > copied) leftBehind.add(message);
  }

  const page = await who.goto('/streams/ORDERS_WEST');
  await page.getByRole('button', { name: 'Promote mirror' }).click();
  await expect(page.getByRole('table', { name: 'Copied consumers' })).toContainText('java');
  await expect(page.getByRole('dialog')).toContainText('Dead letters of go, picky will wait');
  await expect(page.getByRole('dialog').getByRole('link', { name: 'hook' })).toBeVisible();
  expect(await seriousFindings(page)).toEqual([]);
  await confirmByName(page, 'Promote mirror', 'ORDERS_WEST');
  await who.goto('/kv/settings_WEST');
  await page.getByRole('button', { name: 'Promote mirror' }).click();
  await confirmByName(page, 'Promote mirror', 'KV_settings_WEST');
  for (const stream of ['QUEUE', 'OBJ_files']) await post(`/streams/${stream}_WEST/actions/promote`);

  await expectAllGoOn();
  expectNoOldWorkRepeated('after the failover');
  expect(await get('/streams/QUEUE_WEST')).toMatchObject({ retention: 'workqueue', former_names: ['QUEUE'] });
});

test('the schedule, connector, alert rule, dead-letter settings and bucket contents have gone along', async () => {
  await expectTakenAlong('ORDERS_WEST', 'west');
});

test('the superseded origins are read and deleted while the work goes on', async () => {
  region('start', 'east');
  for (const stream of STREAMS) await until(`/streams/${stream}`, { superseded_by: { stream: `${stream}_WEST` } });
  expect(await lastSeq('ORDERS')).toBeLessThan(await lastSeq('ORDERS_WEST'));
  expect(await get('/streams/ORDERS/messages/1')).toMatchObject({ subject: 'ORDERS.hook' });

  for (const stream of STREAMS) {
    const { etag, state } = await get<{ etag: string; state: { messages: string } }>(`/streams/${stream}`);
    // A stream with messages can be restored at first.
    if (state.messages !== '0') await send('DELETE', `/streams/${stream}`, { 'If-Match': etag });
    if (stream === 'ORDERS') await expectAllGoOn();
    await send('DELETE', `/streams/${stream}?permanent=true`, { 'If-Match': etag });
  }
  await expectAllGoOn();
  await expect(post('/streams', { name: 'ORDERS' })).rejects.toThrow(/already_exists/);
});

test('a dead letter from before the failover is listed and redriven', async () => {
  expect(await get('/dead-letters?stream=ORDERS_WEST&consumer=picky')).toMatchObject({ data: [{ stream: 'ORDERS' }] });
  await post('/streams/ORDERS/consumers/picky/actions/redrive', { all: true });
  expect(await who.must('consumer', 'next', 'ORDERS', 'picky', '--count', '2', '--raw')).toContain('first');
});

test('failing back is the same procedure, also when a NATS client promotes', async () => {
  for (const name of STREAMS) await post(`/streams/${name}_WEST/actions/mirror`, { region: 'east', name });
  await untilCopied('');

  for (const name of STREAMS)
    expect(await who.must('req', `$JS.API.STREAM.PROMOTE.${name}`, '{}')).not.toContain('"error"');

  await expectAllGoOn();
  expectNoOldWorkRepeated('after the failback');
  await until('/streams/ORDERS_WEST', { superseded_by: { region: 'east', stream: 'ORDERS' } });
  await expectTakenAlong('ORDERS', 'east');
  expect(hooked).toEqual(['first', 'ORDERS_WEST', 'ORDERS']);
});
