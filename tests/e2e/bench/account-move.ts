import { createHash, randomBytes } from 'node:crypto';
import { readFileSync, readlinkSync, rmSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { AckPolicy, jetstream, jetstreamManager } from '@nats-io/jetstream';
import type { NatsConnection } from '@nats-io/transport-node';
import type { Browser, Page } from '@playwright/test';
import { assignPro, times } from './load.ts';
import { probing, report, timed } from './measure.ts';
import { staffPage } from '../support/billing.ts';
import { readerEnvironment } from '../support/guide.ts';
import { outcome } from '../support/nats.ts';
import { addresses, status } from '../support/stack.ts';
import { apiTenant, expect, type Tenant, test } from '../support/tenants.ts';

const MESSAGE_BYTES = 32 << 10;
const ACKNOWLEDGED = 2;
const LONGEST_MS = 3_600_000;
const HEAP_GAP_MS = 10_000;
const MAX_HEAP_GROWTH_MIB = 32;

/** The first stream has most of the data, so that at 5 GiB its entry passes the 4 GiB of a ZIP file without ZIP64. */
function sizesOf(mebibytes: number, streams: number): number[] {
  const messages = (mebibytes * 2 ** 20) / MESSAGE_BYTES;
  return Array.from({ length: streams }, (_, n) =>
    Math.max(ACKNOWLEDGED + 1, Math.ceil(n === 0 ? messages * 0.85 : (messages * 0.15) / (streams - 1))),
  );
}

export async function must(program: string, ...args: string[]): Promise<string> {
  const { code, output, stdout } = await outcome(program, args, undefined, LONGEST_MS);
  expect(code, output).toBe(0);
  return stdout;
}

export async function organisationOf(who: Tenant): Promise<string> {
  return (await who.call<{ organization_id: string }>('GET', `/accounts/${who.account}`)).organization_id;
}

/** The account gets 2 % more storage than its messages take. */
async function sizeAccount(staff: Page, who: Tenant, sizes: number[]): Promise<void> {
  await assignPro(staff, who, await organisationOf(who));
  const path = `/accounts/${who.account}`;
  const storage_bytes = Math.round(sizes.reduce((sum, size) => sum + size) * MESSAGE_BYTES * 1.02);
  const limits = { jetstream: { storage_bytes, streams: sizes.length } };
  await expect(() => who.change(path, { limits })).toPass({ timeout: 120_000 });
  await expect.poll(async () => (await who.call<{ sync: { state: string } }>('GET', path)).sync.state).toBe('synced');
}

/** Stores random bytes, and lets each stream's worker acknowledge the first messages. */
async function fill(who: Tenant, client: NatsConnection, sizes: number[]): Promise<void> {
  const manager = await jetstreamManager(client, { timeout: 60_000 });
  const js = jetstream(client, { timeout: 60_000 });
  for (const [n, size] of sizes.entries()) {
    await who.call('POST', `/accounts/${who.account}/streams`, {
      name: `S${n}`,
      subjects: [`s${n}.*`],
      num_replicas: 1,
    });
    await manager.consumers.add(`S${n}`, { durable_name: 'worker', ack_policy: AckPolicy.Explicit });
    await times(size, 64, (message) => js.publish(`s${n}.${message % 10}`, randomBytes(MESSAGE_BYTES)));
    const worker = await js.consumers.get(`S${n}`, 'worker');
    for await (const message of await worker.fetch({ max_messages: ACKNOWLEDGED })) await message.ackAck();
  }
}

/** For each stream, a digest of every message's sequence, time, subject and payload. */
async function digests(client: NatsConnection, sizes: number[]): Promise<string[]> {
  const all: string[] = [];
  for (const n of sizes.keys()) {
    const hash = createHash('sha256');
    const reader = await jetstream(client, { timeout: 60_000 }).consumers.get(`S${n}`);
    for await (const message of await reader.consume({ max_messages: 200 })) {
      hash.update(`${message.seq} ${message.timestampNanos} ${message.subject}`).update(message.data);
      if (message.info.pending === 0) break;
    }
    await reader.delete();
    all.push(hash.digest('hex'));
  }
  return all;
}

async function metered(who: Tenant): Promise<number> {
  const path = `/orgs/${await organisationOf(who)}/usage?meter=rest_bytes`;
  return Number((await who.call<{ series: { total: string }[] }>('GET', path)).series[0]?.total ?? 0);
}

/** Runs a transfer, and reports its time and the control plane's memory. Needs Linux and a JDK. */
export async function measured(what: string, transfer: () => Promise<unknown>): Promise<void> {
  const pid = status().services.find(({ name }) => name === 'control-plane')?.pid ?? NaN;
  const jcmd = join(dirname(readlinkSync(`/proc/${pid}/exe`)), 'jcmd');
  // The histogram follows a full collection.
  const liveHeap = async () =>
    Number(/^Total +\d+ +(\d+)/m.exec(await must(jcmd, String(pid), 'GC.class_histogram'))?.[1]) / 2 ** 20;
  const resident = () => Number(/^VmRSS:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]) / 1024;
  const before = { heap: await liveHeap(), resident: resident() };
  const heaps: number[] = [];
  const residents: number[] = [];
  const sample = async () => {
    residents.push(resident());
    heaps.push(await liveHeap());
  };
  await probing(sample, HEAP_GAP_MS, async () => report(what, (await timed(transfer)) / 1000, 's'));
  report('  live heap before', before.heap, 'MiB');
  report(`  live heap, highest of ${heaps.length} samples`, Math.max(...heaps), 'MiB');
  report('  resident before', before.resident, 'MiB');
  report('  resident, highest', Math.max(...residents), 'MiB');
  expect(Math.max(...heaps) - before.heap).toBeLessThan(MAX_HEAP_GROWTH_MIB);
}

/** Exports a full account, imports it into another, and checks digests, workers and the meter. */
export async function moveFullAccount(
  browser: Browser,
  mebibytes: number,
  streams: number,
  run = (_: string, transfer: () => Promise<unknown>) => transfer(),
): Promise<void> {
  const sizes = sizesOf(mebibytes, streams);
  test.setTimeout(LONGEST_MS);
  const from = await apiTenant(browser, 'exporting');
  const to = await apiTenant(browser, 'importing');
  const staff = await staffPage(browser);
  await sizeAccount(staff, from, sizes);
  await sizeAccount(staff, to, sizes);
  await staff.context().close();
  const [old, fresh] = [await from.connect(), await to.connect()];
  await fill(from, old, sizes);
  const file = test.info().outputPath('account.zip');
  const curl = async (who: Tenant, ...args: string[]) => {
    const token = `Authorization: Bearer ${(await readerEnvironment(who)).PENSTOCK_TOKEN ?? ''}`;
    return must(
      'curl',
      '-sS',
      '--fail-with-body',
      '-H',
      token,
      ...args,
      `${addresses().api}/accounts/${who.account}/data`,
    );
  };

  let answer = '';
  await run('export', () => curl(from, '-o', file));
  await run('import', async () => (answer = await curl(to, '-X', 'POST', '-T', file)));

  expect(JSON.parse(answer), answer).toMatchObject({ streams: sizes.map(() => ({ result: 'imported' })) });
  expect(await must('python3', '-m', 'zipfile', '-t', file)).toBe('Done testing\n');
  const { size } = statSync(file);
  rmSync(file);
  report('file', size, 'B');
  const [imported, exported] = await Promise.all([digests(fresh, sizes), digests(old, sizes)]);
  expect(imported).toEqual(exported);
  process.stdout.write(
    `${streams} equal digests, together ${createHash('sha256').update(imported.join()).digest('hex')}\n`,
  );
  for (const [n, messages] of sizes.entries()) {
    const next = await (await jetstream(fresh).consumers.get(`S${n}`, 'worker')).next();
    expect([next?.seq, next?.info.pending]).toEqual([ACKNOWLEDGED + 1, messages - ACKNOWLEDGED - 1]);
  }
  await expect.poll(() => metered(from)).toBe(size);
  await expect.poll(() => metered(to)).toBe(size + Buffer.byteLength(answer));
  report('metered for the export', await metered(from), 'B');
  report('metered for the import, with its answer', await metered(to), 'B');
  await Promise.all([old.close(), fresh.close(), from.context.close(), to.context.close()]);
}
