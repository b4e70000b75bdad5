import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { jetstream } from '@nats-io/jetstream';
import { moveFullAccount, must, organisationOf } from '../bench/account-move.ts';
import { assignPlan, times } from '../bench/load.ts';
import { addPlan, staffPage } from '../support/billing.ts';
import { addresses } from '../support/stack.ts';
import { apiTenant, expect, test } from '../support/tenants.ts';

const CAPPED_PLAN = `
    name: Capped
    description: Allowances that an export can use up.
    public: false
    versions:
      - version: 1
        limits: unlimited
        meters:
          rest_bytes: { included: 1 MB, capped: true }
          egress_bytes: { included: 3 MB, capped: true }
        dunning: none
`;

test('a full account moves to another with equal digests, and its workers resume', ({ browser }) =>
  moveFullAccount(browser, 16, 5));

test("the console's export is imported by the console, and restored by the nats CLI", async ({ browser }) => {
  const who = await apiTenant(browser, 'mover');
  await who.must('stream', 'add', 'CACHE', '--subjects', 'cache', '--storage', 'memory', '--defaults');
  await who.store('cache', 'kept');
  await who.must('kv', 'add', 'moved');
  await who.must('kv', 'put', 'moved', 'rate', 'before');
  const deleteBoth = async () => {
    await who.must('kv', 'del', 'moved', '--force');
    await who.must('stream', 'rm', 'CACHE', '--force');
  };
  const expectBoth = async () => {
    expect(await who.must('kv', 'get', 'moved', 'rate', '--raw')).toContain('before');
    expect(await who.must('stream', 'get', 'CACHE', '1')).toContain('kept');
  };
  const page = await who.goto('/settings');
  await page.getByRole('button', { name: 'Export data' }).click();
  const download = page.waitForEvent('download');
  await page.getByRole('link', { name: 'Download export' }).click();
  const file = await (await download).path();
  await page.keyboard.press('Escape');

  await deleteBoth();
  await page.getByRole('button', { name: 'Import data' }).click();
  await page.getByLabel('Export file').setInputFiles(file);
  await page.getByRole('button', { name: 'Import file' }).click();
  await expect(page.getByText('Every stream of the file is in this account.')).toBeVisible();
  await expectBoth();

  await deleteBoth();
  const folder = test.info().outputPath('export');
  await must('python3', '-m', 'zipfile', '-e', file, folder);
  await who.must('backup', 'restore', 'account', join(folder, 'streams'));
  await expectBoth();
  await who.context.close();
});

test('an export beyond the REST transfers gets a warning, and one beyond egress too is refused', async ({
  browser,
}) => {
  addPlan('capped', CAPPED_PLAN);
  const who = await apiTenant(browser, 'leaver');
  const staff = await staffPage(browser);
  const org = await organisationOf(who);
  await expect(() => assignPlan(staff, who, org, 'capped')).toPass({ timeout: 60_000 });
  await who.call('POST', `/accounts/${who.account}/streams`, { name: 'ALL', subjects: ['all'] });
  const client = await who.connect();
  const store = (messages: number) => times(messages, 1, () => jetstream(client).publish('all', randomBytes(100_000)));

  await store(20);
  const page = await who.goto('/settings');
  await page.getByRole('button', { name: 'Export data' }).click();
  await expect(page.getByText('of it counts as egress')).toBeVisible();

  await store(30);
  const refused = await who.page.request.get(`${addresses().api}/accounts/${who.account}/data`);
  expect(refused.status()).toBe(409);
  expect(await refused.text()).toContain('move to a larger plan');
  await Promise.all([client.close(), who.context.close(), staff.context().close()]);
});
