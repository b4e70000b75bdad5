import { createHash, randomBytes } from 'node:crypto';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Browser, expect, test } from '@playwright/test';
import { seriousFindings } from '../support/axe.ts';
import { addPlan, killBilling, staffPage } from '../support/billing.ts';
import { METERED_PLAN } from '../support/invoice-model.ts';
import { nats } from '../support/nats.ts';
import { signIn } from '../support/person.ts';
import { addresses, region } from '../support/stack.ts';
import { type Tenant, tenant } from '../support/tenants.ts';
import { MESSAGE_BYTES, nodeAddresses, publish } from '../support/traffic.ts';
import { ask, connected, contents, fill } from './backup/contents.ts';
import { type Bucket, startBucket } from './backup/seaweed.ts';
import { BackedUpStack, newKey } from './backup/stack.ts';

const numbered = (count: number) => Array.from({ length: count }, (_, i) => `message ${i + 1}`);
const path = (who: Tenant, rest = '') => `/accounts/${who.account}${rest}`;
const messagesIn = async (who: Tenant, stream: string) =>
  (await who.call<{ state: { messages: string } }>('GET', path(who, `/streams/${stream}`))).state.messages;
const orgOf = async (who: Tenant) =>
  (await who.call<{ organizations: { id: string }[] }>('GET', '/me')).organizations[0]?.id ?? '';

/** A call with the session of a page, for what `Tenant.call` does not offer. */
async function callAs(page: Tenant['page'], method: string, route: string, data?: object): Promise<void> {
  const me = (await (await page.request.get(`${addresses().api}/me`)).json()) as { csrf_token: string };
  const headers = { 'X-CSRF-Token': me.csrf_token, Origin: addresses().console, 'If-Match': '*' };
  const answer = await page.request.fetch(`${addresses().api}${route}`, { method, headers, ...(data ? { data } : {}) });
  expect(answer.ok(), await answer.text()).toBe(true);
}

async function gauge(url: string, name: string): Promise<number> {
  return Number(new RegExp(`^${name}(?:\\{.*\\})? (\\S+)`, 'm').exec(await (await fetch(url)).text())?.[1]);
}

function serviceGauge(stack: BackedUpStack, name: string): Promise<number> {
  const url = /account-service\.url=(.*)/.exec(readFileSync(join(stack.home, 'admin.properties'), 'utf8'))?.[1];
  return gauge(`${url?.replaceAll('\\', '')}/q/metrics`, name);
}

async function signsIn(browser: Browser, who: Tenant): Promise<void> {
  const page = await browser.newPage();
  await page.goto(`${addresses().console}/auth/login?redirect=/`);
  expect(await signIn(page, who.who)).toBe(who.account);
  await page.context().close();
}

test.describe.serial('three nodes and S3', () => {
  let stack: BackedUpStack;
  let bucket: Bucket | undefined;
  let owner: Tenant;
  let payer: Tenant;
  let suspended: Tenant;
  let revoked: string;
  let before: { streams: Awaited<ReturnType<typeof contents>>; invoices: unknown; kept: unknown; pdf: string };

  const billing = async <T>(route: string) => payer.call<T>('GET', `/orgs/${await orgOf(payer)}${route}`);
  const ingress = async () => {
    const day = (offset: number) => new Date(Date.now() + offset * 86_400_000).toISOString().slice(0, 10);
    const range = `from=${day(-1)}&to=${day(2)}`;
    const { series } = await billing<{ series: { total: string }[] }>(`/usage?meter=ingress_bytes&${range}`);
    return Number(series[0]?.total ?? 0);
  };
  const invoicePdf = async () => {
    const { data } = await billing<{ data: { id: string }[] }>('/invoices');
    const url = `${addresses().api}/orgs/${await orgOf(payer)}/invoices/${data[0]?.id}/pdf`;
    const pdf = await (await payer.page.request.get(url)).body();
    expect(pdf.toString('latin1')).toMatch(/^%PDF-/);
    return createHash('sha256').update(pdf).digest('hex');
  };
  const restore = () => ['restore', '--from', bucket?.location ?? '', '--wrapping-key', stack.wrappingKey];

  test.beforeAll(async ({ browser }) => {
    test.setTimeout(1_200_000);
    stack = new BackedUpStack();
    bucket = await startBucket(stack.folder);
    Object.assign(stack.variables, bucket.variables);
    stack.start();
    addPlan('metered', METERED_PLAN);
    owner = await tenant(browser, 'owner');
    payer = await tenant(browser, 'payer');
    suspended = await tenant(browser, 'suspended');
    for (const who of [payer, suspended]) await who.page.goto('about:blank');
  });

  test.afterAll(async () => {
    await bucket?.stop();
    stack.remove();
  });

  test('a tenant has streams of every kind, and a revoked credential', async () => {
    for (const stream of [
      { name: 'ORDERS', subjects: ['orders.>'] },
      { name: 'JOBS', subjects: ['jobs'], retention: 'workqueue' },
      { name: 'CACHE', subjects: ['cache'], storage: 'memory', num_replicas: 1 },
      { name: 'BLOBS', subjects: ['blobs'], num_replicas: 1 },
      { name: 'COPY', mirror: { name: 'ORDERS' } },
      { name: 'GONE', subjects: ['gone'], deletion_protection: false },
      { name: 'Größe', subjects: ['empty'] },
    ]) {
      await owner.call('POST', path(owner, '/streams'), stream);
    }
    await owner.call('POST', path(owner, '/kv'), { name: 'settings' });
    await owner.must('kv', 'put', 'settings', 'colour', 'green');
    for (const stream of ['ORDERS', 'JOBS']) {
      await owner.call('POST', path(owner, `/streams/${stream}/consumers`), { name: 'reader', ack_wait: '24h' });
    }
    await connected(owner, async (client) => {
      for (const subject of ['orders.new', 'jobs', 'cache', 'gone']) await fill(client, subject, numbered(40));
      // More than two parts of a multipart upload.
      await fill(
        client,
        'blobs',
        Array.from({ length: 36 }, () => randomBytes(500_000)),
      );
      await ask(client, 'STREAM.MSG.DELETE.ORDERS', { seq: 30 });
    });
    for (const stream of ['ORDERS', 'JOBS']) {
      await owner.must('consumer', 'next', stream, 'reader', '--count=12');
      await owner.must('consumer', 'next', stream, 'reader', '--count=3', '--no-ack');
    }
    await callAs(owner.page, 'DELETE', path(owner, '/streams/GONE'));

    const issued = await owner.call<{ creds: string; user: { id: string } }>('POST', path(owner, '/credentials'), {
      name: 'leaked',
    });
    revoked = join(stack.folder, 'revoked.creds');
    writeFileSync(revoked, issued.creds);
    await owner.call('POST', `/users/${issued.user.id}/actions/revoke`, {});
  });

  test('the tenant takes a snapshot in the console and restores it under another name', async () => {
    const page = await owner.goto('/streams/ORDERS?tab=snapshots');
    await page.getByRole('button', { name: 'Take snapshot' }).click();
    await page.getByLabel(/Description/).fill('Before the <b>migration</b>');
    await page.getByRole('dialog').getByRole('button', { name: 'Take snapshot' }).click();
    await expect(page.getByRole('row', { name: /Before the <b>migration<\/b>.*Ready/ })).toBeVisible();
    await page.getByRole('button', { name: /^Restore the snapshot/ }).click();
    await page.getByLabel('Name of the new stream').fill('EARLIER');
    expect(await seriousFindings(page)).toEqual([]);
    await page.getByRole('dialog').getByRole('button', { name: 'Restore snapshot' }).click();
    await expect(page.getByRole('link', { name: 'EARLIER' })).toBeVisible();
    expect(await seriousFindings(page)).toEqual([]);

    const { ORDERS, EARLIER } = await contents(owner);
    expect(EARLIER).toEqual({ ...ORDERS, config: expect.anything() });
    await page.goto('about:blank');
  });

  test('one tenant is suspended, and another has an invoice and usage that billing has not read', async ({
    browser,
  }) => {
    const org = await orgOf(payer);
    const profile = { legal_name: 'Mill', address_line1: 'Road 1', city: 'Łódź', country: 'pl' };
    await payer.call('PUT', `/orgs/${org}/billing-profile`, profile);
    await payer.call('PUT', `/orgs/${org}/subscription`, { plan: 'metered' });
    const [first] = nodeAddresses();
    await publish(first, payer.creds, 'read', 20);

    await suspended.call('POST', path(suspended, '/streams'), { name: 'KEPT', subjects: ['kept'] });
    await connected(suspended, (client) => fill(client, 'kept', numbered(5)));
    const staff = await staffPage(browser);
    const suspend = `/staff/tenants/${await orgOf(suspended)}/actions/suspend`;
    await callAs(staff, 'POST', suspend, { reason: 'abuse', note: 'A test' });
    await staff.context().close();
    await expect.poll(async () => (await suspended.nats('pub', 'a', 'b')).output).toMatch(/suspended/i);
    before = {
      streams: await contents(owner),
      invoices: await billing('/invoices'),
      kept: await suspended.call('GET', path(suspended, '/streams/KEPT/messages')),
      pdf: await invoicePdf(),
    };
    expect(Object.keys(before.streams)).toHaveLength(10);

    await expect.poll(ingress).toBe(20 * MESSAGE_BYTES);
    killBilling();
    await publish(first, payer.creds, 'unread', 500);
    const published = Date.now();
    const age = () => gauge(`${first.monitor}/metrics`, 'penstock_metering_report_age_seconds');
    await expect.poll(async () => Date.now() - 1000 * (await age())).toBeGreaterThan(published + 2000);
  });

  test('backups go to S3, are verified, expire, and show in the metrics', async () => {
    const to = ['--to', bucket?.location ?? ''];
    expect(await serviceGauge(stack, 'penstock_backup_last_success_timestamp_seconds')).toBe(0);
    const secret = stack.variables.PENSTOCK_ADMIN_S3_SECRET_KEY ?? '';
    stack.variables.PENSTOCK_ADMIN_S3_SECRET_KEY = 'wrong';
    await stack.refuses(/403/, 'create', ...to);
    expect(await serviceGauge(stack, 'penstock_backup_last_attempt_failed')).toBe(1);
    stack.variables.PENSTOCK_ADMIN_S3_SECRET_KEY = secret;

    await stack.backup(['create', ...to], 'Dumping the database');
    const scheduled = await stack.backup(['schedule', '--cron', '* * * * *', ...to], 'is complete');
    expect(scheduled.output).toMatch(/Deleted backup[^]*is complete/);
    expect(await stack.must('create', '--keep', '1', ...to)).toMatch(/Deleted backup[^]*4 databases, 11 streams/);

    expect((await stack.must('list', ...to)).match(/^2\d+T\S+ +\S+/gm)).toEqual([expect.stringMatching(/ complete$/)]);
    expect(await serviceGauge(stack, 'penstock_backup_last_attempt_failed')).toBe(0);
    expect(await serviceGauge(stack, 'penstock_backup_last_success_bytes')).toBeGreaterThan(18_000_000);
  });

  test('a restore is refused while the stack has data', async () => {
    await stack.refuses(/home is not empty/, ...restore());
    const config = ['--config', join(stack.home, 'admin.properties')];
    await stack.refuses(/the database of keycloak .* is not empty/, ...restore(), ...config);
  });

  test('everything is destroyed; a damaged backup or a wrong key is refused before anything is changed', async () => {
    const folder = join(stack.folder, 'backups');
    await stack.must('create', '--to', folder);
    stack.destroy();
    const backup = join(folder, readdirSync(folder)[0] ?? '');
    const kek = readFileSync(stack.wrappingKey, 'utf8').trim();
    expect(readdirSync(backup).filter((name) => readFileSync(join(backup, name)).includes(kek))).toEqual([]);
    const flipped = (bytes: Buffer) => Buffer.from(bytes).fill(~bytes.readUInt8(100) & 0xff, 100, 101);
    for (const [file, damage, reason] of [
      [join(backup, 'stream-000004'), flipped, /is damaged.*stream-000004/],
      [join(backup, 'database-billing'), (bytes: Buffer) => bytes.subarray(0, 65_536), /is damaged.*database-billing/],
      [stack.keyFile, newKey, /made with another key/],
      [stack.wrappingKey, newKey, /not the wrapping key/],
    ] as const) {
      const whole = readFileSync(file);
      writeFileSync(file, damage(whole));
      await stack.refuses(reason, 'restore', '--from', folder, '--wrapping-key', stack.wrappingKey);
      expect(readdirSync(stack.home)).toEqual(['cache']);
      writeFileSync(file, whole);
    }
  });

  test('a restore from S3 that is killed keeps tenants out until it is repeated', async () => {
    expect((await stack.backup(restore(), 'Restoring streams')).code).not.toBe(0);
    expect(await serviceGauge(stack, 'penstock_restore_in_progress')).toBe(1);
    expect((await owner.nats('pub', 'orders.new', 'too early')).output).toMatch(/authorization violation/i);
    await stack.refuses(/a restore is in progress/, 'create', '--to', join(stack.folder, 'never'));

    expect(await stack.must(...restore())).not.toContain('warning');
    expect(await serviceGauge(stack, 'penstock_restore_in_progress')).toBe(0);
  });

  test('old credentials connect, and messages and consumer positions are equal', async () => {
    expect(await contents(owner)).toEqual(before.streams);
    expect((await nats(addresses().client, revoked, 'pub', 'a', 'b')).output).toMatch(/authorization|revoked/i);
    expect((await suspended.nats('pub', 'a', 'b')).output).toMatch(/suspended/i);
    expect(await suspended.call('GET', path(suspended, '/streams/KEPT/messages'))).toEqual(before.kept);
    expect(await owner.must('consumer', 'next', 'ORDERS', 'reader', '--raw')).toContain('message 16');
    await owner.store('orders.new', 'after the restore');
    await expect.poll(() => owner.must('stream', 'get', 'COPY', '41').catch(String)).toContain('after the restore');
  });

  test('people sign in, invoices are equal, and usage is counted once', async ({ browser }) => {
    await signsIn(browser, owner);
    expect(await billing('/invoices')).toEqual(before.invoices);
    expect(await invoicePdf()).toBe(before.pdf);
    await expect.poll(ingress).toBe(520 * MESSAGE_BYTES);
    await publish(nodeAddresses()[0], payer.creds, 'later', 3);
    await expect.poll(ingress).toBe(523 * MESSAGE_BYTES);
  });

  test('a deleted stream is still deleted, snapshots still restore, limits hold, and keys sign', async () => {
    await expect(messagesIn(owner, 'GONE')).rejects.toThrow(/deleted_recoverable/);
    await owner.call('POST', path(owner, '/streams/GONE/actions/restore'));
    expect(await messagesIn(owner, 'GONE')).toBe('40');

    const { data } = await owner.call<{ data: { id: string }[] }>('GET', path(owner, '/snapshots'));
    await owner.call('POST', path(owner, `/snapshots/${data[0]?.id}/actions/restore`), { name: 'AGAIN' });
    await expect.poll(() => messagesIn(owner, 'AGAIN').catch(String)).toBe('39');

    const huge = JSON.stringify({ name: 'HUGE', max_bytes: 4 * 2 ** 30, num_replicas: 3 });
    expect(await owner.must('req', '$JS.API.STREAM.CREATE.HUGE', huge)).toContain('insufficient storage');
    const issued = await owner.call<{ creds: string }>('POST', path(owner, '/credentials'), { name: 'new' });
    writeFileSync(revoked, issued.creds);
    expect((await nats(addresses().client, revoked, 'pub', 'a', 'b')).code).toBe(0);
  });
});

test.describe.serial('two regions and a folder', () => {
  let stack: BackedUpStack;
  let owner: Tenant;
  let folder: string;
  let before: Awaited<ReturnType<typeof contents>>;

  const restore = () => ['restore', '--from', folder, '--wrapping-key', stack.wrappingKey];

  test.beforeAll(async ({ browser }) => {
    test.setTimeout(1_200_000);
    stack = new BackedUpStack();
    folder = join(stack.folder, 'backups');
    stack.start('--regions', '2', '--nodes', '1');
    owner = await tenant(browser, 'owner');
    await owner.page.goto('about:blank');
  });

  test.afterAll(() => stack.remove());

  test('a backup has the streams of both regions, and is incomplete without one', async () => {
    await owner.call('PATCH', path(owner), { regions: ['east', 'west'] });
    await expect
      .poll(() => owner.call('GET', path(owner)))
      .toMatchObject({ sync: { state: 'synced' }, pending_regions: [] });
    for (const name of ['ORDERS', 'MOVED']) {
      await owner.call('POST', path(owner, '/streams'), { name, subjects: [name.toLowerCase()] });
      await connected(owner, (client) => fill(client, name.toLowerCase(), numbered(10)));
      await owner.call('POST', path(owner, `/streams/${name}/actions/mirror`), { region: 'west' });
      await expect.poll(() => messagesIn(owner, `${name}_WEST`)).toBe('10');
    }
    await owner.call('POST', path(owner, '/streams/MOVED_WEST/actions/promote'), {});
    before = await contents(owner);
    expect(await stack.must('create', '--to', folder)).toContain('4 streams with 40 messages');

    region('kill', 'west');
    const partial = join(stack.folder, 'partial');
    await stack.refuses(
      /not in the backup: .*west[^]*is incomplete. It has 4 databases, 2 streams/,
      'create',
      '--to',
      partial,
    );
    expect(await serviceGauge(stack, 'penstock_backup_last_attempt_failed')).toBe(1);
    stack.destroy();
    await stack.refuses(/is incomplete/, 'restore', '--from', partial, '--wrapping-key', stack.wrappingKey);
  });

  test('each stream returns to its region, and the promoted one keeps its subjects', async ({ browser }) => {
    expect(await stack.must(...restore())).toMatch(/warning: stream MOVED .* gets the subject/);

    const after = await contents(owner);
    const apartFromConfig = (name: string) => ({ ...before[name], config: expect.anything() });
    expect(after).toEqual({ ...before, MOVED: apartFromConfig('MOVED'), MOVED_WEST: apartFromConfig('MOVED_WEST') });
    expect(after.ORDERS_WEST?.region).toBe('west');
    await owner.store('orders', 'mirrored');
    await owner.store('moved', 'to the west');
    await expect.poll(() => messagesIn(owner, 'ORDERS_WEST')).toBe('11');
    expect([await messagesIn(owner, 'MOVED'), await messagesIn(owner, 'MOVED_WEST')]).toEqual(['10', '11']);
    await signsIn(browser, owner);
  });
});
