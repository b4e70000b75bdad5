import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { test } from '@playwright/test';
import { managedCallout } from '../support/identities/callout.ts';
import { Key } from '../support/identities/keys.ts';
import { untilSynced } from '../support/identities/signer.ts';
import { addresses } from '../support/stack.ts';
import { apiTenant, type Tenant } from '../support/tenants.ts';
import { copied, Terminal } from '../support/terminal.ts';

// Each Terraform dialog promises that the plan is empty after the import. The organisation has one object of each kind.

const webhook = createServer((_, response) => response.end());
let tenant: Tenant;
let terminal: Terminal;
/** Paths by name, the same in the console and the API. `other` is a second account, which imports and has the auth callout. */
const at = { account: '', other: '', org: '', device: '', site: '', connector: '' };

const create = async (path: string, body: object) => (await tenant.call<{ id: string }>('POST', path, body)).id;
const idOf = (path: string) => path.slice(path.lastIndexOf('/') + 1);

async function fillAccount(account: string): Promise<void> {
  const add = async (list: string, body: object) => `${account}/${list}/${await create(`${account}/${list}`, body)}`;
  await add('streams', { name: 'ORDERS', subjects: ['orders.>'], max_age: '24h' });
  await add('streams', { name: 'COPY', mirror: { name: 'ORDERS' } });
  await add('streams/ORDERS/consumers', { name: 'billing', filter_subjects: ['orders.eu.>'], max_deliver: 5 });
  await add('kv', { name: 'settings', history: 5 });
  await tenant.call('PUT', `${account}/kv/settings/entries/motto`, { value: 'it\'s "${here}"' });
  await add('objects', { name: 'reports' });
  await add('snapshot-schedules', { stream: 'ORDERS', every: '24h', keep: 3 });
  await add('schema-registry/subjects/order/versions', { schemaType: 'JSON', schema: '{"type":"object"}' });
  const bindings = [{ filter: 'orders.*.created', schema: 'order' }];
  await tenant.call('PUT', `${account}/streams/ORDERS/schema-bindings`, { bindings });
  await add('signing-key-groups', { name: 'workers', template: { publish: { allow: ['orders.done.>'] } } });
  await add('revocations', { public_key: new Key('User').publicKey, reason: 'Lost' });
  const devices = `${account}/mqtt/devices`;
  const { device } = await tenant.call<{ device: { id: string } }>('POST', devices, {
    name: 'press',
    publish: ['a/#'],
  });
  at.device = `${devices}/${device.id}`;
  await tenant.change(`${account}/mqtt`, { queue_max_bytes: 64 * 1024 * 1024 });
  at.site = await add('edge-sites', { name: 'Shop 1', edge_streams: [{ name: 'TILL', subjects: ['till.>'] }] });
  const url = `http://localhost:${(webhook.address() as AddressInfo).port}/orders`;
  at.connector = await add('connectors', {
    name: 'hook',
    type: 'webhook_out',
    stream: 'ORDERS',
    webhook: { url },
    paused: true,
  });
  await add('alert-rules', { name: 'storage', metric: 'storage_bytes', operator: 'above', threshold_percent: 80 });
}

async function share(account: string, other: string): Promise<void> {
  const target_account_id = idOf(other);
  const events = { name: 'events', subject: 'events.>', type: 'stream' };
  const exported = await create(`${account}/exports`, events);
  await create(`/exports/${exported}/shares`, { target_account_id });
  await create(`${other}/imports`, { ...events, remote_account_id: idOf(account) });
  await create(`${account}/stream-shares`, { stream: 'ORDERS', target_account_id });
}

async function fillOrganisation(org: string): Promise<void> {
  const robot = await create(`${org}/service-accounts`, { name: 'robot' });
  await create(`/service-accounts/${robot}/tokens`, { name: 'deploys', scopes: ['streams:read'] });
  await create(`${org}/role-assignments`, { principal_id: robot, role: 'developer' });
  await create(`${org}/notification-channels`, { name: 'on-call', type: 'email', email: tenant.who.email });
  await create(`${org}/budgets`, { name: 'monthly', amount: 5050 });
  await tenant.call('PUT', `${org}/billing-profile`, {
    legal_name: 'Example GmbH',
    address_line1: 'Hauptstrasse 1',
    postal_code: '10115',
    city: 'Berlin',
    country: 'DE',
    emails: [tenant.who.email],
  });
}

test.beforeAll(async ({ browser }) => {
  await once(webhook.listen(0, 'localhost'), 'listening');
  tenant = await apiTenant(browser, 'importer');
  terminal = new Terminal();
  await terminal.logIn(tenant);
  await terminal.installProvider();
  at.account = `/accounts/${tenant.account}`;
  at.org = `/orgs/${(await tenant.call<{ organization_id: string }>('GET', at.account)).organization_id}`;
  at.other = `/accounts/${(await managedCallout(tenant)).accountId}`;
  await fillAccount(at.account);
  await share(at.account, at.other);
  await fillOrganisation(at.org);
  await untilSynced(tenant);
});

test.afterAll(async () => {
  webhook.close();
  await terminal.close();
  await tenant.context.close();
});

interface Place {
  under: keyof typeof at;
  path: string;
  /** The row to open first. */
  row?: string;
  /** How the name of each button starts, after "Copy". */
  buttons: string[];
}

// definitions.snippets.ts has streams, consumers and buckets.
const PLACES: Place[] = [
  { under: 'account', path: '/settings', buttons: ['Project', 'Account'] },
  { under: 'account', path: '/credentials', row: 'tests', buttons: ['user tests', 'credential'] },
  { under: 'account', path: '/credentials?tab=groups', buttons: ['signing-key group workers'] },
  { under: 'account', path: '/credentials?tab=revocations', buttons: ['revocation'] },
  { under: 'account', path: '/kv/settings?key=motto', buttons: ['key motto'] },
  { under: 'account', path: '/streams/ORDERS?tab=snapshots', buttons: ['the schedule'] },
  { under: 'account', path: '/streams/ORDERS?tab=schemas', buttons: ['the bindings'] },
  { under: 'account', path: '/sharing', row: 'events', buttons: ['export events', 'share with'] },
  { under: 'account', path: '/sharing?tab=streams', buttons: ['share of ORDERS'] },
  { under: 'account', path: '/mqtt?tab=queue', buttons: ['the MQTT queue'] },
  { under: 'account', path: '/alerts?tab=rules', buttons: ['rule storage'] },
  { under: 'account', path: '/alerts?tab=channels', buttons: ['channel on-call'] },
  { under: 'device', path: '', buttons: ['device'] },
  { under: 'site', path: '', buttons: ['edge site'] },
  { under: 'connector', path: '', buttons: ['connector'] },
  { under: 'other', path: '/sharing?tab=imports', buttons: ['import events'] },
  { under: 'other', path: '/auth-callout', buttons: ['auth callout'] },
  { under: 'org', path: '/projects', buttons: ['project'] },
  { under: 'org', path: '/service-accounts', row: 'robot', buttons: ['service account', 'token deploys'] },
  { under: 'org', path: '/members?tab=roles', buttons: ['role developer'] },
  { under: 'org', path: '/billing/plan', buttons: ['the subscription'] },
  { under: 'org', path: '/billing/budgets', buttons: ['budget'] },
  { under: 'org', path: '/billing/details', buttons: ['the billing details'] },
];

const press = (name: string | RegExp) => tenant.page.getByRole('button', { name, exact: true }).click();
const inDialog = (name: string) => copied(tenant.page.getByRole('dialog').getByRole('button', { name, exact: true }));

for (const { under, path, row, buttons } of PLACES) {
  test(`Terraform takes over without a change: ${buttons.join(', ')}`, async () => {
    await tenant.page.goto(addresses().console + at[under] + path);
    if (row) await press(row);
    const texts = [];
    for (const name of buttons) {
      await press(new RegExp(`^(Copy )?${name}.* as Terraform$`));
      texts.push(await inDialog('Copy with the import block'));
      await tenant.page.keyboard.press('Escape');
    }
    await terminal.expectOnlyImports(texts.join('\n'));
  });
}

for (const account of ['account', 'other'] as const) {
  test(`Terraform takes over without a change: all of ${account}`, async () => {
    await tenant.page.goto(`${addresses().console}${at[account]}/settings`);
    await press('All of it as Terraform');
    await terminal.expectOnlyImports(await inDialog('Copy'));
  });
}
