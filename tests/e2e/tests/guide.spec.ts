import { spawn } from 'node:child_process';
import { copyFileSync, existsSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@playwright/test';
import { examples, guide, readerEnvironment, readerFolder, runExample } from '../support/guide.ts';
import { exampleService } from '../support/identities/callout.ts';
import { AUDIENCE, tokenIssuer } from '../support/identities/token-issuer.ts';
import { addresses, root } from '../support/stack.ts';
import { apiTenant, type Tenant } from '../support/tenants.ts';

test.describe.configure({ mode: 'serial' });

const work = readerFolder();

/** The pages in the order of the guide's contents. */
const pages = [...readFileSync(join(guide, 'README.md'), 'utf8').matchAll(/^\| \[.*?\]\((.*?)\)/gm)].map(
  (match) => match[1] ?? '',
);
/** These pages need two regions, so account-failover.regions.ts runs them. */
const REGION_PAGES = ['regions.md', 'failover.md'];
/** These pages need a container engine, so the suite `containers` runs them. */
const CONTAINER_PAGES = ['testing.md', 'trial.md'];

let reader: Tenant;
let env: NodeJS.ProcessEnv;
let stopOldServer: (() => void) | undefined;

const run = (example: string): Promise<void> => runExample(example, work, env);

/** A real nats-server with the stream that the guide moves in. */
async function oldServer(): Promise<string> {
  const settings = [
    'listen: "127.0.0.1:-1"',
    'jetstream { store_dir: old }',
    'pid_file: old.pid',
    'ports_file_dir: "."',
  ];
  writeFileSync(join(work, 'old.conf'), settings.join('\n'));
  const server = spawn('nats-server', ['-c', 'old.conf'], { cwd: work, stdio: 'ignore' });
  stopOldServer = () => server.kill();
  const file = join(work, `nats-server_${String(server.pid)}.ports`);
  await expect.poll(() => existsSync(file) && readFileSync(file, 'utf8').endsWith('}')).toBe(true);
  return (JSON.parse(readFileSync(file, 'utf8')) as { nats: string[] }).nats[0] ?? '';
}

test.beforeAll(async ({ browser }) => {
  reader = await apiTenant(browser, 'reader');
  copyFileSync(join(root, 'docs/examples/python/schemas.py'), join(work, 'schemas.py'));
  symlinkSync(exampleService(), join(work, 'callout'));
  const issuer = await tokenIssuer();
  env = {
    ...(await readerEnvironment(reader)),
    LEAF_URL: addresses().leaf,
    OIDC_ISSUER: issuer.url,
    OIDC_AUDIENCE: AUDIENCE,
    TOKEN: issuer.token('alice'),
    OLD_URL: await oldServer(),
  };
  await run(`export NATS_URL=$OLD_URL NATS_CREDS=
    nats stream add INVOICES --subjects 'invoices.>' --defaults
    nats pub invoices.new 'invoice {{Count}}' --count 3 --jetstream
    nats consumer add INVOICES printer --pull --defaults`);
});

test.afterAll(async () => {
  stopOldServer?.();
  await reader.context.close();
});

test('the contents name every page of the guide', () => {
  expect([...pages, 'README.md'].sort()).toEqual(readdirSync(guide).sort());
});

const elsewhere = [...REGION_PAGES, ...CONTAINER_PAGES];
for (const page of pages.filter((name) => !elsewhere.includes(name) && examples(name).length > 0)) {
  test(`the commands of ${page} work`, async () => {
    for (const example of examples(page)) await run(example);
  });
}

test("the KEDA example reads a consumer's waiting and unacknowledged messages", async () => {
  const manifest = readFileSync(join(root, 'docs/examples/keda.yaml'), 'utf8');
  const setting = (name: string) => new RegExp(` ${name}: (\\S+)`).exec(manifest)?.[1] ?? '';
  const { organization_id } = await reader.call<{ organization_id: string }>('GET', `/accounts/${reader.account}`);
  const { secret } = await reader.call<{ secret: string }>('POST', '/me/tokens', {
    name: 'keda',
    organization_id,
    scopes: ['consumers:read'],
  });
  await run('nats pub videos.new clip --count 3 --jetstream; nats consumer next VIDEOS encoder --no-ack');
  const url = setting('url').replace('ENDPOINT', addresses().console).replace('ACCOUNT', reader.account);
  const answer = await fetch(url, { headers: { Authorization: `Bearer ${secret}` } });
  // KEDA accepts a number or a string with a Kubernetes quantity.
  expect(await answer.json()).toHaveProperty(setting('valueLocation'), '3');
});
