import { seriousFindings } from '../support/axe.ts';
import { nodesMayLog } from '../support/faults.ts';
import { nats, store } from '../support/nats.ts';
import { addresses, region } from '../support/stack.ts';
import { apiTenant, confirmByName, expect, type Tenant, test } from '../support/tenants.ts';

test.describe.configure({ mode: 'serial' });

const SUBJECTS = { ORDERS: 'ORDERS', QUEUE: 'QUEUE', KV_settings: '$KV.settings.key' };
const STREAMS = Object.keys(SUBJECTS);
const AUTOSCALED = '/streams/QUEUE/consumers/worker?include_status=true';
/** The side stream of an attempt that has failed. As a mirror it would take the new queue's jobs. */
const LEFT_OVER = 'UNCOPIED_QUEUE_20200101000000';

let who: Tenant;

const urlOf = (name: string): string => addresses().regions.find((one) => one.name === name)?.client ?? '';
const get = <T>(path: string) => who.call<T>('GET', `/accounts/${who.account}${path}`);
const post = <T>(path: string, body: object = {}) => who.call<T>('POST', `/accounts/${who.account}${path}`, body);
const until = (path: string, expected: Record<string, unknown>) =>
  expect(async () => expect(await get(path)).toMatchObject(expected)).toPass({ timeout: 90_000 });

const untilSucceeded = ({ id }: { id: string }) =>
  expect.poll(() => who.call('GET', `/operations/${id}`), { timeout: 90_000 }).toMatchObject({ state: 'succeeded' });

async function streamNames(prefix: string): Promise<string[]> {
  const { data } = await get<{ data: { name: string }[] }>('/streams');
  return data.map(({ name }) => name).filter((name) => name.startsWith(prefix));
}

async function storeInAll(name: string, text: string): Promise<void> {
  for (const subject of Object.values(SUBJECTS)) await store(urlOf(name), who.creds, subject, text);
}

async function inWest(...args: string[]): Promise<void> {
  const { code, output } = await nats(urlOf('west'), who.creds, ...args);
  expect(code, output).toBe(0);
}

// A node logs this while the other region is down.
test.beforeEach(() => nodesMayLog(/Error connecting to gateway/));

test.beforeAll(async ({ browser }) => {
  who = await apiTenant(browser, 'failback');
  await who.call('PATCH', `/accounts/${who.account}`, { regions: ['east', 'west'] });
  await until('', { sync: { state: 'synced' }, pending_regions: [] });
});

test.afterAll(() => who.context.close());

test('a promotion without its origin says how old its state is, and the lag follows the name', async () => {
  await post('/streams', { name: 'ORDERS', deletion_protection: true });
  await post('/streams', { name: 'QUEUE', retention: 'workqueue' });
  await post('/streams/QUEUE/consumers', { name: 'worker' });
  await post('/kv', { name: 'settings' });
  await storeInAll('east', 'copied');
  for (const stream of STREAMS) {
    await post(`/streams/${stream}/actions/mirror`, { region: 'west', failover: true });
    await until(`/streams/${stream}_WEST`, { state: { messages: '1' }, failover: { age_seconds: expect.any(Number) } });
  }
  await expect(post('/streams/ORDERS/actions/fail-back')).rejects.toThrow(/not superseded/);

  region('kill', 'west');
  await storeInAll('east', 'left behind');
  for (const key of ['late', 'deleted']) await store(urlOf('east'), who.creds, `$KV.settings.${key}`, 'left behind');
  region('kill', 'east');
  region('start', 'west');
  await until('/streams', { missing_regions: ['east'] });

  await expect(post('/streams/ORDERS_WEST/actions/promote', { planned: true })).rejects.toThrow(/state_conflict/);
  for (const stream of STREAMS)
    expect(await post(`/streams/${stream}_WEST/actions/promote`)).toMatchObject({
      origin: { mirror_last_seq: '1', state_age: expect.any(String) },
    });
  await storeInAll('west', 'later');
  await storeInAll('west', 'latest');
  await inWest('kv', 'del', 'settings', 'deleted', '--force');
  await inWest('request', '$JS.API.STREAM.PURGE.KV_settings', '{"filter":"$KV.settings.deleted"}');
  expect(await get('/streams/ORDERS_WEST')).toMatchObject({ state: { messages: '3', num_deleted: 0 } });
  expect(await get(AUTOSCALED)).toMatchObject({ lag_messages: '3' });

  region('start', 'east');
  for (const stream of STREAMS) await until(`/streams/${stream}`, { superseded_by: { stream: `${stream}_WEST` } });
  expect(await get(AUTOSCALED)).toMatchObject({ stream_name: 'QUEUE', lag_messages: '3' });
  await expect(post('/streams/QUEUE/consumers/worker/actions/reset')).rejects.toThrow(/failed over to QUEUE_WEST/);
  await expect(post('/streams/QUEUE/actions/promote')).rejects.toThrow(/superseded by QUEUE_WEST/);
});

test('failing back is one action, keeps what only the old origin has, and leaves a standby', async () => {
  const mirror = { name: 'QUEUE', opt_start_seq: 3, external: { api: '$JS.region-east.API' } };
  await who.must('request', `$JS.API.STREAM.CREATE.${LEFT_OVER}`, JSON.stringify({ name: LEFT_OVER, mirror }));
  const page = await who.goto('/streams/ORDERS');
  await page.getByRole('button', { name: 'Fail back' }).click();
  await expect(page.getByRole('dialog')).toContainText('from sequence 2');
  expect(await seriousFindings(page)).toEqual([]);
  await confirmByName(page, 'Fail back', 'ORDERS');
  for (const stream of ['QUEUE', 'KV_settings'])
    expect(await post(`/streams/${stream}/actions/fail-back`)).toMatchObject({
      kept_from_seq: '2',
      uncopied_messages: stream === 'QUEUE' ? '1' : '3',
    });
  await expect(post('/streams/KV_settings/actions/fail-back')).rejects.toThrow(/state_conflict/);
  await until('/operations', { data: STREAMS.map(() => ({ kind: 'stream.fail_back', state: 'succeeded' })) });

  const { data } = await get<{ data: { name: string }[] }>('/streams');
  const sides = data.filter(({ name }) => name.startsWith('UNCOPIED_') && name !== LEFT_OVER);
  expect(sides).toMatchObject(['3', '1', '1'].map((messages) => ({ state: { messages } })));
  for (const { name } of sides) expect(await who.must('stream', 'get', name, '2')).toContain('left behind');

  await storeInAll('east', 'back');
  expect(await get('/streams/ORDERS')).toMatchObject({
    region: 'east',
    deletion_protection: true,
    state: { messages: '4', num_deleted: 0 },
  });
  expect(await get(AUTOSCALED)).toMatchObject({ lag_messages: '4' });
  expect(await get(`/streams/${LEFT_OVER}`)).toMatchObject({ state: { messages: '0' } });
  expect(await get('/kv/settings/entries/key')).toMatchObject({ value: 'back' });
  expect(await get('/streams/ORDERS')).not.toHaveProperty('placement.cluster');
  for (const name of STREAMS)
    await until(`/streams/${name}_WEST`, { region: 'west', mirror: { name }, failover: { error: null } });
});

test('what was kept aside is published again with one action', async () => {
  const { operation } = await post<{ operation: { id: string } }>('/streams/QUEUE/actions/republish-uncopied');
  await untilSucceeded(operation);
  expect(await get(AUTOSCALED)).toMatchObject({ lag_messages: '5' });
  expect(await streamNames('UNCOPIED_QUEUE_')).toEqual([]);

  const bucket = await post<{ operation: { id: string } }>('/streams/KV_settings/actions/republish-uncopied');
  await expect
    .poll(() => who.call('GET', `/operations/${bucket.operation.id}`))
    .toMatchObject({
      state: 'failed',
      error: expect.stringMatching(/: 1\. .*settings\.deleted may have been deleted/),
    });
  expect(await get('/kv/settings/entries/key')).toMatchObject({ value: 'back' });
  expect(await get('/kv/settings/entries/late')).toMatchObject({ value: 'left behind' });
  await expect(get('/kv/settings/entries/deleted')).rejects.toThrow(/not_found/);
});

test('a script of release 0.5 may delete the standby and mirror again', async () => {
  expect(await post('/streams/QUEUE/actions/mirror', { region: 'west' })).toMatchObject({ name: 'QUEUE_WEST' });
  await who.must('request', '$JS.API.STREAM.DELETE.QUEUE_WEST', '');
  await expect(get('/streams/QUEUE_WEST')).rejects.toThrow(/not_found/);
  await post('/streams/QUEUE/actions/mirror', { region: 'west' });
  await until('/streams/QUEUE_WEST', { state: { messages: '5' }, failover: { age_seconds: expect.any(Number) } });
});

test('after a planned promotion, finished jobs are not kept aside', async () => {
  await post('/streams/QUEUE_WEST/actions/promote', { planned: true });
  await who.must('consumer', 'next', 'QUEUE', 'worker', '--count', '5', '--raw');
  await until('/streams/QUEUE_WEST', { state: { messages: '0' } });

  const begun = await post<{ operation: { id: string } }>('/streams/QUEUE/actions/fail-back');
  expect(begun).toMatchObject({ side_stream: null, uncopied_messages: '0', in_place: true });
  await untilSucceeded(begun.operation);
  expect(await get('/streams/QUEUE')).toMatchObject({ retention: 'workqueue', state: { messages: '0' } });
  expect(await get('/streams/QUEUE_WEST')).toMatchObject({ mirror: { name: 'QUEUE' }, failover: { error: null } });
});

test('an origin that was created again keeps its messages under the sequences that the mirror has', async () => {
  const create = () =>
    post('/streams', { name: 'AGAIN', deletion_protection: false, persist_mode: 'async', num_replicas: 1 });
  await create();
  await store(urlOf('east'), who.creds, 'AGAIN', 'copied');
  await post('/streams/AGAIN/actions/mirror', { region: 'west', failover: true });
  await until('/streams/AGAIN_WEST', { state: { messages: '1' }, failover: { age_seconds: expect.any(Number) } });
  await who.must('stream', 'rm', 'AGAIN', '--force');
  await create();
  await store(urlOf('east'), who.creds, 'AGAIN', 'only here');
  await post('/streams/AGAIN_WEST/actions/promote', { planned: false });
  await until('/streams/AGAIN', { superseded_by: { stream: 'AGAIN_WEST' } });

  const begun = await post<{ side_stream: string; operation: { id: string } }>('/streams/AGAIN/actions/fail-back');
  await untilSucceeded(begun.operation);
  expect(await get('/streams/AGAIN')).toMatchObject({ persist_mode: 'async' });
  expect(await who.must('stream', 'get', begun.side_stream, '1')).toContain('only here');
});
