import { readFileSync } from 'node:fs';
import { expect, type Page, test } from '@playwright/test';
import { assignPlan } from '../bench/load.ts';
import { addPlan, clock, killBilling, staffPage } from '../support/billing.ts';
import { takesEffect } from '../support/faults.ts';
import {
  egressCents,
  FEE_CENTS,
  METERED_PLAN,
  proratedFeeCents,
  type Share,
  shareOfMonth,
  storageCents,
} from '../support/invoice-model.ts';
import { expectAsDocumented } from '../support/contract.ts';
import { mailTo } from '../support/mail.ts';
import { addresses, node, up } from '../support/stack.ts';
import { apiTenant, type Tenant } from '../support/tenants.ts';
import { MESSAGE_BYTES, nodeAddresses, publish, subscribe } from '../support/traffic.ts';

test.describe.configure({ mode: 'serial' });

/** What the product promises for restoring service and for enforcing a budget. */
const TWO_MINUTES = 120_000;
const STORED_MESSAGES = 500;

interface Invoice {
  id: string;
  number: string;
  status: string;
  period_start: string;
  total: number;
  lines: { id: string; kind: string; meter: string | null; amount: number }[];
}

interface Limits {
  standing: { state: string; restriction: string };
  enforcing: boolean;
}

let payer: Tenant;
let staff: Page;
let org: string;
let month: Date;
let nextMonth: Date;
let share: Share;
let refusalBytes: number;
let storing: { begun: number; done: number; bytes: number };

const get = <T>(path: string) => payer.call<T>('GET', `/orgs/${org}${path}`);
const invoices = async () => (await get<{ data: Invoice[] }>('/invoices')).data;
const open = (path: string) => payer.page.goto(`${addresses().console}/orgs/${org}${path}`);
const report = (figure: string) => process.stdout.write(`${figure}\n`);

async function used(meter: string): Promise<number> {
  const range = `from=${month.toISOString()}&to=${nextMonth.toISOString()}`;
  const { series } = await get<{ series: { total: string }[] }>(`/usage?meter=${meter}&${range}`);
  return Number(series[0]?.total ?? 0);
}

/** The standing, once the broker enforces it. */
async function standing(): Promise<string> {
  const limits = await get<Limits>('/limits');
  return limits.enforcing ? 'enforcing' : `${limits.standing.state} ${limits.standing.restriction}`;
}

/** Every message and the consumer's position, as a client reads them. */
async function streamContents(): Promise<unknown> {
  const client = await payer.connect();
  try {
    const ask = async (subject: string, body = '') =>
      (await client.request(`$JS.API.${subject}`, body, { timeout: 20_000 })).json<Record<string, unknown>>();
    const messages: unknown[] = [];
    for (let seq = 1; seq <= STORED_MESSAGES; seq++) {
      const { message, error } = await ask('STREAM.MSG.GET.KEPT', JSON.stringify({ seq }));
      expect(error).toBeUndefined();
      messages.push(message);
    }
    const info = await ask('CONSUMER.INFO.KEPT.reader');
    const position = JSON.stringify(
      [info.delivered, info.ack_floor, info.num_pending, info.num_ack_pending, info.num_redelivered],
      ['consumer_seq', 'stream_seq'],
    );
    return { messages, position };
  } finally {
    await client.close();
  }
}

const tryPublish = async () => (await payer.nats('pub', 'any', 'text')).output;

function setMonth(time: Date): void {
  month = new Date(Date.UTC(time.getUTCFullYear(), time.getUTCMonth()));
  nextMonth = new Date(Date.UTC(time.getUTCFullYear(), time.getUTCMonth() + 1));
}

test.beforeAll(async ({ browser }) => {
  setMonth(clock());
  addPlan('metered', METERED_PLAN);
  payer = await apiTenant(browser, 'payer');
  staff = await staffPage(browser);
  const me = await payer.call<{ organizations: { id: string }[] }>('GET', '/me');
  org = me.organizations[0]?.id ?? '';
});

// Open console pages keep polling.
test.beforeEach(async () => {
  for (const page of [payer.page, staff]) await page.goto('about:blank');
});

test.afterAll(async () => {
  up();
  await payer.context.close();
  await staff.context().close();
});

test('a free tenant cannot lift its limits or reach the staff area', async () => {
  const lift = payer.call('PATCH', `/accounts/${payer.account}`, { limits: { jetstream: { storage_bytes: -1 } } });
  await expect(lift).rejects.toThrow(/plan_limit_exceeded/);
  const client = await payer.connect();
  const big = JSON.stringify({ name: 'BIG', max_bytes: 4 * 2 ** 30, num_replicas: 3 });
  const refusal = await client.request('$JS.API.STREAM.CREATE.BIG', big, { timeout: 30_000 });
  await client.close();
  expect(refusal.string()).toContain('insufficient storage resources');
  refusalBytes = refusal.data.length;
  await expect(payer.call('GET', '/staff/tenants')).rejects.toThrow(/permission_denied/);
});

test('an upgrade to a plan that the operator has just added is charged pro rata', async () => {
  await expect.poll(() => used('egress_bytes')).toBe(refusalBytes);
  // The tenant leaves Free a month early, because Free's share of the allowance would cover all traffic of this test.
  await assignPlan(staff, payer, org, 'unlimited');
  // An invoice of this day is 8 to 12 days overdue when the month is closed, whatever the month's length.
  setMonth(clock('--to', new Date(nextMonth.getTime() + 8.3 * 86_400_000).toISOString()));
  await payer.call('PUT', `/orgs/${org}/billing-profile`, {
    legal_name: '=Młyn <b>& Syn</b>',
    address_line1: 'Piotrkowska 1',
    city: 'Łódź',
    country: 'pl',
  });
  await expect.poll(async () => JSON.stringify(await payer.call('GET', '/plans'))).toContain('"metered"');
  clock('--advance', '1h');
  await payer.call('PUT', `/orgs/${org}/subscription`, { plan: 'metered' });

  const [first] = await invoices();
  share = shareOfMonth(new Date(first?.period_start ?? ''));
  expect(first?.total).toBe(proratedFeeCents(share));
  clock('--advance', '1h');
});

test('egress through three nodes is billed as delivered, and the console is free', async () => {
  await payer.goto('');
  const nodes = nodeAddresses();
  await payer.call('POST', `/accounts/${payer.account}/streams`, { name: 'KEPT', subjects: ['kept'], num_replicas: 3 });
  const begun = Date.now();
  await publish(nodes[0], payer.creds, 'kept', STORED_MESSAGES);
  const stream = () =>
    payer.call<{ state: { messages: string; bytes: number } }>('GET', `/accounts/${payer.account}/streams/KEPT`);
  await expect.poll(async () => (await stream()).state.messages).toBe(String(STORED_MESSAGES));
  storing = { begun, done: Date.now(), bytes: (await stream()).state.bytes };
  await payer.call('GET', `/accounts/${payer.account}/streams/KEPT/messages`);

  const subscribers = await Promise.all(nodes.map((one) => subscribe(one, payer.creds, 'clean')));
  try {
    for (const one of nodes) await publish(one, payer.creds, 'clean', 1000);
    await expect.poll(() => subscribers.map((one) => one.received())).toEqual([3000, 3000, 3000]);
  } finally {
    for (const one of subscribers) one.stop();
  }
  await expect.poll(() => used('egress_bytes')).toBe(9000 * MESSAGE_BYTES);
});

test('with a node and billing killed, no more is billed than was delivered, and the rest is not lost', async ({
  browser,
}) => {
  const before = await used('egress_bytes');
  const [a, b, c] = nodeAddresses();
  const subscribers = await Promise.all([a, b, c].map((one) => subscribe(one, payer.creds, 'killed')));
  const received = () => subscribers.map((one) => one.received());
  try {
    const publishing = publish(a, payer.creds, 'killed', 4000, '--sleep=3ms');
    await expect.poll(() => Math.min(...received())).toBeGreaterThan(500);
    killBilling();
    await expect.poll(() => Math.min(...received())).toBeGreaterThan(2000);
    node('kill', 'node-c');
    await publishing;
    await expect.poll(() => received().slice(0, 2)).toEqual([4000, 4000]);

    await expect(get('/invoices')).rejects.toThrow(/unavailable/);
    await payer.call('POST', `/accounts/${payer.account}/streams/KEPT/consumers`, { name: 'meanwhile' });
    const newcomer = await apiTenant(browser, 'newcomer');
    await newcomer.must('pub', 'hello', 'billing is down');
    await newcomer.context.close();
    up();
    await expect.poll(() => used('egress_bytes')).toBeGreaterThanOrEqual(before + 8000 * MESSAGE_BYTES);
    const delivered = received().reduce((sum, count) => sum + count) * MESSAGE_BYTES;
    const billed = (await used('egress_bytes')) - before;
    report(`with kills: ${delivered} bytes delivered, ${billed} billed`);
    expect(billed).toBeLessThanOrEqual(delivered);
  } finally {
    for (const one of subscribers) one.stop();
  }
});

test('the invoice of the month matches an independent model to the cent', async () => {
  const beforeMove = Date.now();
  clock('--to', new Date(nextMonth.getTime() + 73 * 3_600_000).toISOString());
  const afterMove = Date.now();
  await expect.poll(async () => (await invoices()).length).toBe(2);
  const invoice = await get<Invoice>(`/invoices/${(await invoices())[0]?.id}`);
  const hours = async (meter: string) => {
    const line = invoice.lines.find((one) => one.meter === meter);
    const { data } = await get<{ data: { quantity: string }[] }>(`/invoices/${invoice.id}/lines/${line?.id}/hours`);
    return data.reduce((sum, hour) => sum + BigInt(hour.quantity), 0n);
  };

  const egress = await hours('egress_bytes');
  const byteSeconds = await hours('storage_byte_seconds');
  expect(Number(egress)).toBe(await used('egress_bytes'));
  // Up to two report intervals go uncounted at the start, at the kill, at the change of leader and at the end.
  const replicaSeconds = Number(byteSeconds) / storing.bytes;
  expect(replicaSeconds).toBeGreaterThan((3 * (beforeMove - storing.done - 40_000)) / 1000);
  expect(replicaSeconds).toBeLessThanOrEqual((3 * (afterMove - storing.begun)) / 1000);

  const expected = [egressCents(egress, share), storageCents(byteSeconds, share), FEE_CENTS];
  const charged = (amounts: number[]) => amounts.filter((amount) => amount !== 0);
  expect(charged(invoice.lines.map((line) => line.amount))).toEqual(charged(expected));
  expect(invoice.total).toBe(expected.reduce((sum, amount) => sum + amount));

  await mailTo(payer.who.email, new RegExp(invoice.number));
  await open(`/billing/invoices/${invoice.id}`);
  await expect(payer.page.getByText('=Młyn <b>& Syn</b>')).toBeVisible();
  const answer = payer.page.waitForResponse(/\/pdf$/);
  const download = payer.page.waitForEvent('download');
  // The notice of the overdue invoice may move the button in the middle of a click.
  await payer.page.getByRole('button', { name: 'Download PDF' }).press('Enter');
  expect((await answer).status()).toBe(200);
  expect(readFileSync(await (await download).path(), 'latin1')).toMatch(/^%PDF-/);
});

test('unpaid, suspended, all nodes restarted, paid: every message and the consumer are as before', async () => {
  // The first invoice is overdue by now, so the organisation is restricted: reads and acks go on.
  await expect.poll(standing).toBe('restricted block_growth');
  expect((await payer.nats('req', 'kept', 'one more')).output).toContain('payment_overdue');
  await payer.must('consumer', 'add', 'KEPT', 'reader', '--pull', '--defaults');
  await payer.must('consumer', 'next', 'KEPT', 'reader', '--count=120', '--raw');
  await expect.poll(async () => JSON.stringify(await streamContents())).toContain('380,0,0]');
  const before = await streamContents();

  clock('--advance', '7d');
  await expect.poll(standing).toBe('suspended stop_all');
  for (const name of ['node-a', 'node-b', 'node-c']) node('kill', name);
  up();
  expect((await payer.nats('pub', 'any', 'text')).output).toMatch(/account suspended: payment_overdue/i);
  await payer.goto('');
  await expect(payer.page.getByText(/suspended/i).first()).toBeVisible();

  await staff.goto(`${addresses().console}/staff/tenants/${org}`);
  for (const unpaid of await invoices()) {
    await staff
      .getByRole('row', { name: unpaid.number })
      .getByRole('button', { name: /Mark paid/ })
      .click();
    await staff
      .getByRole('dialog')
      .getByLabel(/Reference/)
      .fill(`Transfer for ${unpaid.number}`);
    await staff
      .getByRole('dialog')
      .getByRole('button', { name: /Mark paid/ })
      .click();
    await expect(staff.getByRole('dialog')).toBeHidden();
  }
  const paid = Date.now();
  await takesEffect(tryPublish, /payment_overdue/, /Published/, TWO_MINUTES);
  report(`service returned ${Date.now() - paid} ms after the payment`);
  await expect.poll(standing).toBe('active none');
  expect(await streamContents()).toEqual(before);
});

test('a budget stops publishing, tells the reason, and can be lifted', async () => {
  const { month_to_date: spent } = await get<{ month_to_date: number }>('/usage/summary');
  const budget = await payer.call<{ id: string }>('POST', `/orgs/${org}/budgets`, {
    name: 'Hard stop',
    amount: spent + 500,
    action: 'stop_publish',
  });
  const [a] = nodeAddresses();
  const subscriber = await subscribe(a, payer.creds, 'costly');
  try {
    await publish(a, payer.creds, 'costly', 8000);
    const sent = Date.now();
    await takesEffect(tryPublish, /Published/, /budget_exceeded/, TWO_MINUTES);
    report(`the budget was enforced ${Date.now() - sent} ms after the traffic`);
    await mailTo(payer.who.email, /is spent, before tax\. From now on/);

    await payer.call('POST', `/orgs/${org}/budgets/${budget.id}/actions/lift`, {});
    await takesEffect(tryPublish, /budget_exceeded/, /Published/, TWO_MINUTES);
  } finally {
    subscriber.stop();
  }
});

test('staff suspend the tenant with a reason and restore it', async () => {
  await staff.goto(`${addresses().console}/staff/tenants/${org}`);
  for (const [action, before, after] of [
    ['Suspend tenant', /Published/, /account suspended: abuse/i],
    ['Restore tenant', /account suspended: abuse/i, /Published/],
  ] as const) {
    await staff.getByRole('button', { name: action }).click();
    const dialog = staff.getByRole('dialog');
    if (action === 'Suspend tenant') await dialog.getByRole('radio', { name: 'Abuse' }).click();
    await dialog.getByLabel('Note').fill('For staff only');
    await dialog.getByRole('button', { name: action }).click();
    await takesEffect(tryPublish, before, after);
  }
  expect(JSON.stringify(await get('/audit-events'))).not.toContain('For staff only');
});

// The control plane passes billing's JSON on, so only a whole stack shows that it matches the document.
test("billing's answers match the API document", async () => {
  const invoice = await get<Invoice>(`/invoices/${(await invoices())[0]?.id}`);
  const ids = { org, invoice: invoice.id, line: invoice.lines.find((line) => line.meter)?.id ?? '' };
  const ofOrganisation = [
    'limits',
    'subscription',
    'subscription/preview?plan=pro',
    'usage?group_by=account',
    'usage/summary',
    'usage/estimate?storage_bytes=1000000000',
    'invoices',
    'invoices/{invoice}',
    'invoices/{invoice}/lines/{line}/hours',
    'credits',
    'billing-profile',
    'payment-method',
    'budgets',
  ];
  await expectAsDocumented(payer.page, '/plans', ids);
  for (const route of ofOrganisation) await expectAsDocumented(payer.page, `/orgs/{org}/${route}`, ids);
  for (const route of ['tenants', 'tenants/{org}', 'plans', 'reconciliation', 'capacity', 'audit']) {
    await expectAsDocumented(staff, `/staff/${route}`, ids);
  }
});
