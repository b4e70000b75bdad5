import { jetstreamManager } from '@nats-io/jetstream';
import { Kvm } from '@nats-io/kv';
import { seriousFindings } from '../support/axe.ts';
import { apiTenant, confirmByName, expect, type Tenant, test } from '../support/tenants.ts';

async function fill(tenant: Tenant, name: string): Promise<void> {
  await tenant.call('POST', `/accounts/${tenant.account}/streams`, { name, subjects: [name], max_age: '24h' });
  await tenant.store(name, 'kept');
}

test('clients are told of a deleted stream or bucket, and the command that they get frees its name', async ({
  owner,
}) => {
  await fill(owner, 'GONE');
  await owner.must('kv', 'add', 'gone');
  await owner.must('kv', 'put', 'gone', 'key', 'kept');
  for (const path of ['streams/GONE', 'kv/gone']) await owner.delete(`/accounts/${owner.account}/${path}`);

  const client = await owner.connect();
  const { streams } = await jetstreamManager(client);
  await expect(streams.add({ name: 'GONE', subjects: ['GONE'] })).rejects.toThrow('GONE was deleted');
  await expect(new Kvm(client).create('gone')).rejects.toThrow('KV_gone was deleted');
  await client.close();
  expect(await owner.must('stream', 'ls', '--names')).not.toContain('GONE');
  expect((await owner.nats('kv', 'add', 'gone')).output).toContain('KV_gone was deleted');

  const add = ['stream', 'add', 'GONE', '--subjects', 'GONE', '--defaults'];
  const { output } = await owner.nats(...add);
  const command = /nats request '(.+?)' '(.+?)'/.exec(output);
  expect(command, output).not.toBeNull();
  expect(await owner.must('request', ...(command?.slice(1) ?? []))).toContain('"success":true');
  await owner.must(...add);
  await owner.store('GONE', 'new');

  await owner.call('POST', `/accounts/${owner.account}/kv/gone/actions/restore`);
  expect(await owner.must('kv', 'get', 'gone', 'key', '--raw')).toBe('kept');
});

test('a selection is deleted with one question, and the form and the settings free the names', async ({ browser }) => {
  const tenant = await apiTenant(browser, 'tidy');
  for (const name of ['A', 'B', 'C']) await fill(tenant, name);
  const page = await tenant.goto('/streams');
  const dialog = page.getByRole('dialog');
  const confirm = async (phrase: string, done: string) => {
    await dialog.getByRole('textbox').fill(phrase);
    await dialog.getByRole('textbox').press('Enter');
    await expect(dialog.getByText(done)).toBeVisible();
    await page.keyboard.press('Escape');
  };
  await expect(page.getByRole('checkbox', { name: 'Select C' })).toBeVisible();
  await page.getByRole('checkbox', { name: /^Select all/ }).check();
  await page.getByRole('button', { name: 'Delete', exact: true }).click();
  await dialog.getByRole('radio', { name: 'Include them' }).check();
  await confirm('delete 3', '3 done');
  await expect(page.getByRole('link', { name: /^3 deleted/ })).toBeVisible();

  await tenant.goto('/streams/~new');
  await page.getByLabel('Name', { exact: true }).fill('A');
  await expect(page.getByText('A was deleted, and keeps its name')).toBeVisible();
  expect(await seriousFindings(page)).toEqual([]);
  await page.getByRole('button', { name: 'Delete for good: A' }).click();
  await confirmByName(page, 'Delete for good', 'A');
  await expect(page.getByText('Free in this account')).toBeVisible();

  await tenant.goto('/streams');
  await page.getByRole('link', { name: /^2 deleted/ }).click();
  await page.getByRole('checkbox', { name: /^Select all/ }).check();
  await page.getByRole('button', { name: 'Permanently delete' }).click();
  await confirm('permanently delete 2', '2 done');
  expect(await tenant.must('account', 'info')).toMatch(/Streams: 0\b/);
  await tenant.context.close();
});
