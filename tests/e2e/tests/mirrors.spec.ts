import { confirmByName, expect, test } from '../support/tenants.ts';

test('a stream is shared, mirrored by another organisation, revoked and promoted', async ({ owner, guest }) => {
  await owner.call('POST', `/accounts/${owner.account}/streams`, { name: 'PRICES', subjects: ['prices.>'] });
  await owner.store('prices.tea', 'tea 3');
  const { public_key: guestKey } = await guest.call<{ public_key: string }>('GET', `/accounts/${guest.account}`);

  const page = await owner.goto('/streams/PRICES?tab=sharing');
  await page.getByRole('button', { name: 'Share for mirroring' }).click();
  await page.getByRole('radio', { name: /another organisation/ }).click();
  await page.getByLabel('Public key of the account').fill(guestKey);
  await page.getByRole('button', { name: 'Share stream' }).click();
  await expect(page.getByText('not accepted yet')).toBeVisible();

  const theirs = await guest.goto('/sharing?tab=streams');
  await theirs.getByRole('button', { name: 'Accept PRICES' }).click();
  await theirs.getByLabel('Name of the mirror').fill('THEIR_PRICES');
  await theirs.getByRole('button', { name: 'Create mirror' }).click();
  await owner.store('prices.milk', 'milk 2');
  const origin = theirs.getByRole('table', { name: 'Origins of THEIR_PRICES' });
  await expect(origin).toContainText('Caught up');
  await expect(origin).toContainText(`shared by ${owner.who.organisation}`);
  await expect(theirs.getByRole('region', { name: 'Message 2' })).toContainText(/Subjectprices\.milk.*milk 2/);

  await page.getByRole('button', { name: /Revoke share of PRICES/ }).click();
  await confirmByName(page, 'Revoke share', 'PRICES');
  await expect(origin).toContainText('check that it is still shared');
  await owner.store('prices.rice', 'rice 4');

  await theirs.getByRole('button', { name: 'Promote mirror' }).click();
  await theirs
    .getByRole('dialog')
    .getByLabel(/Subjects/)
    .fill('prices.>,');
  await confirmByName(theirs, 'Promote mirror', 'THEIR_PRICES');
  await guest.store('prices.salt', 'salt 1');
  expect(await guest.must('stream', 'get', 'THEIR_PRICES', '3')).toContain('salt 1');
});
