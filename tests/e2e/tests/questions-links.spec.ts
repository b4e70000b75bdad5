import { jetstream } from '@nats-io/jetstream';
import { connect, credsAuthenticator, type NatsConnection } from '@nats-io/transport-node';
import { ask, expect, test } from '../support/questions.ts';
import { addresses } from '../support/stack.ts';
import { confirmByName, type Tenant } from '../support/tenants.ts';
import { goThrough } from '../support/navigation.ts';

interface Issued {
  creds: string;
  user: { id: string };
}

const issue = (shop: Tenant, body: object) => shop.call<Issued>('POST', `/accounts/${shop.account}/credentials`, body);

/** Connects again after it is closed, until its credential is refused. */
const client = (creds: string, name: string): Promise<NatsConnection> =>
  connect({
    servers: addresses().client,
    authenticator: credsAuthenticator(new TextEncoder().encode(creds)),
    name,
    reconnectTimeWait: 100,
    timeout: 10_000,
  });

test('who is connected, and a kick', async ({ shop }) => {
  const { creds } = await issue(shop, { name: 'warehouse' });
  await shop.call('POST', `/accounts/${shop.account}/streams/ORDERS/consumers`, { name: 'picking' });
  const [picker, other] = await Promise.all([client(creds, 'picker <b>7</b>'), client(creds, 'packer')]);
  picker.subscribe('stock.*.low', { queue: 'pickers' });
  await (await jetstream(picker).consumers.get('ORDERS', 'picking')).next();

  const { page, answered } = await ask(shop);
  await goThrough(page, 'Clients');
  const table = page.getByRole('table', { name: 'Connections', exact: true });
  await expect(table.getByRole('row', { name: /packer/ })).toContainText('warehouse');
  await expect(table).not.toContainText('penstock-control-plane');
  await page.getByLabel('Subscribed to').fill('stock.eu.low');
  await expect(table.getByRole('row', { name: /packer/ })).toBeHidden();
  await page.getByRole('link', { name: 'picker <b>7</b>' }).click();
  const dialog = page.getByRole('dialog');
  await expect(dialog.getByRole('row', { name: /pickers/ })).toContainText('stock');
  await expect(dialog).toContainText(/warehouse.*nats\.js.*ORDERS\/picking/);
  await answered();

  await dialog.getByRole('button', { name: 'Kick' }).click();
  await page.getByRole('tab', { name: 'Disconnects and refusals' }).click();
  await expect(page.getByRole('row', { name: /Kicked/ })).toContainText('picker <b>7</b>');
  await Promise.all([picker.close(), other.close()]);
});

test('revoke a credential and see the effect', async ({ shop }) => {
  const { creds } = await issue(shop, { name: 'old-importer' });
  const importers = await Promise.all([client(creds, 'importer-1'), client(creds, 'importer-2')]);

  const { page, answered } = await ask(shop);
  await goThrough(page, 'Clients');
  await page.getByRole('link', { name: 'importer-1' }).click();
  await page.getByRole('button', { name: 'Revoke credential' }).click();
  await expect(page.getByRole('dialog')).toContainText('2 connections will be closed');
  await confirmByName(page, 'Revoke credential', 'old-importer');

  await Promise.all(importers.map((importer) => importer.closed()));
  await expect(page.getByRole('row', { name: /Credentials Revoked/ })).toHaveCount(2);
  await expect(page.getByRole('row', { name: /Login refused.*has been revoked/ }).first()).toBeVisible();
  await answered();
});

test('a refused publish leads to the rule that decides', async ({ shop }) => {
  const template = { publish: { allow: ['tills.>'], deny: ['tills.{{name()}}.admin', 'tills.{{tag(zone)}}.*'] } };
  const group = await shop.call<{ id: string }>('POST', `/accounts/${shop.account}/signing-key-groups`, {
    name: 'tills',
    template,
  });
  const user = await shop.call<{ id: string }>('POST', `/accounts/${shop.account}/users`, {
    name: 'till7',
    signing_key_group_id: group.id,
    tags: ['zone:north'],
  });
  const { creds } = await shop.call<{ creds: string }>('POST', `/users/${user.id}/actions/issue`, {});
  const till = await client(creds, 'till');
  for (const subject of ['tills.till7.admin', 'tills.till7.sale', 'tills.north.x', 'orders.new']) {
    till.publish(subject);
  }
  await till.flush();
  await till.close();

  const page = await shop.goto(`/connections?tab=events&type=permission&user=${user.id}`);
  await expect(page.getByRole('link', { name: 'Which rule?' })).toHaveCount(3);
  await page
    .getByRole('row', { name: /till7\.admin/ })
    .getByRole('link', { name: 'Which rule?' })
    .click();
  await expect(page.getByRole('tabpanel')).toContainText(
    /May not publish.*deny rule tills\.till7\.admin of the group tills.*from tills\.\{\{name\(\)}}\.admin/,
  );
  for (const [subject, answer] of Object.entries({
    'tills.till7.sale': /May publish.*allow rule tills\.>/,
    'tills.north.x': /May not publish.*deny rule tills\.north\.\*/,
    'orders.new': /May not publish.*no entry covers/,
  })) {
    await page.getByLabel('Subject').fill(subject);
    await expect(page.getByRole('tabpanel')).toContainText(answer);
  }
});
