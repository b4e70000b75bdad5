import { join } from 'node:path';
import { expect, test } from '@playwright/test';
import { staffPage } from '../support/billing.ts';
import { managedCallout, startService, tokenUser } from '../support/identities/callout.ts';
import { expectEcho, logIn, PER_USER, registerKey, signedUser, untilSynced } from '../support/identities/signer.ts';
import { tokenIssuer } from '../support/identities/token-issuer.ts';
import { store } from '../support/nats.ts';
import { signIn } from '../support/person.ts';
import { addresses, region } from '../support/stack.ts';
import { apiTenant, type Tenant } from '../support/tenants.ts';
import { contents } from './backup/contents.ts';
import { BackedUpStack } from './backup/stack.ts';

// The gate's short cases. The long ones are in backup.proof.ts and failover.regions.ts.
test.describe.configure({ mode: 'serial' });

let stack: BackedUpStack;
let owner: Tenant;
let callout: Awaited<ReturnType<typeof managedCallout>>;
let ownKey: Awaited<ReturnType<typeof registerKey>>;

const path = (rest = '') => `/accounts/${owner.account}${rest}`;
const until = (rest: string, expected: Record<string, unknown>) =>
  expect(async () => expect(await owner.call('GET', path(rest))).toMatchObject(expected)).toPass({ timeout: 90_000 });
const untilStored = (stream: string, messages: number) =>
  until(`/streams/${stream}`, { state: { messages: String(messages) } });

test.beforeAll(async ({ browser }) => {
  stack = new BackedUpStack();
  // A node logs this while the other region has not started, or is down.
  stack.declaredErrors = [/Error connecting to gateway/];
  stack.start('--regions', '2', '--nodes', '1');
  owner = await apiTenant(browser, 'owner');
  await owner.call('PATCH', path(), { regions: ['east', 'west'] });
  await until('', { sync: { state: 'synced' }, pending_regions: [] });
  await owner.call('POST', path('/streams'), { name: 'ORDERS', subjects: ['orders'] });
  await owner.call('POST', path('/streams/ORDERS/consumers'), { name: 'reader' });
  for (const text of ['first', 'second']) await owner.store('orders', text);
  await owner.must('consumer', 'next', 'ORDERS', 'reader');
  await owner.call('POST', path('/streams/ORDERS/actions/mirror'), { region: 'west' });
  await untilStored('ORDERS_WEST', 2);
  callout = await managedCallout(owner);
  ownKey = await registerKey(owner, PER_USER);
});

test.afterAll(() => stack.remove());

test('a destroyed service is restored with its logins, credentials, messages and consumers', async ({ page }) => {
  const folder = join(stack.folder, 'backups');
  const before = await contents(owner);
  expect(await stack.must('create', '--to', folder)).toContain('4 databases, 2 streams with 4 messages');
  stack.destroy();

  await stack.must('restore', '--from', folder, '--wrapping-key', stack.wrappingKey);

  await page.goto(`${addresses().console}/auth/login?redirect=/`);
  expect(await signIn(page, owner.who)).toBe(owner.account);
  expect(await contents(owner)).toEqual(before);
  expect(await owner.must('consumer', 'next', 'ORDERS', 'reader', '--raw')).toContain('second');
});

test('the restored billing is held until staff release it', async ({ browser }) => {
  const staff = await staffPage(browser);
  const hold = async (): Promise<unknown> => (await staff.request.get(`${addresses().api}/staff/billing-hold`)).json();
  expect(await hold()).toMatchObject({ state: 'held' });

  await staff.getByRole('button', { name: 'Release billing' }).click();
  const dialog = staff.getByRole('dialog');
  await dialog.getByLabel('Note').fill('No transfer came meanwhile');
  await dialog.getByRole('button', { name: 'Release billing' }).click();

  await expect.poll(hold, { timeout: 30_000 }).toMatchObject({ state: 'running' });
  await staff.context().close();
});

test('the restored service keeps tenant-held keys, the auth callout and its sentinel', async () => {
  expect(await owner.call('GET', callout.path)).toMatchObject({
    sentinel_jwt: callout.sentinel,
    xkey: callout.xkey.getPublicKey(),
    target_account_ids: [owner.account],
  });
  expect(await owner.call('GET', `/signing-key-groups/${ownKey.group}`)).toMatchObject({ key_holder: 'tenant' });
  // A change makes account-service sign the claims again, from its restored database.
  for (const account of [owner.account, callout.accountId]) {
    await owner.call('PATCH', `/accounts/${account}`, { limits: { subscriptions: 500 } });
    await untilSynced(owner, account);
  }
  const issuer = await tokenIssuer();
  const service = await startService(callout, issuer.url);
  for (const user of [signedUser(ownKey, 'alice'), tokenUser(callout, issuer.token('alice'))]) {
    const client = await logIn(user);
    await expectEcho(client, 'alice');
    await client.close();
  }
  await service.stop();
});

test('a mirror takes over from a killed region, and keeps the subjects when the region returns', async () => {
  await owner.store('orders', 'before the loss');
  await untilStored('ORDERS_WEST', 3);
  region('kill', 'east');
  await until('/streams', { data: [{ name: 'ORDERS_WEST' }], missing_regions: ['east'] });

  await owner.call('POST', path('/streams/ORDERS_WEST/actions/promote'), {});
  await store(
    addresses().regions.find(({ name }) => name === 'west')?.client ?? '',
    owner.creds,
    'orders',
    'meanwhile',
  );

  region('start', 'east');
  await until('/streams/ORDERS', { superseded_by: { region: 'west', stream: 'ORDERS_WEST' } });
  await owner.store('orders', 'after the return');
  await untilStored('ORDERS_WEST', 5);
  await untilStored('ORDERS', 3);
});
