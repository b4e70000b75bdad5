import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { addresses } from '../support/stack.ts';
import { apiTenant, expect, test } from '../support/tenants.ts';

const webhook = createServer((_, response) => response.end());
test.beforeAll(() => once(webhook.listen(0, 'localhost'), 'listening'));
test.afterAll(() => webhook.close());

test('the examples of the API reference run as they are shown', async ({ browser }) => {
  const reader = await apiTenant(browser, 'reader');
  const { page, account } = reader;
  const { organization_id } = await reader.call<{ organization_id: string }>('GET', `/accounts/${account}`);
  const { secret } = await reader.call<{ secret: string }>('POST', '/me/tokens', {
    name: 'reader',
    organization_id,
    scopes: ['*'],
  });
  const env = {
    PATH: process.env.PATH,
    PENSTOCK_TOKEN: secret,
    ORG: organization_id,
    ACCOUNT: account,
    STREAM: 'ORDERS',
  };

  async function run(operation: string, variables: Record<string, string> = {}): Promise<{ id: string }> {
    await page.locator(`#${operation} summary`).click();
    const shown = await page.locator(`#${operation} pre`).innerText();
    const command = shown.replace('https://example.com', `http://localhost:${(webhook.address() as AddressInfo).port}`);
    const { stdout, stderr } = await promisify(execFile)(
      'sh',
      ['-c', `${command.trim()} -s -w '%{stderr}%{http_code}'`],
      { env: { ...env, ...variables } },
    );
    expect.soft(stderr, `${operation}: ${stdout}`).toMatch(/^2\d\d$/);
    return JSON.parse(stdout) as { id: string };
  }

  await page.goto(`${addresses().console}/help/api`);
  await run('createStream');
  await run('publishMessage');
  expect(await run('listMessages')).toMatchObject({ data: [{ subject: 'orders.eu.created' }] });
  const snapshot = await run('createSnapshot');
  await expect
    .poll(() => reader.call('GET', `/accounts/${account}/snapshots/${snapshot.id}`))
    .toMatchObject({ state: 'ready' });
  await run('restoreSnapshot', { SNAPSHOT: snapshot.id });
  for (const operation of [
    'createConsumer',
    'createKvBucket',
    'createObjectBucket',
    'getConnectInfo',
    'createCredential',
    'createMqttDevice',
    'createConnector',
    'createExport',
    'createSnapshotSchedule',
    'createNotificationChannel',
    'createAlertRule',
    'createBudget',
    'createInvitation',
  ])
    await run(operation);
  await run('putKvEntry', { BUCKET: 'flags', KEY: 'checkout' });
  await run('uploadObject', { BUCKET: 'invoices', ITEM: 'first', FILE: fileURLToPath(import.meta.url) });
  await run('createAccount', { PROJECT: (await run('createProject')).id });
  await run('createServiceAccountToken', { SERVICE_ACCOUNT: (await run('createServiceAccount')).id });
  await expect(page.locator('.api-operation > details:not([open])')).toHaveCount(0);

  // Every path has a slash, so this lists all operations.
  await page.getByLabel('Search the API').fill('/');
  for (const operation of [
    'updateStream',
    'updateConsumer',
    'setUpDeadLetters',
    'resetConsumer',
    'pauseConsumer',
    'registerSchema',
    'putSchemaBindings',
    'purgeStream',
    'updateMqtt',
    'updateAdvisorSettings',
    'updateAccount',
    'putBillingProfile',
  ])
    await run(operation, { CONSUMER: 'billing-worker', SUBJECT: 'order' });
  await run('issueCredential', { USER_ID: (await run('createUser')).id });
  await reader.context.close();
});
