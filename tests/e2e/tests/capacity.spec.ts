import { test } from '@playwright/test';
import { goThrough } from '../support/navigation.ts';
import { apiTenant, expect } from '../support/tenants.ts';

test('what is left equals the refusal, a reserving stream is restored, and a full one is a finding', async ({
  browser,
}) => {
  const who = await apiTenant(browser, 'capacity');
  const { page } = who;
  const post = (path: string, body: object) => who.call('POST', `/accounts/${who.account}${path}`, body);
  await post('/streams', { name: 'BIG', max_bytes: 3e9 });
  await expect(post('/streams', { name: 'MORE', max_bytes: 3e9 })).rejects.toThrow(/at most 1.61 GiB/);
  await post('/snapshots', { stream: 'BIG' });

  await who.goto('');
  await expect(page.getByText('1.61 GiB of 10 GiB left').filter({ visible: true })).toBeVisible();
  await expect(page.getByText(/^1 stream, 0 consumers/)).toBeVisible();
  await goThrough(page, 'Organisation', 'Limits');
  await expect(page.getByRole('list', { name: 'Shares of file storage' })).toContainText('8.38 GiB reserved');
  await who.goto('/settings');
  await expect(page.getByRole('row', { name: /^File storage/ })).toContainText(/8.38 GiB.*1.61 GiB/);

  await who.goto('/streams/BIG?tab=snapshots');
  await page.getByRole('button', { name: /^Restore/ }).click();
  await page.getByLabel('Maximum size').fill('1,5 MiB');
  await page.getByRole('button', { name: 'Restore snapshot' }).click();
  await expect(async () =>
    expect(await who.call('GET', `/accounts/${who.account}/streams/BIG_RESTORED`)).toMatchObject({
      max_bytes: 1.5 * 2 ** 20,
    }),
  ).toPass();

  await post('/streams', { name: 'FULL', subjects: ['full'], max_msgs: 1, discard: 'new' });
  const client = await who.connect();
  await client.request('full', 'order', { timeout: 60_000 });
  await client.close();
  await who.goto('');
  await page.getByRole('link', { name: 'See why and fix' }).click();
  const finding = page.getByRole('article', { name: /The stream is full/ });
  await finding.getByRole('button', { name: 'Raise max_msgs to 2' }).click();
  await expect(finding).toBeHidden();
  await who.context.close();
});
