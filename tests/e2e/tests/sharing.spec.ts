import { ask } from '../support/questions.ts';
import { confirmByName, expect, listen, test } from '../support/tenants.ts';
import { goThrough } from '../support/navigation.ts';

test.describe.configure({ mode: 'serial' });

test('share a subject with a second tenant: it arrives there and nowhere else', async ({ owner, guest, stranger }) => {
  // The stranger's page stays blank: a subscriber to everything would hear an open console's requests.
  const { public_key: guestKey } = await guest.call<{ public_key: string }>('GET', `/accounts/${guest.account}`);

  const { page, answered } = await ask(owner);
  await goThrough(page, 'Access', 'Sharing');
  await page.getByRole('button', { name: 'Create export' }).first().click();
  const form = page.getByRole('dialog');
  await form.getByLabel('Name').fill('order-events');
  await form.getByRole('textbox', { name: 'Subject', exact: true }).fill('shared.eu.>');
  await form.getByLabel('Share it with an account now').check();
  await form.getByLabel('Public key of the account').fill(guestKey);
  await form.getByRole('button', { name: 'Create export' }).click();
  await expect(form).toBeHidden();
  await answered();
  await page.getByRole('button', { name: 'order-events' }).click();
  await expect(page.getByText('waits for the other account')).toBeVisible();

  const { page: theirs, answered: imported } = await ask(guest);
  await goThrough(theirs, 'Access', 'Sharing');
  await theirs.getByRole('tab', { name: /Offers/ }).click();
  await theirs.getByRole('button', { name: 'Accept order-events' }).click();
  const importing = theirs.getByRole('dialog');
  await expect(importing.getByLabel('Remote subject')).toHaveValue('shared.eu.>');
  await importing.getByLabel(/Local subject/).fill('from.owner.>');
  await importing.getByRole('button', { name: 'Create import' }).click();
  await expect(importing).toBeHidden();
  await imported();
  await theirs.getByRole('tab', { name: /Imports/ }).click();
  await expect(theirs.getByRole('row', { name: /order-events/ })).toContainText('works');
  await expect(page.getByText('accepted', { exact: true })).toBeVisible();

  const clients = await Promise.all([owner.connect(), guest.connect(), stranger.connect()]);
  const [from, to, other] = clients;
  const arrived = await listen(to, 'from.owner.>');
  const elsewhere = await listen(other, '>');
  from.publish('shared.eu.paid', 'order 7');
  await expect.poll(() => arrived).toEqual(['from.owner.paid order 7']);
  other.publish('of.my.own', 'hello');
  await expect.poll(() => elsewhere).toEqual(['of.my.own hello']);
  await Promise.all(clients.map((client) => client.close()));
  const none = await stranger.goto('/sharing?tab=offers');
  await expect(none.getByText('Nothing is offered to this account')).toBeVisible();
});

test('share a subject with an account of the organisation in one step', async ({ stranger: who }) => {
  const { project_id: project } = await who.call<{ project_id: string }>('GET', `/accounts/${who.account}`);
  const { id } = await who.call<{ id: string }>('POST', `/projects/${project}/accounts`, { name: 'analytics' });
  const page = await who.goto('/sharing');
  await page.getByRole('button', { name: 'Create export' }).first().click();
  const form = page.getByRole('dialog');
  await form.getByLabel('Name').fill('clicks');
  await form.getByRole('textbox', { name: 'Subject', exact: true }).fill('clicks.>');
  await form.getByLabel('Share it with an account now').check();
  await form.getByRole('button', { name: 'Create export' }).click();
  await expect(page.getByText('Export clicks created and imported in analytics.')).toBeVisible();
  await page.goto(page.url().replace(who.account, id) + '?tab=imports');
  await expect(page.getByRole('row', { name: /clicks/ })).toContainText('works');
  await page.goto('about:blank');
});

test('a share that is revoked stops the import', async ({ owner, guest }) => {
  const { public_key: guestKey } = await guest.call<{ public_key: string }>('GET', `/accounts/${guest.account}`);
  const page = await owner.goto('/sharing');
  await page.getByRole('button', { name: 'order-events' }).click();
  const revoke = page.getByRole('button', { name: /Revoke share with/ });
  const name = (await revoke.getAttribute('aria-label'))?.replace('Revoke share with ', '') ?? '';
  expect(guestKey.startsWith(name.split('…')[0] ?? '-')).toBe(true);
  await revoke.click();
  await confirmByName(page, 'Revoke share with', name);
  const theirs = await guest.goto('/sharing?tab=imports');
  await expect(theirs.getByRole('row', { name: /order-events/ })).toContainText('share revoked');

  const [from, to] = await Promise.all([owner.connect(), guest.connect()]);
  const arrived = await listen(to, '>');
  let round = 0;
  // Each round ends with a message of the importer's own, so that what could have come before it has come.
  await expect
    .poll(async () => {
      arrived.length = 0;
      from.publish('shared.eu.paid', 'order 8');
      await from.flush();
      to.publish('end', String(++round));
      await expect.poll(() => arrived).toContain(`end ${round}`);
      return arrived;
    })
    .toEqual([expect.stringMatching(/^end \d+$/)]);
  await Promise.all([from.close(), to.close()]);
});
