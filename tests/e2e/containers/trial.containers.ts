import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test, type Page } from '@playwright/test';
import journeys from '../playwright.config.ts';
import { landedIn, person, signIn } from '../support/person.ts';
import { attempt, docker, loadImage, logs, removeContainers, run } from './docker.ts';

const START = { timeout: 600_000 };
const VOLUME = ['--volume', 'penstock:/data'];
const USUAL_PORTS = ['--publish', '127.0.0.1:8080:8080', '--publish', '127.0.0.1:4222:4222'];
const CONSOLE = 'http://localhost:8080';
const ada = person('ada');

let image: string;
let folder: string;
let container: string;

// A start takes long, so each test goes on with the container and the volume of the one before.
test.describe.configure({ mode: 'serial' });

const browser = journeys.use?.launchOptions;
test.use({
  reducedMotion: 'reduce',
  launchOptions: { ...browser, args: [...(browser?.args ?? []), '--host-resolver-rules=MAP trial.test 127.0.0.1'] },
});

test.beforeAll(() => {
  image = loadImage('trial');
  folder = mkdtempSync(join(tmpdir(), 'penstock-trial-'));
});

test.afterAll(() => {
  removeContainers();
  rmSync(folder, { recursive: true });
});

const inspect = (field: string) => docker('inspect', '--format', `{{.State.${field}}}`, container);
const inside = (script: string) => docker('exec', container, 'sh', '-c', script);

function launch(options: string[]): void {
  container = docker('run', '--detach', '--memory', '1536m', '--memory-swap', '1536m', ...VOLUME, ...options, image);
}

async function awaitLog(text: string): Promise<void> {
  await expect.poll(() => logs(container).includes(text) || inspect('Running') === 'false', START).toBe(true);
  expect(logs(container)).toContain(text);
}

/** Returns the first group of what the container printed. */
function printed(pattern: RegExp): string {
  expect(logs(container)).toMatch(pattern);
  return pattern.exec(logs(container))?.[1] ?? '';
}

const demo = () => ({
  email: printed(/Demo login +(\S+)/),
  password: printed(/Demo login +\S+ +password (\S+)/),
  organisation: 'Demo Shop',
});

const nats = (port: number, ...args: string[]) =>
  run(['nats', '--no-context', '--timeout', '60s', '--server', `127.0.0.1:${String(port)}`, ...args]);

const kept = (port: number) =>
  nats(port, '--creds', join(folder, 'first.creds'), 'stream', 'get', 'KEPT', '-S', 'kept');

/** Creates a credential in the console, and returns its file. */
async function downloadCredential(page: Page, name: string): Promise<string> {
  await page.goto(new URL(`/accounts/${await landedIn(page)}/credentials?create=true`, page.url()).href);
  await page.getByRole('dialog').getByLabel('Name').fill(name);
  await page.getByRole('dialog').getByRole('button', { name: 'Create credential' }).click();
  const download = page.waitForEvent('download');
  await page
    .getByRole('dialog', { name: /is ready/ })
    .getByRole('button', { name: 'Download' })
    .click();
  const file = join(folder, `${name}.creds`);
  await (await download).saveAs(file);
  return file;
}

/** Follows the link of the newest mail on the mail page, and returns the tab that opens. */
async function followMail(page: Page, to: string): Promise<Page> {
  await page.goto(printed(/Mail +(\S+)/));
  await page.getByRole('button').filter({ hasText: to }).first().click();
  const tab = page.context().waitForEvent('page');
  await page.frameLocator('iframe').getByRole('link').first().click();
  return tab;
}

test('a wrong setting, user or mount fails with its cause', () => {
  for (const [options, cause] of [
    [['--env', 'PENSTOCK_PUBLIC_URL=localhost:8080'], 'PENSTOCK_PUBLIC_URL must be'],
    [['--user', '0'], 'leave out --user'],
    [['--volume', `${folder}:/data`], 'chown 10001'],
  ] as const) {
    const { code, output } = attempt(['docker', 'run', ...options, image]);
    expect(output).toContain(cause);
    expect(code).toBe(1);
  }
});

test('a first start that was killed begins again, with secrets of its own', async () => {
  launch(USUAL_PORTS);
  await awaitLog('keycloak');
  expect((await fetch(`${CONSOLE}/healthz`)).status).toBe(503);
  const secrets = () => Object.values(JSON.parse(inside('cat /data/penstock/secrets.json')) as Record<string, string>);
  const first = secrets();
  docker('kill', container);

  docker('start', container);
  await awaitLog('Penstock is up');
  expect(logs(container)).toContain('not for production');
  expect((await fetch(`${CONSOLE}/healthz`)).status).toBe(200);
  expect(secrets().filter((secret) => first.includes(secret))).toEqual([]);
  expect(inside("grep -io '^INSERT INTO [a-z_.]*' /opt/penstock/lib/trial/keycloak.sql | sort -u")).toBe(
    'INSERT INTO public.databasechangelog',
  );
});

test('the start used what the build prepared', () => {
  const mapped = inside("cat /proc/[0-9]*/maps | grep -o 'trial/[a-z-]*.jsa' | sort -u");
  expect(mapped.split('\n')).toHaveLength(4);
  expect(inside('penstock logs keycloak')).not.toContain('Initializing database schema');
});

test('the printed nats line stores a message from outside', () => {
  const line = printed(/^ +(nats .* pub .*)$/m);
  expect(attempt(['sh', '-c', `${line} --timeout 60s`]).output).toContain('Stored in Stream: ORDERS');
});

test("the demo's login works, also for a browser that asks for 127.0.0.1", async ({ page }) => {
  await page.goto('http://127.0.0.1:8080/auth/login');
  const account = await signIn(page, demo());
  await page.goto(`${CONSOLE}/accounts/${account}/streams/ORDERS`);
  await expect(page.getByRole('heading', { name: 'ORDERS' })).toBeVisible();
});

test('a new user signs up through the mail page, and stores a message', async ({ page }) => {
  await page.goto(`${CONSOLE}/signup`);
  await page.getByLabel('Work e-mail').fill(ada.email);
  await page.getByLabel('Organisation').fill(ada.organisation);
  await page.locator('button[type=submit]').click();
  await expect(page.getByRole('heading', { name: 'Check your mail' })).toBeVisible();
  const tab = await followMail(page, ada.email);
  await tab.getByLabel('Password', { exact: true }).fill(ada.password);
  await tab.getByRole('button', { name: 'Confirm my address' }).click();

  const creds = ['--creds', await downloadCredential(tab, 'first')];
  nats(4222, ...creds, 'stream', 'add', 'KEPT', '--subjects', 'kept', '--defaults');
  nats(4222, ...creds, 'publish', '--jetstream', 'kept', 'before the stop');
});

test('only the five ports for users are open, and the web port keeps the rest inside', async () => {
  const open = inside(
    'netstat -ltn | awk \'/LISTEN/ && $4 !~ /127\\.0\\.0\\.[12]:/ { sub(/.*:/, "", $4); print $4 }\'',
  );
  expect(open.split('\n').sort()).toEqual(['1883', '4222', '7422', '8080', '9222']);
  for (const [path, status] of [
    ['/realms/penstock/.well-known/openid-configuration', 200],
    ['/realms/master/.well-known/openid-configuration', 404],
    ['/admin/master/console/', 404],
    ['/q/health', 404],
    ['/mail/api/messages', 403],
  ] as const) {
    expect((await fetch(CONSOLE + path)).status, path).toBe(status);
  }
});

test('penstock token gives a token that works outside', async () => {
  const { endpoint, token } = JSON.parse(inside('penstock token --json')) as { endpoint: string; token: string };
  const answer = await fetch(`${endpoint}/v1/principal`, { headers: { Authorization: `Bearer ${token}` } });
  expect(answer.status).toBe(200);
  inside('penstock status');
});

test('penstock admin makes a backup', () => {
  inside('head -c 32 /dev/urandom | base64 >key && chmod 600 key');
  inside('penstock admin backup create --to backups --key-file key');
});

test("the demo's failures stay out of the container's log", async () => {
  const before = logs(container);
  nats(4222, '--token', printed(/--token (\S+)/), 'stream', 'rm', '--force', 'ORDERS');
  await expect.poll(() => inside('cat /data/penstock/logs/trial.log')).toContain('An order was not stored');
  expect(logs(container)).toBe(before);
});

test('a second container on the volume is refused', () => {
  const { code, output } = attempt(['docker', 'run', ...VOLUME, image]);
  expect(output).toContain('another container uses the volume');
  expect(code).toBe(1);
});

test('it stops cleanly', () => {
  docker('stop', '--timeout', '60', container);
  expect(inspect('ExitCode')).toBe('0');
});

test('a new container serves the volume under another host name and other ports', async ({ page }) => {
  const origin = 'http://trial.test:18080';
  const settings = ['--env', `PENSTOCK_PUBLIC_URL=${origin}`, '--env', 'PENSTOCK_PUBLIC_NATS_PORT=14222'];
  launch(['--publish', '127.0.0.1:18080:8080', '--publish', '127.0.0.1:14222:4222', ...settings]);
  await awaitLog('Penstock is up');
  expect(printed(/nats .*--server (\S+)/)).toBe('nats://trial.test:14222');
  expect(kept(14222)).toContain('before the stop');

  await page.goto('http://localhost:18080');
  await expect(page.getByText('PENSTOCK_PUBLIC_URL=http://localhost:18080')).toBeVisible();
  await page.goto(`${origin}/auth/login`);
  const account = await signIn(page, ada);
  nats(14222, '--creds', await downloadCredential(page, 'second'), 'publish', '--jetstream', 'kept', 'before the kill');
  await page.goto(`${origin}/accounts/${account}/connect`);
  await expect(page.getByText('nats://trial.test:14222').first()).toBeVisible();

  const reset = { method: 'POST', headers: { Origin: origin, 'Content-Type': 'application/json' } };
  await fetch('http://127.0.0.1:18080/v1/password-reset', { ...reset, body: JSON.stringify({ email: demo().email }) });
  const mails = `http://127.0.0.1:18080${new URL(printed(/Mail +(\S+)/)).pathname}api/messages`;
  await expect.poll(async () => (await fetch(mails)).text()).toContain(`${origin}/reset-password`);
});

test('after a kill, it starts with other pids and at the first address', async ({ page }) => {
  docker('kill', container);
  launch([...USUAL_PORTS, '--init']);
  await awaitLog('Penstock is up');
  expect(kept(4222)).toContain('before the kill');
  await page.goto(`${CONSOLE}/auth/login`);
  await signIn(page, ada);
});

test('when a service ends, the container says which and fails', () => {
  inside(`kill -KILL "$(penstock status | awk '$1 == "billing" { print $3 }')"`);
  expect(docker('wait', container)).toBe('1');
  expect(logs(container)).toContain('billing has ended');
});
