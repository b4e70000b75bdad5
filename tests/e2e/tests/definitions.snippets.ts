import { jetstreamManager, type JetStreamManager } from '@nats-io/jetstream';
import type { NatsConnection } from '@nats-io/transport-node';
import { expect, type Page, test } from '@playwright/test';
import { apiTenant, type Tenant } from '../support/tenants.ts';
import { copied, copiedTab, Terminal } from '../support/terminal.ts';

// The text that a form shows for a tool must do what the form's own button does.

const TOOLS = ['JSON', 'nats CLI', 'curl', 'Terraform'];
const DESCRIPTION = `It's "$HOME" and \${more}`;

interface Kind {
  what: string;
  /** The path of the list, in the console and in the API. */
  list: string;
  /** Fills in the form, apart from name and description. Subjects start with the name, so that they do not overlap. */
  fill: (page: Page, name: string) => Promise<void>;
  /** The prefix of the stream's name, or null for a consumer. */
  prefix: string | null;
  /** The label of a field, and a new value for it. */
  edit: [string, string];
}

async function addSubjects(page: Page, label: RegExp, ...subjects: string[]): Promise<void> {
  for (const subject of subjects) {
    await page.getByRole('textbox', { name: label }).fill(subject);
    await page.keyboard.press('Enter');
  }
}

const type = (page: Page, label: string, text: string) =>
  page.getByRole('textbox', { name: new RegExp(`^${label}( optional)?$`) }).fill(text);

const KINDS: Kind[] = [
  {
    what: 'a stream with a wildcard',
    list: '/streams',
    prefix: '',
    fill: (page, name) => addSubjects(page, /^Subjects/, `${name}.>`),
    edit: ['Maximum age', '3'],
  },
  {
    what: 'a stream with several subjects and limits',
    list: '/streams',
    prefix: '',
    fill: async (page, name) => {
      await addSubjects(page, /^Subjects/, `${name}.orders.*.paid`, `${name}.returns`, `${name}.refunds.>`);
      await type(page, 'Maximum age', '7');
      await type(page, 'Maximum size', '100 MiB');
    },
    edit: ['Maximum messages', '500'],
  },
  {
    what: 'a work queue',
    list: '/streams',
    prefix: '',
    fill: async (page, name) => {
      await addSubjects(page, /^Subjects/, `${name}.*`);
      await page.getByRole('radio', { name: 'Until one worker acks' }).click();
    },
    edit: ['Description', 'Jobs & more'],
  },
  {
    what: 'a consumer with two filters',
    list: '/streams/ORDERS/consumers',
    prefix: null,
    fill: async (page) => {
      await addSubjects(page, /^Filter subjects/, 'orders.eu.>', 'orders.*');
      await type(page, 'Maximum deliveries', '5');
    },
    edit: ['Maximum pending acks', '50'],
  },
  {
    what: 'a consumer with a backoff',
    list: '/streams/ORDERS/consumers',
    prefix: null,
    fill: (page) => type(page, 'Backoff', '1s 30s'),
    edit: ['Maximum deliveries', '9'],
  },
  {
    what: 'a key-value bucket',
    list: '/kv',
    prefix: 'KV_',
    fill: (page) => type(page, 'History per key', '5'),
    edit: ['History per key', '10'],
  },
  {
    what: 'an object bucket',
    list: '/objects',
    prefix: 'OBJ_',
    fill: (page) => type(page, 'Maximum size', '100 MiB'),
    edit: ['Description', 'Labels & more'],
  },
];

let tenant: Tenant;
let terminal: Terminal;
let client: NatsConnection;
let manager: JetStreamManager;

/** The configuration in the broker, without the object's name and the service's own metadata. */
async function stored({ prefix }: Kind, name: string): Promise<unknown> {
  const { config } = await (prefix === null
    ? manager.consumers.info('ORDERS', name)
    : manager.streams.info(prefix + name));
  // Terraform keeps subjects as sets.
  if ('subjects' in config) config.subjects.sort();
  if ('filter_subjects' in config) config.filter_subjects?.sort();
  return JSON.parse(JSON.stringify({ ...config, metadata: undefined }).replaceAll(name, 'NAME'));
}

/** Does with a tab's text what its reader would. JSON goes to the list, or else to the object that `edited` names. */
async function use(tool: string, text: string, { list }: Kind, edited?: string): Promise<unknown> {
  if (tool === 'JSON') {
    const [path, body] = [`/accounts/${tenant.account}${list}`, JSON.parse(text) as object];
    return edited ? tenant.change(`${path}/${edited}`, body) : tenant.call('POST', path, body);
  }
  if (tool !== 'Terraform') return terminal.run(text);
  terminal.save('main.tf', text);
  return terminal.run('terraform apply -auto-approve -no-color');
}

test.beforeAll(async ({ browser }) => {
  tenant = await apiTenant(browser, 'definer');
  await tenant.call('POST', `/accounts/${tenant.account}/streams`, { name: 'ORDERS', subjects: ['orders.>'] });
  client = await tenant.connect();
  manager = await jetstreamManager(client);
  terminal = new Terminal();
  terminal.useOwnSettings();
  await terminal.logIn(tenant);
  await terminal.installProvider();
});

test.afterAll(async () => {
  await terminal.close();
  await client.close();
  await tenant.context.close();
});

for (const [index, kind] of KINDS.entries()) {
  const original = `form${index}`;

  async function createForm(name: string): Promise<Page> {
    const page = await tenant.goto(`${kind.list}/~new`);
    await type(page, 'Name', name);
    await type(page, 'Description', DESCRIPTION);
    await kind.fill(page, name);
    return page;
  }

  async function editForm(name: string): Promise<Page> {
    const page = await tenant.goto(`${kind.list}/${name}/edit`);
    await type(page, ...kind.edit);
    return page;
  }

  async function submit(page: Page): Promise<void> {
    await page.locator('form button[type=submit]').click();
    await page.waitForURL(({ pathname }) => pathname.endsWith(`${kind.list}/${original}`));
  }

  test(`each tool creates, changes and takes over ${kind.what} as the console does`, async () => {
    await submit(await createForm(original));
    const created = await stored(kind, original);
    await submit(await editForm(original));
    const changed = await stored(kind, original);
    expect(changed).not.toEqual(created);

    terminal.forgetState();
    for (const [n, tool] of TOOLS.entries()) {
      await test.step(tool, async () => {
        const name = `tool${index}x${n}`;
        const output = await use(tool, await copiedTab(await createForm(name), tool), kind);
        expect.soft(await stored(kind, name).catch(() => output)).toEqual(created);
        // The form that edits a bucket has no tab for the CLI.
        if (tool === 'nats CLI' && kind.prefix) return;
        await use(tool, await copiedTab(await editForm(name), tool), kind, name);
        expect.soft(await stored(kind, name)).toEqual(changed);
      });
    }

    const page = await tenant.goto(`${kind.list}/${original}`);
    const press = (name: string | RegExp) => page.getByRole('button', { name }).click();
    const copies: [tool: string, text: string][] = [];
    if (kind.prefix === null) {
      await press(/as Terraform$/);
    } else {
      await press('Copy as');
      copies.push(['nats CLI', await copied(page.getByRole('menuitem', { name: 'nats command' }))]);
      await press('Copy as');
      await page.getByRole('menuitem', { name: 'Terraform' }).click();
    }
    const inDialog = (name: string) => copied(page.getByRole('dialog').getByRole('button', { name }));
    await terminal.expectOnlyImports(await inDialog('Copy with the import block'));
    terminal.save('main.tf', await inDialog('Copy resource'));
    await terminal.run(await inDialog('Copy command'));
    await terminal.run('terraform plan -detailed-exitcode -no-color');

    if (kind.list === '/streams') {
      await tenant.goto(`/streams/${original}?tab=config`);
      await terminal.expectOnlyImports(await copiedTab(page, 'Terraform'));
      for (const tool of TOOLS.filter((name) => name !== 'Terraform')) copies.push([tool, await copiedTab(page, tool)]);
    }
    await page.goto('about:blank');
    for (const [tool, text] of copies) {
      await tenant.delete(`/accounts/${tenant.account}${kind.list}/${original}?permanent=true`);
      await use(tool, text, kind);
      expect.soft(await stored(kind, original), text).toEqual(changed);
    }
  });
}
