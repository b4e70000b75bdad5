import { killUnderLoad, node, nodeUrls } from '../support/stack.ts';
import { apiTenant, expect, type Tenant, test } from '../support/tenants.ts';
import {
  buildGoWorker,
  killWorkers,
  type Language,
  LANGUAGES,
  startWorker,
  type Work,
  type Worker,
} from '../support/workers.ts';

const HANG: Work = { seconds: 3600 };
const NODES = ['node-a', 'node-b', 'node-c'];

let team: Tenant;
let stream: string;
let leader: string;
let urls: { leader: string; second: string; third: string };

test.beforeAll(buildGoWorker);
test.beforeEach(async ({ browser }) => {
  team = await apiTenant(browser, 'workers');
  const account = `/accounts/${team.account}`;
  stream = `${account}/streams/JOBS`;
  await team.call('POST', `${account}/streams`, { name: 'JOBS', subjects: ['jobs.*'], num_replicas: 3 });
  await team.call('POST', `${account}/streams`, { name: 'DEAD', subjects: ['dead.*'], num_replicas: 3 });
  ({ leader } = (await team.call<{ cluster: { leader: string } }>('GET', stream)).cluster);
  const all = nodeUrls();
  const after = (steps: number) => all[(NODES.indexOf(leader) + steps) % 3] ?? '';
  urls = { leader: after(0), second: after(1), third: after(2) };
});
test.afterEach(async () => {
  killWorkers();
  await team.context.close();
});

const eachLanguage = <T>(run: (language: Language) => Promise<T>) => Promise.all(LANGUAGES.map(run));
const counts = (worker: Worker) => () => worker.deliveries.map(({ count }) => count);
const secondsTo = (worker: Worker, delivery: number, since = worker.deliveries[delivery - 1]?.at ?? NaN) =>
  ((worker.deliveries[delivery]?.at ?? NaN) - since) / 1000;
const report = (line: string) => process.stdout.write(`    ${line}\n`);

/** Creates a consumer by REST, and publishes its jobs. */
async function queue(language: Language, purpose: string, jobs: number, settings: object) {
  const name = `${language}-${purpose}`;
  await team.call('POST', `${stream}/consumers`, { name, filter_subject: `jobs.${name}`, ...settings });
  await team.must('pub', `jobs.${name}`, 'job', '--jetstream', '--count', String(jobs));
  return {
    start: (url: string, work: Work) => startWorker(language, url, team.creds, name, work),
    info: async () => JSON.parse(await team.must('consumer', 'info', 'JOBS', name, '--json')) as object,
  };
}

const doneOnce = (jobs: number) => ({ num_ack_pending: 0, delivered: { consumer_seq: jobs } });

test('settings made by REST stay when the worker declares its consumer', async () => {
  await eachLanguage(async (language) => {
    const jobs = await queue(language, 'declared', 1, {
      ack_wait: '5m',
      max_deliver: 3,
      key_token: 2,
      dead_letter_subject: 'dead.a',
    });
    await jobs.start(urls.second, HANG);
    const metadata = { 'penstock.key_token': '2', 'penstock.dead_letter_subject': 'dead.a' };
    expect(await jobs.info()).toMatchObject({ config: { ack_wait: 300e9, max_deliver: 3, metadata } });
  });
});

test("another worker gets a killed worker's job long before ack_wait", async () => {
  await eachLanguage(async (language) => {
    const jobs = await queue(language, 'killed', 1, { hold: '15m', ack_wait: '10m' });
    const first = await jobs.start(urls.second, HANG);
    await expect.poll(counts(first)).toEqual([1]);
    const second = await jobs.start(urls.third, HANG);
    const killed = Date.now();
    first.kill();
    await expect.poll(counts(second)).toEqual([2]);
    report(`${language}: the job ran again after ${secondsTo(second, 0, killed)} s`);
  });
});

test('hung workers lose the job at the bound, until it is one dead letter', async () => {
  await eachLanguage(async (language) => {
    const dead = `dead.${language}`;
    const jobs = await queue(language, 'hung', 1, {
      hold: '5s',
      ack_wait: '10m',
      max_deliver: 2,
      dead_letter_subject: dead,
    });
    await jobs.start(urls.second, HANG);
    await jobs.start(urls.third, HANG);
    await expect.poll(jobs.info).toMatchObject({ num_ack_pending: 0, delivered: { consumer_seq: 2 } });
    expect(JSON.parse(await team.must('stream', 'subjects', 'DEAD', '--json'))).toMatchObject({ [dead]: 1 });
  });
});

test('a killed leader repeats no job, and keeps the nak delays', async () => {
  const teams = await eachLanguage(async (language) => {
    const away = await queue(language, 'away', 1, { hold: '15m', ack_wait: '10s' });
    const failing = await queue(language, 'failing', 1, { nak_delay: ['1s', '10s', '1m'], ack_wait: '10m' });
    await expect.poll(counts(await away.start(urls.second, HANG))).toEqual([1]);
    await away.start(urls.third, HANG);
    return { away, failing };
  });
  const naking = await Promise.all(
    teams.map(({ failing }) => failing.start(urls.second, { seconds: 0, answer: 'nak' })),
  );
  for (const worker of naking) await expect.poll(counts(worker)).toEqual([1, 2, 3]);
  expect(await team.call('GET', stream)).toMatchObject({ cluster: { leader } });

  await killUnderLoad(leader);
  try {
    for (const worker of naking) {
      await expect.poll(counts(worker), { timeout: 100_000 }).toEqual([1, 2, 3, 4]);
      expect(secondsTo(worker, 3)).toBeGreaterThan(50);
      report(`naks returned after ${[1, 2, 3].map((delivery) => secondsTo(worker, delivery)).join(', ')} s`);
    }
  } finally {
    node('start', leader);
  }
  for (const { away } of teams) expect(await away.info()).toMatchObject({ delivered: { consumer_seq: 1 } });
});

test("a job comes again after ack_wait when the worker's node dies", async () => {
  const teams = await eachLanguage(async (language) => {
    const jobs = await queue(language, 'cut', 1, { hold: '15m', ack_wait: '10s' });
    const lost = await jobs.start(urls.second, HANG);
    await expect.poll(counts(lost)).toEqual([1]);
    return { language, lost, spare: await jobs.start(urls.third, HANG) };
  });
  const follower = NODES[(NODES.indexOf(leader) + 1) % 3] ?? '';
  await killUnderLoad(follower);
  const killed = Date.now();
  try {
    // These would reconnect, and take their job again into a buffer that they never read.
    for (const { lost } of teams) lost.kill();
    for (const { language, spare } of teams) {
      await expect.poll(counts(spare)).toEqual([2]);
      report(`${language}: the job ran again after ${secondsTo(spare, 0, killed)} s`);
    }
  } finally {
    node('start', follower);
  }
});

test('slow jobs and a large prefetch are delivered once', async () => {
  test.setTimeout(700_000);
  await eachLanguage(async (language) => {
    const slow = await queue(language, 'slow', 3, { hold: '15m', backoff: ['2s', '10s', '30s'], max_deliver: 4 });
    const many = await queue(language, 'many', 500, { hold: '15m', ack_wait: '5s' });
    await slow.start(urls.second, { seconds: 50, prefetch: 500 });
    const worker = await many.start(urls.third, { seconds: 1, prefetch: 500 });
    await expect.poll(counts(worker), { timeout: 600_000 }).toHaveLength(500);
    expect(await slow.info()).toMatchObject(doneOnce(3));
    await expect.poll(many.info).toMatchObject(doneOnce(500));
  });
});
