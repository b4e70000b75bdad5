import { invitationTo } from '../support/mail.ts';
import { landedIn, person, signIn } from '../support/person.ts';
import { ask } from '../support/questions.ts';
import { addresses } from '../support/stack.ts';
import { expect, test } from '../support/tenants.ts';
import { goThrough } from '../support/navigation.ts';

test('a colleague invited as viewer joins with one password, signs in again, and starts an organisation', async ({
  owner,
  browser,
}) => {
  const colleague = person('colleague');
  const { page, answered } = await ask(owner);
  await goThrough(page, 'Organisation', 'Members');
  await page.getByRole('button', { name: 'Invite member' }).click();
  const dialog = page.getByRole('dialog');
  await dialog.getByLabel('E-mail address').fill(colleague.email);
  await dialog.getByRole('radio', { name: 'Viewer' }).click();
  await dialog.getByRole('button', { name: 'Invite member' }).click();
  await expect(dialog).toBeHidden();
  await answered();

  const context = await browser.newContext();
  const theirs = await context.newPage();
  await theirs.goto(await invitationTo(colleague.email));
  await theirs.getByLabel('Choose a password').fill(colleague.password);
  await theirs.getByRole('button', { name: /^Join/ }).click();
  expect(await landedIn(theirs)).toBe(owner.account);
  const me = (await (await theirs.request.get(`${addresses().api}/me`)).json()) as { organizations: unknown[] };
  expect(me.organizations).toHaveLength(1);

  await owner.gotoOrg('/audit');
  await expect(page.getByRole('row', { name: `Role viewer given to ${colleague.email}` })).toContainText(
    owner.who.email,
  );

  await context.clearCookies();
  await theirs.goto(`${addresses().console}/auth/login?redirect=%2F`);
  expect(await signIn(theirs, colleague)).toBe(owner.account);

  await theirs.getByRole('button', { name: /Switch account/ }).click();
  await theirs.getByRole('link', { name: 'Start an organisation' }).click();
  await theirs.getByLabel('Name of the organisation').fill(colleague.organisation);
  await theirs.getByRole('button', { name: 'Start organisation' }).click();
  expect(await landedIn(theirs)).not.toBe(owner.account);
  await expect(theirs.getByRole('navigation', { name: 'Breadcrumb' })).toContainText(colleague.organisation);
  await context.close();
});
