import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@playwright/test';
import { root } from '../support/stack.ts';
import { apiTenant, type Tenant } from '../support/tenants.ts';
import { Terminal } from '../support/terminal.ts';

// Steps that only the manual has. guide.spec.ts runs the commands of docs/guide.

let tenant: Tenant;
let terminal: Terminal;

const api = (path: string) => `/accounts/${tenant.account}${path}`;

test.beforeEach(async ({ browser }) => {
  tenant = await apiTenant(browser, 'learner');
  terminal = new Terminal();
  await terminal.logIn(tenant);
});

test.afterEach(async () => {
  await terminal.close();
  await tenant.context.close();
});

test("Terraform's getting-started guide leads to a stored message", async () => {
  const page = readFileSync(join(root, 'terraform/docs/guides/getting-started.md'), 'utf8');
  const [, configuration = '', ...steps] = [...page.matchAll(/^```\w+\n(.*?)^```$/gms)].map(([, text = '']) => text);
  const org = `/orgs/${(await tenant.call<{ organization_id: string }>('GET', api(''))).organization_id}`;
  const { id } = await tenant.call<{ id: string }>('POST', `${org}/service-accounts`, { name: 'terraform' });
  await tenant.call('POST', `${org}/role-assignments`, { principal_id: id, role: 'admin' });
  const token = { name: 'first', scopes: ['*'] };
  const { secret } = await tenant.call<{ secret: string }>('POST', `/service-accounts/${id}/tokens`, token);
  Object.assign(terminal.env, { PENSTOCK_TOKEN: secret, TF_CLI_ARGS_apply: '-auto-approve' });
  delete terminal.env.NATS_URL;
  delete terminal.env.NATS_CREDS;
  terminal.useOwnSettings();
  await terminal.installProvider();
  terminal.save('provider.tf', configuration);
  expect(await terminal.run(steps.join(''))).toMatch(/^hello$/m);
  await terminal.run('terraform plan -detailed-exitcode -var public_key="$(nats auth nkey show checkout.seed)"');
});

const readme = readFileSync(join(root, 'docs/examples/README.md'), 'utf8');
const commandsIn = (cell: string) =>
  [...cell.matchAll(/`(.*?)`/g)].map(([, text = '']) => text.replaceAll('\\|', '|')).join('\n');

for (const folder of ['go', 'java', 'javascript', 'python']) {
  test(`the commands for docs/examples/${folder} publish tasks and finish them`, async () => {
    const row = readme.split('\n').find((line) => line.startsWith(`| [${folder}]`)) ?? '';
    const [, , prepare = '', publish = '', work = ''] = row.split(/(?<!\\)\|/).map(commandsIn);
    for (const path of [`docs/examples/${folder}`, 'pom.xml', '.mvn']) {
      cpSync(join(root, path), join(terminal.folder, path), {
        recursive: true,
        filter: (file) => !/\/(target|node_modules|\.venv)$/.test(file),
      });
    }
    const inFolder = (commands: string) => `cd docs/examples/${folder}\n${commands}`;
    await terminal.install(inFolder(prepare));
    await terminal.run(/```sh\n(.*?)```/s.exec(readme)?.[1] ?? 'false');
    expect(await terminal.run(inFolder(publish))).toContain('stored 10 at sequence 10');
    await terminal.start(inFolder(work)).prints('processed 10');
    await expect.poll(() => tenant.call('GET', api('/streams/TASKS'))).toMatchObject({ state: { messages: '0' } });
  });
}
