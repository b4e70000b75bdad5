import { jetstreamManager } from '@nats-io/jetstream';
import { expect, type Locator, test } from '@playwright/test';
import { managedCallout, startService } from '../support/identities/callout.ts';
import { tokenIssuer } from '../support/identities/token-issuer.ts';
import { freePorts } from '../support/ports.ts';
import { untilSynced } from '../support/identities/signer.ts';
import { addresses } from '../support/stack.ts';
import { apiTenant, type Tenant } from '../support/tenants.ts';
import { copied, copiedTab, Terminal } from '../support/terminal.ts';

// The single commands on the console's pages. Each test has a new Free account.

let tenant: Tenant;
let terminal: Terminal;

const api = (path: string) => `/accounts/${tenant.account}${path}`;
const press = (name: string | RegExp) => tenant.page.getByRole('button', { name }).last().click();
const dialog = (): Locator => tenant.page.getByRole('dialog');

/** Copies the command that the page shows with these words. */
const command = (words: string): Promise<string> =>
  copied(tenant.page.locator('.command', { hasText: words }).last().getByRole('button'));

const run = async (words: string): Promise<string> => terminal.run(await command(words));

test.beforeEach(async ({ browser }) => {
  tenant = await apiTenant(browser, 'typist');
  terminal = new Terminal();
  await terminal.logIn(tenant);
});

test.afterEach(async () => {
  await terminal.close();
  await tenant.context.close();
});

test('the commands of the first steps complete them', async () => {
  terminal.useOwnSettings();
  delete terminal.env.NATS_URL;
  delete terminal.env.NATS_CREDS;
  terminal.fetch(tenant.creds, 'tests.creds');
  const page = await tenant.goto('/get-started');
  await run('context save tests');
  const subscriber = terminal.start(await command('nats sub'));
  await subscriber.prints('Subscribing on');
  await run('stream add');
  await run('nats pub');
  await subscriber.prints('first water');
  await expect(page.getByText('All four done')).toBeVisible();
});

test('the commands of Publish and watch publish, request and watch', async () => {
  terminal.useOwnSettings();
  const client = await tenant.connect();
  const received: string[] = [];
  client.subscribe('help.me', {
    callback: (_, message) => {
      received.push(`${message.headers?.get('Note') ?? ''} ${message.string()}`);
      message.respond('on my way');
    },
  });
  await client.flush();
  const page = await tenant.goto('/messages');
  const tail = terminal.start(await copied(page.getByRole('button', { name: 'Copy as command' })));
  await tail.prints('Subscribing on');

  const [header, payload] = [`it's $HOME; or not`, '-two "words"\nand `a` line'];
  await page.getByLabel('Subject', { exact: true }).first().fill('help.me');
  await page.getByLabel('Headers').fill(`Note: ${header}`);
  await page.getByLabel('Payload').first().fill(payload);
  await run('nats pub');
  await tail.prints(payload);
  await press('Send request');
  expect(await run('nats request')).toContain('on my way');
  await expect.poll(() => received).toEqual(Array<string>(3).fill(`${header} ${payload}`));
  await client.close();
});

test('the commands beside streams, messages and consumers work', async () => {
  terminal.useOwnSettings();
  const page = await tenant.goto('');
  const onOverview = await command('stream add');
  await tenant.goto('/streams');
  expect(await command('stream add')).toBe(onOverview);
  await run('stream add');
  await tenant.goto('/streams/ORDERS?tab=consumers');
  await run('consumer add');

  await tenant.goto('/streams/ORDERS?tab=messages');
  await run('nats pub');

  await press(/^Publish$/);
  await dialog().getByLabel('Headers').fill(`Note: it's $HOME; or not`);
  await dialog().getByLabel('Payload').fill('two "words"');
  await run('Note');
  const client = await tenant.connect();
  const manager = await jetstreamManager(client);
  const second = async () => (await manager.streams.getMessage('ORDERS', { seq: 2 }))?.header.get('Note');
  await expect.poll(second).toBe(`it's $HOME; or not`);
  await client.close();

  await tenant.goto('/streams/ORDERS/consumers/worker');
  expect(await run('consumer info')).toMatch(/Unprocessed Messages: 2/);
  expect(await run('consumer report')).toContain('worker');
  await press(/^Pause$/);
  await run('consumer pause');
  expect(await tenant.call('GET', api('/streams/ORDERS/consumers/worker'))).toMatchObject({ paused: true });

  await tenant.goto('/streams/ORDERS?tab=snapshots');
  await press('Take snapshot');
  await page.getByText('Copy as curl').click();
  await run('curl');
  await tenant.goto('/streams/~snapshots');
  await expect(page.getByRole('cell', { name: 'Ready', exact: true })).toBeVisible();
  await press(/^Restore the snapshot/);
  await page.getByText('Copy as curl').click();
  const restore = await command('curl');
  await page.keyboard.press('Escape');
  await press(/^Download the snapshot/);
  const [zip] = await Promise.all([
    page.waitForEvent('download'),
    page.getByRole('link', { name: 'Download ZIP file' }).click(),
  ]);
  terminal.fetch(await zip.path(), zip.suggestedFilename());
  await terminal.run(`nats stream rm ORDERS --force\n${await command('unzip')}`);
  expect(await terminal.run('nats stream get ORDERS 2')).toContain('two "words"');
  await terminal.run(restore);
  const streams = () => tenant.call('GET', api('/streams'));
  await expect.poll(streams).toMatchObject({ data: [{}, { state: { messages: '2' } }] });
});

test('curl and Prometheus read the metrics', async () => {
  const page = await tenant.goto('/metrics');
  expect(await terminal.run(await copiedTab(page, 'curl'))).toContain('"messages_in"');

  terminal.save('prometheus.yml', await copiedTab(page, 'Prometheus'));
  terminal.save('penstock.token', terminal.env.PENSTOCK_TOKEN ?? '');
  const address = `127.0.0.1:${String((await freePorts(1))[0])}`;
  await terminal.start(`prometheus --web.listen-address=${address}`).prints('Server is ready');
  const targets = async (): Promise<unknown> => (await fetch(`http://${address}/api/v1/targets`)).json();
  // The first scrape comes at any time within the copied interval of a minute.
  await expect
    .poll(targets, { timeout: 90_000 })
    .toMatchObject({ data: { activeTargets: [{ health: 'up', lastError: '' }] } });
});

test('the registry URL lists schemas for any user name with a token as the password', async () => {
  await tenant.call('POST', api('/schema-registry/subjects/order/versions'), { schema: '"string"' });
  await tenant.goto('/schemas');
  const url = await command('/schema-registry');
  expect(await terminal.run(`curl -fsS -u "anyone:$PENSTOCK_TOKEN" ${url}/subjects`)).toBe('["order"]');
});

test('the commands for an own key give a context that connects', async () => {
  terminal.useOwnSettings();
  delete terminal.env.NATS_URL;
  delete terminal.env.NATS_CREDS;
  const page = await tenant.goto('/credentials');
  await press('Create credential');
  await dialog().getByLabel('Name', { exact: true }).fill('own');
  await dialog().getByRole('radio', { name: 'I have a key' }).click();
  await dialog()
    .getByLabel('Public user nkey')
    .fill(await run('nkey gen'));
  await press('Create credential');
  terminal.save('own.jwt', await copied(page.locator('.creds-box').getByRole('button', { name: 'Copy' })));
  await run('printf');
  await run('context save');
  expect(await terminal.run('nats account info')).toContain('JetStream');
});

test("a new token's commands call the API with it", async () => {
  const page = await tenant.gotoOrg('/service-accounts');
  await page.getByRole('tab', { name: 'My tokens' }).click();
  await press('Create personal token');
  await dialog().getByLabel('Name').fill('pasted');
  await dialog()
    .getByRole('radio', { name: /Read all/ })
    .click();
  await press('Create token');
  terminal.save('pasted', `${await copied(page.locator('.creds-box').getByRole('button', { name: 'Copy' }))}\n`);
  delete terminal.env.PENSTOCK_TOKEN;
  const commands = `exec <pasted\n${await command('read -rs')}\n${await command('curl')}`;
  expect(await terminal.run(commands)).toContain(tenant.who.email);
});

test('the commands of an auth callout make a key and log in', async () => {
  terminal.useOwnSettings();
  const page = await tenant.goto('/auth-callout');
  await press('Set up auth callout');
  await dialog().getByLabel('Encrypt login requests').check();
  expect(await run('nkey gen')).toMatch(/^X\w{55}$/m);

  const issuer = await tokenIssuer();
  const callout = await managedCallout(tenant);
  const service = await startService(callout, issuer.url);
  await page.goto(`${addresses().console}/accounts/${callout.accountId}/auth-callout`);
  const [sentinel] = await Promise.all([page.waitForEvent('download'), press('Download sentinel.creds')]);
  terminal.fetch(await sentinel.path(), 'sentinel.creds');
  terminal.env.TOKEN = issuer.token('alice');
  expect(await run('rtt')).toMatch(/: [\d.]+[mµ]?s$/m);
  await service.stop();
});

test('the commands beside buckets work', async () => {
  terminal.useOwnSettings();
  const page = await tenant.goto('/kv');
  await run('kv add');
  await tenant.goto('/kv/settings');
  await run('kv put');
  await press('Put key');
  await dialog().getByLabel('Key').fill('motto');
  await dialog()
    .getByLabel(/^Value/)
    .fill("-it's $5");
  await run('kv create');
  await tenant.goto('/kv/settings?key=motto');
  expect(await run('kv get')).toContain("-it's $5");

  await tenant.goto('/objects');
  await run('object add');
  await tenant.goto('/objects/settings');
  terminal.save('report.pdf', 'figures');
  await run('object put');
  await page.reload();
  const download = await copied(page.getByRole('button', { name: /Copy command that downloads/ }));
  expect(await terminal.run(`rm report.pdf\n${download}\ncat report.pdf`)).toMatch(/figures$/);
});

for (const unscoped of [false, true]) {
  test(`each tool signs a user of ${unscoped ? 'an unscoped' : 'a scoped'} group`, async () => {
    const page = await tenant.goto('/credentials?tab=groups');
    await press('Create group');
    await dialog().getByRole('radio', { name: 'My own key' }).click();
    const public_key = /^A\w{55}$/m.exec(await run('nkey gen'))?.[0];
    const rights = unscoped
      ? { unscoped }
      : { template: { presets: [{ kind: 'publish', subjects: ['users.{{tag(id)}}.>'] }] } };
    await tenant.call('POST', api('/signing-key-groups'), { name: 'browsers', public_key, ...rights });
    await untilSynced(tenant);
    await page.reload();
    await press('Sign a user of browsers');
    const [jwt] = await Promise.all([page.waitForEvent('download'), press('Download account.jwt')]);
    terminal.fetch(await jwt.path(), 'account.jwt');

    async function expectSigned(commands: string): Promise<void> {
      await terminal.run(`rm -f alice.creds\n${commands}`);
      const publish = (user: string) => terminal.run(`nats --creds alice.creds pub users.${user}.notes hello || true`);
      expect(await publish('alice')).toContain('Published');
      expect(await publish('bob')).toContain('Permissions Violation');
    }

    /** A program's first line is a comment with its install command. */
    async function program(tab: string, file: string): Promise<string> {
      const code = await copiedTab(dialog(), tab);
      terminal.save(file, code);
      return code.slice('// '.length, code.indexOf('\n'));
    }

    await expectSigned(`${await program('JavaScript', 'sign.mjs')}\nnode sign.mjs`);
    await expectSigned(`go mod init example.com/sign\n${await program('Go', 'sign.go')}\ngo run sign.go`);
    terminal.useOwnSettings();
    const nsc = await copiedTab(dialog(), 'nsc');
    await expectSigned(nsc);
    const signing = nsc.slice(nsc.indexOf('\nif '));
    for (const id of unscoped ? [] : ['Bob', 'Élise', 'eve,id:bob', 'bob ']) {
      expect(await terminal.run(`id='${id}'\n{ ${signing}\n} 2>&1 || true`)).toContain('nsc may change this id');
    }
  });
}
