import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect } from '@playwright/test';
import { Application, buildGoApplication } from './applications.ts';
import { home, penstock, status } from './stack.ts';
import type { Tenant } from './tenants.ts';

const SLOWLY = { timeout: 300_000, intervals: [1000] };

interface Operation {
  id: string;
  state: string;
  error: string | null;
  updated_at: string;
  steps: { name: string; state: string; error: string | null }[];
}

interface Failover {
  missing_regions: string[];
  streams: { name: string; state: string; region: string; problem: string | null; standbys: { age: string }[] }[];
  side_streams: { name: string; stream: string; messages: string }[];
}

/** Runs `./penstock` on the stack without blocking this process, which times the applications' events. */
export async function onStack(...args: string[]): Promise<void> {
  await promisify(execFile)(penstock, [...args, '--home', home()]);
}

/** The processes of the home region's nodes, which `status` lists first. */
export function homeNodes(): number[] {
  const nodes = status().services.filter(({ name }) => name.startsWith('node-'));
  return nodes.slice(0, nodes.length / 2).map(({ pid }) => pid ?? NaN);
}

/** An account in east and west, with a Go or Python application on each of its work queues and buckets. */
export class BusyAccount {
  applications: Application[] = [];
  private readonly path: string;

  constructor(readonly who: Tenant) {
    this.path = `/accounts/${who.account}`;
  }

  /** Half of the applications are of each language, and every fifth has a bucket. */
  async start(streams: number, intervalMs: number): Promise<void> {
    const limits = { connections: 150, jetstream: { streams: 150 } };
    await this.who.call('PATCH', this.path, { regions: ['east', 'west'], limits });
    await expect
      .poll(() => this.who.call('GET', this.path))
      .toMatchObject({ sync: { state: 'synced' }, pending_regions: [] });
    buildGoApplication();
    for (let n = 0; n < streams; n++) {
      const name = `S${n}`;
      const bucket = n % 5 === 2;
      if (bucket) await this.who.call('POST', `${this.path}/kv`, { name });
      else
        await this.who.call('POST', `${this.path}/streams`, { name, subjects: [`${name}.*`], retention: 'workqueue' });
      const application = new Application(
        n % 2 ? 'python' : 'go',
        bucket ? `KV_${name}` : name,
        this.who.creds,
        intervalMs,
      );
      this.applications.push(application);
      await expect(() => expect(application.received, application.errors).not.toEqual([])).toPass({ timeout: 60_000 });
    }
  }

  stop(): void {
    for (const application of this.applications) application.stop();
  }

  status(): Promise<Failover> {
    return this.who.call('GET', `${this.path}/failover`);
  }

  async begin(action: string, body: object = {}): Promise<string> {
    return (await this.who.call<{ operation: Operation }>('POST', `${this.path}/actions/${action}`, body)).operation.id;
  }

  operation(id: string): Promise<Operation> {
    return this.who.call('GET', `/operations/${id}`);
  }

  async expectSuccess(id: string): Promise<void> {
    await expect.poll(async () => (await this.operation(id)).state, SLOWLY).toMatch(/succeeded|failed/);
    expect((await this.operation(id)).steps.filter(({ state }) => state !== 'succeeded')).toEqual([]);
  }

  async act(action: string, body: object = {}): Promise<void> {
    await this.expectSuccess(await this.begin(action, body));
  }

  async untilMissing(...regions: string[]): Promise<void> {
    await expect.poll(async () => (await this.status()).missing_regions, SLOWLY).toEqual(regions);
  }

  /** Waits until every stream serves in east and has a current standby. */
  async untilProtected(): Promise<void> {
    const others = async () =>
      (await this.status()).streams.filter(
        ({ state, region, problem }) => state !== 'protected' || region !== 'east' || problem,
      );
    await expect.poll(others, SLOWLY).toEqual([]);
  }

  /** Waits until every application has stored a new message and received it. */
  async untilAllWork(): Promise<void> {
    const before = new Map(this.applications.map((one) => [one, one.stored.length]));
    const stalled = () =>
      this.applications
        .filter((one) => !one.stored.slice(before.get(one)).some(({ id }) => one.received.includes(id)))
        .map((one) => `${one.language} on ${one.stream}: ${one.errors}`);
    await expect.poll(stalled, SLOWLY).toEqual([]);
  }

  /** Every message that is acknowledged by now must arrive. Only a bucket may keep some in its side stream. */
  async expectNoneLost(): Promise<void> {
    const sides = (await this.status()).side_streams;
    expect(sides.filter(({ stream }) => !stream.startsWith('KV_'))).toEqual([]);
    const stored = new Map(this.applications.map((one) => [one, one.stored.map(({ id }) => id)]));
    const lost = () =>
      this.applications.flatMap((one) => {
        const missing = (stored.get(one) ?? []).filter((id) => !one.received.includes(id));
        const kept = sides.filter(({ stream }) => stream === one.stream).reduce((sum, side) => sum + +side.messages, 0);
        return missing.length > kept ? [`${one.language} on ${one.stream}: ${missing.join(' ')}`] : [];
      });
    await expect.poll(lost, { timeout: 90_000 }).toEqual([]);
  }

  /** The jobs that ran again after a confirmed ack, since a time. */
  repeats(since: number): { job: string; confirmedAt: number }[] {
    return this.applications.flatMap(({ stream, repeats }) =>
      repeats.filter(({ at }) => at >= since).map(({ id, confirmedAt }) => ({ job: `${stream} ${id}`, confirmedAt })),
    );
  }
}
