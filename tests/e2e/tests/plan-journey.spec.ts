import { expect, test } from '@playwright/test';
import { takesEffect } from '../support/faults.ts';
import { addresses } from '../support/stack.ts';
import { apiTenant, confirmByName } from '../support/tenants.ts';

test('a tenant meets a Free limit, upgrades, uses the room, cancels and closes the organisation', async ({
  browser,
}) => {
  const owner = await apiTenant(browser, 'leaver');
  const { page } = owner;
  const { organization_id: org } = await owner.call<{ organization_id: string }>('GET', `/accounts/${owner.account}`);
  const open = (path: string) => page.goto(`${addresses().console}/orgs/${org}${path}`);
  const dialog = page.getByRole('dialog');
  const address = { legal_name: 'Leaver Inc', address_line1: '1 Main Street', city: 'Portland', country: 'US' };
  await owner.call('PUT', `/orgs/${org}/billing-profile`, address);
  const brokerLimits = async () =>
    (JSON.parse(await owner.must('req', '$JS.API.INFO', '', '--raw')) as { limits: object }).limits;
  const freeLimits = await brokerLimits();

  await test.step('the refusal has figures and leads to the plans', async () => {
    await owner.goto('/streams/~new');
    await page.getByLabel('Name', { exact: true }).fill('BIG');
    await page.getByLabel('Subjects').fill('big');
    await page.keyboard.press('Enter');
    await page.getByLabel('Maximum size', { exact: true }).fill('4 GiB');
    await expect(page.getByText(/3 replicas need 12 GiB.* 10 GiB is left/)).toBeVisible();
    await page.getByRole('link', { name: 'compare plans' }).click();
  });

  await test.step('the upgrade shows the new limits', async () => {
    await page.getByRole('button', { name: 'Change to Pro' }).click();
    await expect(dialog.getByRole('row', { name: /10 GiB 514 GiB/ })).toBeVisible();
    await expect(dialog.getByRole('row', { name: /Maximum message size 1 MiB 8 MiB/ })).toBeVisible();
    await dialog.getByRole('button', { name: 'Change plan' }).click();
    await expect(page.getByText('You are on Pro now.')).toBeVisible();
  });

  await test.step('the stream fits and stores a message of 8 MiB', async () => {
    await expect.poll(brokerLimits).not.toEqual(freeLimits);
    await expect
      .poll(() => owner.call('GET', `/accounts/${owner.account}`))
      .toMatchObject({ sync: { state: 'synced' } });
    await owner.must('stream', 'add', 'BIG', '--subjects=big', '--max-bytes=4GB', '--defaults');
    const client = await owner.connect();
    const ack = await client
      .request('big', new Uint8Array(8 * 2 ** 20), { timeout: 60_000 })
      .finally(() => client.close());
    expect(ack.json()).toMatchObject({ stream: 'BIG', seq: 1 });
  });

  await test.step('unused limits do not prevent the cancellation', async () => {
    await page.getByRole('button', { name: 'Cancel subscription' }).click();
    await expect(dialog.getByRole('row', { name: /514 GiB 15 GiB/ })).toBeVisible();
    await dialog.getByRole('button', { name: 'Schedule change' }).click();
    await expect(page.getByRole('heading', { name: /^Changes to Free on/ })).toBeVisible();
    // The other tests need the nodes' disks, and a closed organisation's streams wait an hour.
    await owner.must('stream', 'edit', 'BIG', '--max-bytes=16MB', '--force');
  });

  await test.step('closing shuts clients out and keeps the invoice', async () => {
    await open('/projects');
    await page.getByRole('button', { name: 'Close organisation' }).click();
    await confirmByName(page, 'Close organisation', owner.who.organisation);
    await expect(page.getByText('This organisation is closed.')).toBeVisible();
    await page.getByRole('link', { name: 'Open invoices' }).click();
    await expect(page.getByRole('link', { name: /^INV-/ })).toBeVisible();
    await takesEffect(
      async () => (await owner.nats('pub', 'big', 'late')).output,
      /Published/,
      /authorization violation|account suspended/i,
    );
  });
  await owner.context.close();
});
