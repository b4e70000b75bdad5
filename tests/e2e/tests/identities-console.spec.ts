import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect, credsAuthenticator, nkeys } from '@nats-io/transport-node';
import { outcome } from '../support/nats.ts';
import { goThrough } from '../support/navigation.ts';
import { addresses, root } from '../support/stack.ts';
import { apiTenant, confirmByName, expect, test } from '../support/tenants.ts';

const logIn = (creds: string) =>
  connect({ servers: addresses().client, authenticator: credsAuthenticator(readFileSync(creds)), reconnect: false });

/** Runs the console's JavaScript with this seed, and returns the file that it writes. */
async function signUser(code: string, seed: string): Promise<string> {
  const folder = test.info().outputPath('signer');
  mkdirSync(folder, { recursive: true });
  symlinkSync(join(root, 'tests', 'e2e', 'node_modules'), join(folder, 'node_modules'));
  writeFileSync(join(folder, 'signing.nk'), seed);
  writeFileSync(join(folder, 'sign.mjs'), code);
  expect(await outcome('node', ['sign.mjs'], folder)).toMatchObject({ code: 0, output: '' });
  return join(folder, 'alice.creds');
}

test('an own key and an auth callout are set up and removed in the console', async ({ browser }) => {
  const admin = await apiTenant(browser, 'signer');
  const page = await admin.goto('/credentials?tab=groups');
  const dialog = page.getByRole('dialog');
  const press = (name: string) => page.getByRole('button', { name, exact: true }).last().click();
  const key = nkeys.createAccount();
  const seed = new TextDecoder().decode(key.getSeed());

  await test.step('register the key', async () => {
    await press('Create group');
    await dialog.getByLabel('Name', { exact: true }).fill('browsers');
    await dialog.getByRole('radio', { name: 'My own key' }).click();
    await dialog.getByLabel('Public signing key').fill(seed);
    await expect(dialog).toContainText('That was a seed');
    await expect(dialog.getByLabel('Public signing key')).toHaveValue('');
    await dialog.getByLabel('Public signing key').fill(key.getPublicKey());
    await dialog.getByLabel('Subjects', { exact: true }).fill('users.{{tag(id)}}.>');
    await page.keyboard.press('Enter');
    await press('Create group');
    await expect(page.getByRole('row', { name: /Your own key, scoped/ })).toContainText('in effect');
  });

  await test.step('sign a user with the code shown, and revoke it', async () => {
    await press('Sign a user of browsers');
    const creds = await signUser(await dialog.getByRole('region', { name: /JavaScript/ }).innerText(), seed);
    const alice = await logIn(creds);
    await admin.goto('/connections?login=tenant_key');
    await page.getByRole('row', { name: /alice/ }).getByRole('link').click();
    await expect(dialog).toContainText('Your own key, group browsers');
    await press('Revoke key');
    await expect(dialog).toContainText('stop signing');
    await press('Revoke key');
    await alice.closed();
    await expect(page.getByRole('row', { name: /alice/ })).toContainText(/revoked/i);
  });

  await test.step('turn the callout on, see why a login fails, and turn it off', async () => {
    await goThrough(page, 'Access', 'Auth callout');
    await press('Set up auth callout');
    await press('Turn on auth callout');
    await expect(page.getByText('in effect')).toBeVisible();
    await expect(page.getByText('not connected: logins fail')).toBeVisible();
    const [sentinel] = await Promise.all([page.waitForEvent('download'), press('Download sentinel.creds')]);
    await expect(logIn(await sentinel.path())).rejects.toThrow(/Auth Callout Unavailable/i);
    await expect(page.getByRole('cell', { name: /Login refused.*callout/i })).toBeVisible();
    const { name } = await admin.call<{ name: string }>('GET', `/accounts/${admin.account}`);
    await press('Turn off');
    await confirmByName(page, 'Turn off auth callout', name);
    await expect(page.getByText('Auth callout is off')).toBeVisible();
  });
  await admin.context.close();
});
