import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { AckPolicy, jetstream, type JetStreamClient, jetstreamManager } from '@nats-io/jetstream';
import { type Browser, expect, test } from '@playwright/test';
import { staffPage } from '../support/billing.ts';
import { home, penstock, status } from '../support/stack.ts';
import { type Tenant, tenant } from '../support/tenants.ts';
import { assignPro, nodePorts, scaled, times } from './load.ts';
import { report, timed } from './measure.ts';

const MESSAGE_BYTES = 32 << 10;
const STORED = scaled((6 * 2 ** 30) / MESSAGE_BYTES);
const MESSAGES_PER_SECOND = 10e6 / MESSAGE_BYTES;
const AWAY_MS = 45_000;
const MAX_PUBLISH_MS = 60_000;
const BODY = randomBytes(MESSAGE_BYTES);

/** Publishes numbered messages, and repeats each with its id until it is acknowledged. */
class Publisher {
  /** The message's number for each acknowledged sequence. */
  readonly acknowledged = new Map<number, number>();
  sent = 0;
  longestMs = 0;

  constructor(private readonly js: JetStreamClient) {}

  async publish(): Promise<void> {
    const n = ++this.sent;
    const body = Buffer.from(BODY);
    body.writeUInt32BE(n);
    const began = performance.now();
    for (;;) {
      try {
        const { seq } = await this.js.publish('big', body, { msgID: String(n), timeout: 2000 });
        this.acknowledged.set(seq, n);
        this.longestMs = Math.max(this.longestMs, performance.now() - began);
        return;
      } catch (failure) {
        if (performance.now() - began > MAX_PUBLISH_MS) throw failure;
        await sleep(250);
      }
    }
  }

  async publishSteadily(stop: AbortSignal): Promise<void> {
    const began = performance.now();
    const running: Promise<void>[] = [];
    while (!stop.aborted) {
      while (running.length < ((performance.now() - began) / 1000) * MESSAGES_PER_SECOND) running.push(this.publish());
      await sleep(20);
    }
    await Promise.all(running);
  }
}

test('restarts', async ({ browser }) => {
  const nodes = status().services.filter(({ name }) => name.startsWith('node-'));
  const client = await (await proTenant(browser)).connect();
  const manager = await jetstreamManager(client);
  await manager.streams.add({ name: 'BIG', subjects: ['big'], num_replicas: 3 });
  await manager.consumers.add('BIG', { durable_name: 'C', ack_policy: AckPolicy.Explicit });
  const js = jetstream(client);
  const publisher = new Publisher(js);
  const received = new Map<number, number>();
  const consumer = await js.consumers.get('BIG', 'C');
  await consumer.consume({
    expires: 5000,
    callback: (message) => {
      const body = Buffer.from(message.data);
      if (body.subarray(4).equals(BODY.subarray(4))) received.set(message.seq, body.readUInt32BE());
      message.ack();
    },
  });
  report(`storing ${STORED} messages`, (await timed(() => times(STORED, 128, () => publisher.publish()))) / 1000, 's');

  const stop = new AbortController();
  const writing = publisher.publishSteadily(stop.signal);
  for (const [index, { name, pid }] of nodes.entries()) {
    if (!pid) throw new Error(`${name} does not run`);
    publisher.longestMs = 0;
    process.kill(pid, 'SIGTERM');
    await sleep(AWAY_MS);
    report(`${name}: ready after`, (await timed(() => start(name, index))) / 1000, 's');
    report(`${name}: longest publish, with repeats`, publisher.longestMs, 'ms');
  }
  stop.abort();
  await writing;

  await expect.poll(() => received.size, { timeout: 300_000 }).toBe(publisher.sent);
  expect(publisher.acknowledged.size, 'acknowledged sequences').toBe(publisher.sent);
  expect([...publisher.acknowledged].filter(([seq, n]) => received.get(seq) !== n)).toEqual([]);
  const { state, cluster } = await manager.streams.info('BIG');
  expect(state.messages).toBe(publisher.sent);
  expect(cluster?.replicas?.map(({ current }) => current)).toEqual([true, true]);
  report('messages acknowledged, stored and received unchanged', publisher.sent, '');
  await client.close();
});

async function proTenant(browser: Browser): Promise<Tenant> {
  const who = await tenant(browser, 'restarts');
  const path = `/accounts/${who.account}`;
  const staff = await staffPage(browser);
  await assignPro(staff, who, (await who.call<{ organization_id: string }>('GET', path)).organization_id);
  const limits = { jetstream: { storage_bytes: 100 * 2 ** 30 } };
  await expect(() => who.call('PATCH', path, { limits })).toPass({ timeout: 120_000 });
  await expect.poll(async () => (await who.call<{ sync: { state: string } }>('GET', path)).sync.state).toBe('synced');
  await Promise.all([who.context.close(), staff.context().close()]);
  return who;
}

/** Starts a node and waits until it has caught up. */
async function start(name: string, index: number): Promise<void> {
  await promisify(execFile)(penstock, ['node', 'start', name, '--home', home()]);
  const health = `http://127.0.0.1:${nodePorts()[index]?.monitor ?? NaN}/healthz?joined=1`;
  await expect.poll(async () => (await fetch(health)).status, { intervals: [250] }).toBe(200);
}
