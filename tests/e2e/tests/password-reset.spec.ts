import { expect, test, type Page } from '@playwright/test';
import { keycloakAdmin } from '../support/keycloak.ts';
import { mailTo } from '../support/mail.ts';
import { signIn } from '../support/person.ts';
import { submitSignIn } from '../support/sign-in-form.ts';
import { addresses } from '../support/stack.ts';
import { apiTenant } from '../support/tenants.ts';

async function statusOfSession(page: Page): Promise<number> {
  return (await page.request.get(`${addresses().api}/me`)).status();
}

test('a reset ends the old session with its next call, and offers to revoke what it made', async ({
  browser,
  page,
}) => {
  const old = await apiTenant(browser, 'reset');
  const { email } = old.who;
  const password = `another ${old.who.password}`;
  await page.goto(`${addresses().console}/forgot-password`);
  await page.getByLabel('E-mail').fill(email);
  await page.getByRole('button', { name: 'Send the link' }).click();
  const link = /http\S+reset-password#token=[\w-]+/;
  await page.goto(link.exec((await mailTo(email, link)).text)?.[0] ?? '');
  await page.getByRole('textbox', { name: 'New password' }).fill(password);

  const { organizations } = await old.call<{ organizations: { id: string }[] }>('GET', '/me');
  const form = { name: 'left-behind', scopes: ['*'], organization_id: organizations[0]?.id };
  const { secret } = await old.call<{ secret: string }>('POST', '/me/tokens', form);
  const statusOfToken = async (): Promise<number> =>
    (await fetch(`${addresses().api}/principal`, { headers: { Authorization: `Bearer ${secret}` } })).status;

  const confirmed = page.waitForResponse(/password-reset\/confirm$/);
  await page.getByRole('button', { name: 'Set the password' }).click();
  await confirmed;
  expect(await statusOfSession(old.page)).toBe(401);

  await submitSignIn(page, 'penstock', email, password);
  await expect(page.getByRole('heading', { name: 'Your password is reset' })).toBeVisible();
  await expect(page.getByRole('checkbox', { name: 'Personal token left-behind' })).toBeVisible();
  await expect(page.getByRole('checkbox', { name: 'Credential tests' })).toBeVisible();
  expect(await statusOfToken()).toBe(200);
  const closed = (await old.connect()).closed();
  await page.getByRole('button', { name: 'Tick all 2' }).click();
  await page.getByRole('button', { name: 'Revoke ticked' }).click();
  await page.getByRole('dialog').getByRole('button', { name: 'Revoke' }).click();
  await expect(page).toHaveURL(new RegExp(`/accounts/${old.account}`));
  expect(await statusOfToken()).toBe(401);
  await closed;
  await old.context.close();
});

test('a password that is set in Keycloak ends the sessions too', async ({ browser, page }) => {
  const first = await apiTenant(browser, 'set-in-keycloak');
  const { who } = first;
  await page.goto(`${addresses().console}/auth/login`);
  await signIn(page, who);
  await page.goto('about:blank');

  const found = await keycloakAdmin('GET', `/realms/penstock/users?exact=true&email=${who.email}`);
  const id = (JSON.parse(found) as { id: string }[])[0]?.id ?? '';
  const password = `another ${who.password}`;
  await keycloakAdmin('PUT', `/realms/penstock/users/${id}/reset-password`, { type: 'password', value: password });

  expect(await statusOfSession(first.page)).toBe(401);
  // This browser also has Keycloak's own cookie, which must not sign it in again.
  await page.goto(`${addresses().console}/auth/login`);
  expect(await signIn(page, { ...who, password })).toBe(first.account);
  await first.context.close();
});
