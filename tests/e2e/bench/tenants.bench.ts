import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { jetstream } from '@nats-io/jetstream';
import type { NatsConnection } from '@nats-io/transport-node';
import { expect, test } from '@playwright/test';
import { status } from '../support/stack.ts';
import { times } from './load.ts';
import { missedTargets, percentile, report, timed } from './measure.ts';
import { call, failed, failedCalls, say } from './tenants/calls.ts';
import { gaps } from './tenants/history.ts';
import { type Account, ask, connect, grow, population } from './tenants/population.ts';
import { cpuSeconds, liveHeapMiB, residentMiB, threads } from './tenants/processes.ts';

const SIZES = (process.env.PENSTOCK_BENCH_ACCOUNTS ?? '1000,10000')
  .split(',')
  .map(Number)
  .sort((a, b) => a - b);
const SECONDS = Number(process.env.PENSTOCK_BENCH_SECONDS ?? 120);
const WARM_UP_SECONDS = Math.min(30, SECONDS);
const CALLS_PER_SECOND = 10;
const PUBLISH_EVERY_SECONDS = 10;
/** Of the active accounts, and as many of the idle ones. */
const HISTORIES = 100;
const READS = ['/streams', '/streams/S', '/streams/S/consumers/C', '/connect-info'];

interface Service {
  name: string;
  pid: number;
  log: string;
}

test('tenants', async ({ browser }) => {
  test.setTimeout(0);
  // The nodes of a kept home have just restarted, which leaves a gap in the rates of its accounts.
  const kept = population().length;
  const started = Date.now();
  const services = status().services.flatMap(({ name, pid, log }) =>
    pid && !/keycloak|mail/.test(name) ? [{ name, pid, log }] : [],
  );
  const controlPlane = services.find(({ name }) => name === 'control-plane');
  if (!controlPlane) throw new Error('the control plane does not run');
  let mostThreads = 0;
  const watch = setInterval(() => (mostThreads = Math.max(mostThreads, threads(controlPlane.pid))), 500).unref();
  const p99s: number[] = [];
  for (const size of SIZES) {
    if (size < kept) {
      say(`skipping ${size} accounts: the home already has ${kept}`);
      continue;
    }
    report(`${size}: set-up`, (await timed(() => grow(browser, size))) / 1000, 's');
    const accounts = population();
    const clients = await activate(accounts);
    await load(accounts, clients, WARM_UP_SECONDS);
    p99s.push(await measure(size, services, () => load(accounts, clients, SECONDS)));
    await checkHistory(size, accounts.slice(kept), started);
    await Promise.all(clients.map((client) => client.close()));
    reportMemory(size, services);
    report(`${size}: most threads of the control plane`, mostThreads, '', 300);
    report(`${size}: failed calls`, failedCalls(), '', 1);
  }
  clearInterval(watch);
  expect(p99s, 'measured sizes').not.toEqual([]);
  if (p99s.length > 1) report('API p99, largest size over smallest', (p99s.at(-1) ?? NaN) / (p99s[0] ?? NaN), '', 2);
  expect(missedTargets(), 'missed targets').toEqual([]);
});

/** Connects a client for each active account, which consumes and acknowledges its stream. */
async function activate(accounts: Account[]): Promise<NatsConnection[]> {
  const credentials = accounts.flatMap(({ creds }) => creds ?? []);
  const clients: NatsConnection[] = [];
  await times(credentials.length, 4, async (n) => {
    const client = await connect(credentials[n] ?? '', n);
    clients.push(client);
    const consumer = await jetstream(client).consumers.get('S', 'C');
    await consumer.consume({
      callback: (message) => {
        message.ack();
      },
    });
  });
  say(`${clients.length} of ${accounts.length} accounts are active`);
  return clients;
}

/** Starts `work` at an even rate, whether or not earlier calls have ended. */
async function paced(perSecond: number, seconds: number, work: (n: number) => Promise<void>): Promise<void> {
  const began = performance.now();
  const running: Promise<void>[] = [];
  for (let n = 0; n < perSecond * seconds; n++) {
    await sleep(Math.max(0, began + (n * 1000) / perSecond - performance.now()));
    running.push(work(n).catch(failed));
  }
  await Promise.all(running);
}

/** Clients publish while the REST API is called for random accounts, idle ones too. Returns the times of those calls. */
async function load(accounts: Account[], clients: NatsConnection[], seconds: number): Promise<number[]> {
  const latencies: number[] = [];
  await Promise.all([
    paced(clients.length / PUBLISH_EVERY_SECONDS, seconds, async (n) => {
      const client = clients[n % clients.length];
      if (client) await ask(client, 's', { n, text: 'x'.repeat(100) });
    }),
    paced(CALLS_PER_SECOND, seconds, async (n) => {
      const account = accounts[Math.floor(Math.random() * accounts.length)];
      if (account)
        latencies.push(
          await timed(() => call(account.token, `/accounts/${account.id}${READS[n % READS.length] ?? ''}`)),
        );
    }),
  ]);
  return latencies;
}

/** Reports CPU and latency during `work`, and returns the p99. */
async function measure(size: number, services: Service[], work: () => Promise<number[]>): Promise<number> {
  say(`measuring for ${SECONDS} s`);
  const before = services.map((service) => ({ ...service, cpu: cpuSeconds(service.pid) }));
  const latencies = await work();
  for (const { name, pid, cpu } of before)
    report(`${size}: ${name}, CPU of one core`, (100 * (cpuSeconds(pid) - cpu)) / SECONDS, '%');
  report(`${size}: API p50`, percentile(latencies, 0.5), 'ms');
  report(`${size}: API p99`, percentile(latencies, 0.99), 'ms');
  return percentile(latencies, 0.99);
}

async function checkHistory(size: number, accounts: Account[], from: number): Promise<void> {
  const spread = (all: Account[]) => all.filter((_, n) => n % Math.ceil(all.length / HISTORIES) === 0);
  const chosen = [...spread(accounts.filter(({ creds }) => creds)), ...spread(accounts.filter(({ creds }) => !creds))];
  const { checked, missing } = await gaps(chosen, from);
  if (checked === 0) say('history is not checked: no account of this run has a whole minute of it');
  else report(`${size}: gaps in ${checked} minutes of history of ${chosen.length} accounts`, missing, '', 1);
}

function reportMemory(size: number, services: Service[]): void {
  for (const { name, pid, log } of services.filter((service) => service.name !== 'postgres')) {
    const warnings = readFileSync(log, 'utf8').match(/ (WARN|ERROR) |\[(WRN|ERR)]/g)?.length ?? 0;
    say(
      `${size}: ${name} has ${threads(pid)} threads, ${residentMiB(pid).toFixed(0)} MiB resident, ${liveHeapMiB(pid).toFixed(0)} MiB of live heap and ${warnings} warnings in its log`,
    );
  }
}
