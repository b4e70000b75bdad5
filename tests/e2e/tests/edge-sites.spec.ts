import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { jetstream } from '@nats-io/jetstream';
import { connect } from '@nats-io/transport-node';
import { seriousFindings } from '../support/axe.ts';
import { nats } from '../support/nats.ts';
import { expect, test } from '../support/questions.ts';
import { addresses } from '../support/stack.ts';
import { confirmByName, listen } from '../support/tenants.ts';

const NAME = 'Köln "Süd" $HOME }';
const DOMAIN = 'koln-sud-home';
const folder = mkdtempSync(join(tmpdir(), 'penstock-edge-'));
let server: ChildProcess | undefined;

/** Starts a real nats-server with the downloaded files on a free port, and gives its URL. */
async function start(): Promise<string> {
  const flags = ['-c', `${DOMAIN}.conf`, '-p', '-1', '--ports_file_dir', folder, '-l', 'server.log'];
  server = spawn('nats-server', flags, { cwd: folder, stdio: 'ignore' });
  const file = join(folder, `nats-server_${String(server.pid)}.ports`);
  await expect.poll(() => existsSync(file) && readFileSync(file, 'utf8').endsWith('}')).toBe(true);
  return (JSON.parse(readFileSync(file, 'utf8')) as { nats: string[] }).nats[0] ?? '';
}

async function stop(): Promise<void> {
  if (server?.kill()) await once(server, 'exit');
}

async function publish(url: string, times: number): Promise<void> {
  const client = await connect({ servers: url });
  for (let sent = 0; sent < times; sent++) await jetstream(client).publish('till.sale', 'sold');
  await client.close();
}

test.afterAll(stop);

test('a nats-server with the downloaded files is collected from, shown, and locked out with its site', async ({
  shop,
}) => {
  const messages = async (stream: string) =>
    (await shop.call<{ state: { messages: string } }>('GET', `/accounts/${shop.account}/streams/${stream}`)).state
      .messages;
  await shop.call('POST', `/accounts/${shop.account}/streams`, { name: 'SAME_SUBJECTS', subjects: ['till.>'] });
  const page = await shop.goto('/edge-sites');
  await page.getByRole('button', { name: 'Add edge site' }).first().click();
  await page.getByLabel('Name', { exact: true }).fill(NAME);
  await page.getByLabel(/^Collect a stream/).check();
  await page.getByLabel('Stream at the edge').fill('TILL');
  await page.getByRole('textbox', { name: 'Subjects' }).fill(' till.>, o\'dd"$x ');
  await page.getByRole('textbox', { name: 'Destination stream' }).fill('SALES');
  await page.getByRole('button', { name: 'Add site' }).click();
  for (const file of [`${DOMAIN}.creds`, `${DOMAIN}.conf`]) {
    const download = page.waitForEvent('download');
    await page.getByRole('button', { name: `Download ${file}` }).click();
    await (await download).saveAs(join(folder, (await download).suggestedFilename()));
  }
  const command = await page.getByText(/^nats --js-domain/).innerText();

  let url = await start();
  await promisify(execFile)('bash', ['-c', command], { env: { ...process.env, NATS_CONTEXT: '', NATS_URL: url } });
  await expect(page.getByText('The site is connected')).toBeVisible();
  expect(await seriousFindings(page)).toEqual([]);
  await page.getByRole('button', { name: 'Done' }).click();
  await publish(url, 20);
  await expect(page.getByRole('row', { name: /TILL/ })).toContainText(/SALES.*Caught up.*nothing.*20/);
  await expect(page.getByRole('main')).toContainText(/Round trip[\d.]+ ms/);
  expect([await messages('SALES'), await messages('SAME_SUBJECTS')]).toEqual(['20', '0']);
  expect((await nats(addresses().client, join(folder, `${DOMAIN}.creds`), 'pub', 'a', 'b')).output).toMatch(
    /authorization violation/i,
  );

  await stop();
  await expect(page.getByText('Disconnected', { exact: true })).toBeVisible();
  url = await start();
  await publish(url, 5);
  await expect.poll(() => messages('SALES')).toBe('25');
  await expect(page.getByRole('main')).toContainText(/Reconnects, 24 h1/);
  expect(await seriousFindings(page)).toEqual([]);

  const [here, there] = await Promise.all([shop.connect(), connect({ servers: url })]);
  const heard = await listen(there, 'prices.new');
  await expect
    .poll(() => {
      here.publish('prices.new', '3.50');
      return heard;
    })
    .toContain('prices.new 3.50');
  await Promise.all([here.close(), there.close()]);

  await page.getByRole('button', { name: /More actions/ }).click();
  await page.getByRole('menuitem', { name: 'Delete site' }).click();
  await confirmByName(page, 'Delete site', NAME);
  await expect(page.getByText('No edge site yet')).toBeVisible();
  await shop.goto('/connections?tab=events&type=login');
  await expect(
    page
      .getByRole('row', { name: /has been revoked/ })
      .filter({ hasText: `edge-${DOMAIN}` })
      .first(),
  ).toBeVisible();
  expect(await messages('SALES')).toBe('25');
});
