import { createPrivateKey, sign } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { jetstream } from '@nats-io/jetstream';
import { connect, type NatsConnection } from '@nats-io/transport-node';
import type { Browser, Page } from '@playwright/test';
import { staffPage } from '../support/billing.ts';
import { addresses, home } from '../support/stack.ts';
import { expect, type Tenant } from '../support/tenants.ts';

const SCALE = Number(process.env.PENSTOCK_BENCH_SCALE ?? 1);
if (!(SCALE > 0 && SCALE <= 1)) throw new Error('the scale is a number above 0 and at most 1, such as 0.01');

export const scaled = (full: number): number => Math.max(1, Math.round(full * SCALE));

/** Staff lift the limits of the tenant's plan, and the tenant those of its account. */
export async function liftLimits(browser: Browser, who: Tenant): Promise<void> {
  const { organization_id: org } = await who.call<{ organization_id: string }>('GET', `/accounts/${who.account}`);
  const staff = await staffPage(browser);
  const { csrf_token } = (await (await staff.request.get(`${addresses().api}/me`)).json()) as { csrf_token: string };
  for (const limit of [
    'connections',
    'streams',
    'messages_per_second',
    'bytes_per_second',
    'egress_bytes_per_second',
    'api_calls_per_second',
    'connects_per_second',
  ]) {
    await expect(async () => {
      const answer = await staff.request.put(`${addresses().api}/staff/tenants/${org}/overrides/${limit}`, {
        headers: { 'X-CSRF-Token': csrf_token, Origin: addresses().console },
        data: { value: -1, note: 'Benchmark of the console' },
      });
      expect(answer.ok(), await answer.text()).toBe(true);
    }).toPass({ timeout: 60_000 });
  }
  await staff.context().close();
  const limits = { connections: -1, jetstream: { streams: -1 } };
  await expect(() => who.call('PATCH', `/accounts/${who.account}`, { limits })).toPass({ timeout: 120_000 });
  await expect
    .poll(async () => (await who.call<{ sync: { state: string } }>('GET', `/accounts/${who.account}`)).sync.state)
    .toBe('synced');
}

export const assignPro = (staff: Page, owner: Tenant, org: string): Promise<void> =>
  assignPlan(staff, owner, org, 'pro');

/** The owner fills in the billing profile, and staff put the organisation on a plan. */
export async function assignPlan(staff: Page, owner: Tenant, org: string, plan: string): Promise<void> {
  const profile = { legal_name: 'Example Inc', address_line1: '1 Main Street', city: 'Boston', country: 'US' };
  await owner.call('PUT', `/orgs/${org}/billing-profile`, profile);
  const { csrf_token } = (await (await staff.request.get(`${addresses().api}/me`)).json()) as { csrf_token: string };
  const assigned = await staff.request.put(`${addresses().api}/staff/tenants/${org}/plan`, {
    headers: { 'X-CSRF-Token': csrf_token, Origin: addresses().console },
    data: { plan, note: 'Benchmark' },
  });
  expect(assigned.ok(), await assigned.text()).toBe(true);
}

/** The listeners of the stack's nodes. */
export function nodePorts(): { client: number; monitor: number }[] {
  const state = JSON.parse(readFileSync(join(home(), 'state.json'), 'utf8')) as {
    ports: { nodes: { client: number; monitor: number }[] };
  };
  return state.ports.nodes;
}

/** Stores messages 1 to `count`. Waiting for the last of each batch keeps within the stream's window. */
export async function fill(
  client: NatsConnection,
  count: number,
  message: (n: number) => [subject: string, payload: string],
): Promise<void> {
  const js = jetstream(client, { timeout: 120_000 });
  for (let n = 1; n <= count; n++) {
    if (n % 2_000 === 0 || n === count) await js.publish(...message(n));
    else client.publish(...message(n));
  }
}

/** Opens connections of a tenant. Node signs the nonce, since the client library takes minutes for 10,000. */
export function connector(creds: string, servers = addresses().client): () => Promise<NatsConnection> {
  const lines = creds.split('\n');
  const jwt = lines.find((line) => line.startsWith('eyJ')) ?? '';
  const bits = (lines.find((line) => line.startsWith('SU')) ?? '').replace(/./g, (letter) =>
    'ABCDEFGHIJKLMNOPQRSTUVWXYZ234567'.indexOf(letter).toString(2).padStart(5, '0'),
  );
  // The seed follows a prefix of two bytes.
  const seed = BigInt(`0b${bits.slice(16, 272)}`)
    .toString(16)
    .padStart(64, '0');
  const der = Buffer.from(`302e020100300506032b657004220420${seed}`, 'hex');
  const key = createPrivateKey({ key: der, format: 'der', type: 'pkcs8' });
  const authenticator = (nonce = '') => ({ jwt, sig: sign(null, Buffer.from(nonce), key).toString('base64') });
  return () => connect({ servers, authenticator, timeout: 30_000 });
}

/** Runs `work` for 0 to `count` - 1, several at a time. */
export async function times(count: number, atOnce: number, work: (n: number) => Promise<unknown>): Promise<void> {
  let next = 0;
  const worker = async () => {
    while (next < count) await work(next++);
  };
  await Promise.all(Array.from({ length: atOnce }, worker));
}
