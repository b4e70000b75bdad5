import { execFile } from 'node:child_process';
import { createHmac, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer, type IncomingHttpHeaders } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { type Browser, expect, test } from '@playwright/test';
import { appCode } from '../support/authenticator.ts';
import { keycloakPassword, keycloakUrl } from '../support/keycloak.ts';
import { Repeater } from '../support/repeater.ts';
import { submitSignIn } from '../support/sign-in-form.ts';
import { addresses, home, penstock } from '../support/stack.ts';
import startStack from '../support/start-stack.ts';
import stopStack from '../support/stop-stack.ts';
import { type Tenant, tenant } from '../support/tenants.ts';
import { Balancer } from './replicas/balancer.ts';
import { ReplicatedService } from './replicas/service.ts';

const say = (line: string) => process.stdout.write(`${line}\n`);
const newSecret = () => randomBytes(32).toString('base64');

let accounts: ReplicatedService;
let billing: ReplicatedService;
let control: ReplicatedService;
const services: ReplicatedService[] = [];
let balancer: Balancer | undefined;
let shop: Tenant;
let org: string;

const notices: { headers: IncomingHttpHeaders; body: string }[] = [];
const receiver = createServer((request, answer) => {
  void text(request).then((body) => {
    notices.push({ headers: request.headers, body });
    answer.end();
  });
});

async function restartInTurn(...which: ReplicatedService[]): Promise<void> {
  for (const service of which) {
    for (const port of service.replicaPorts) {
      await service.stop(port);
      await service.start(port);
      await balancer?.waitUntilUp(port);
    }
  }
}

function admin(args: string[], variables: Record<string, string>): Promise<unknown> {
  return promisify(execFile)(penstock, ['admin', ...args], { env: { ...process.env, ...variables } });
}

async function newToken(name: string): Promise<string> {
  const body = { organization_id: org, name, scopes: ['*'] };
  return (await shop.call<{ secret: string }>('POST', '/me/tokens', body)).secret;
}

/** Signs in anew, with the password and the app's code. */
async function signInWithCode(browser: Browser, appSecret: string): Promise<void> {
  const page = await browser.newPage();
  await page.goto(`${addresses().console}/auth/login?redirect=/orgs/${org}/sign-in`);
  await submitSignIn(page, 'penstock', shop.who.email, shop.who.password);
  await page.getByRole('textbox', { name: 'Code' }).fill(appCode(appSecret));
  await page.getByRole('button', { name: 'Verify' }).click();
  await expect(page.getByLabel('Issuer')).toBeVisible();
  await page.close();
}

test.describe.configure({ mode: 'serial' });

test.beforeAll(async ({ browser }) => {
  test.setTimeout(900_000);
  startStack();
  // Cache the addresses while the stack's own processes still run.
  addresses();
  control = await ReplicatedService.replace('control-plane');
  billing = await ReplicatedService.replace('billing');
  accounts = await ReplicatedService.replace('account-service');
  services.push(accounts, billing, control);
  accounts.configure({ PENSTOCK_KEYSTORE_STORE: 'database' });
  billing.configure({ PENSTOCK_CLOCK_MOVABLE: undefined });
  balancer = new Balancer(services);
  for (const service of services) {
    for (const port of service.replicaPorts) await service.start(port);
    for (const port of service.replicaPorts) await balancer.waitUntilUp(port);
  }
  await once(receiver.listen(0, '127.0.0.2'), 'listening');
  shop = await tenant(browser, 'shop');
  org = (await shop.call<{ organization_id: string }>('GET', `/accounts/${shop.account}`)).organization_id;
});

test.afterAll(() => {
  test.setTimeout(300_000);
  receiver.close();
  balancer?.stop();
  for (const service of services) service.kill();
  stopStack();
});

test('a caller that used its rate at one control plane is refused at the other', async () => {
  const [first = 0, second = 0] = control.replicaPorts;
  // The rate limit applies before the body is validated, so these invalid calls count but create no credential.
  const issue = async (port: number, token: string) => {
    const answer = await fetch(`http://127.0.0.1:${String(port)}/v1/accounts/${shop.account}/credentials`, {
      method: 'POST',
      headers: { Authorization: `Bearer ${token}`, 'Content-Type': 'application/json' },
      body: '{}',
    });
    await answer.arrayBuffer();
    return answer.status;
  };
  const [greedy, modest] = [await newToken('greedy'), await newToken('modest')];
  const flood = new Repeater(() => issue(first, greedy).then(), 20);
  try {
    // One call a second is half the limit, so the second process would never refuse it by itself.
    await expect.poll(() => issue(second, greedy), { intervals: [1000] }).toBe(429);
    expect(await issue(second, modest)).not.toBe(429);
  } finally {
    await flood.stop();
  }
});

/** Sends half a request. The returned function sends the rest and gives the answer, or '' if the connection was cut. */
async function beginRequest(port: number): Promise<() => Promise<string>> {
  const socket = connect(port, '127.0.0.1');
  await once(socket, 'connect');
  socket.write('GET /q/health/live HTTP/1.1\r\nHost: localhost\r\n');
  const answer = new Promise<string>((resolve) => {
    socket.once('data', (bytes) => resolve(bytes.toString()));
    for (const event of ['error', 'close']) socket.on(event, () => resolve(''));
  });
  return () => {
    socket.write('\r\n');
    return answer.finally(() => socket.destroy());
  };
}

test('a process that is shutting down leaves the balancer and finishes its calls', async () => {
  test.setTimeout(600_000);
  for (const service of services) {
    const [port = 0] = service.replicaPorts;
    const requests = await Promise.all(Array.from({ length: 6 }, () => beginRequest(service.port)));
    const stopped = service.stop(port);
    await balancer?.waitUntilOut(port);

    const answers = await Promise.all(requests.map((finish) => finish()));
    for (const answer of answers) expect.soft(answer, service.name).toMatch(/^HTTP\/1.1 200/);
    // Only the stopping process tells its callers to reconnect.
    expect.soft(answers.join(), service.name).toMatch(/connection: close/i);
    await stopped;
    await service.start(port);
    await balancer?.waitUntilUp(port);
  }
});

test('all shared secrets are changed by rolling restarts, and no call fails', async ({ browser }) => {
  test.setTimeout(1_800_000);
  const channels = `/orgs/${org}/notification-channels`;
  const url = `http://127.0.0.2:${String((receiver.address() as AddressInfo).port)}/`;
  const hook = await shop.call<{ id: string; secret: string }>('POST', channels, {
    name: 'hook',
    type: 'webhook',
    url,
  });
  const app = await shop.call<{ secret: string }>('POST', '/me/second-factor/actions/start');
  await shop.call('POST', '/me/second-factor/actions/confirm', { code: appCode(app.secret) });
  const token = await newToken('steady');

  // fetch reuses connections and does not retry, so every failed call is counted.
  const withToken = (path: string) => async () => {
    const answer = await fetch(`${addresses().api}${path}`, { headers: { Authorization: `Bearer ${token}` } });
    const body = await answer.text();
    if (!answer.ok) throw new Error(`${path}: ${String(answer.status)} ${body}`);
  };
  const callers = [
    withToken(`/accounts/${shop.account}/revocations`),
    withToken(`/orgs/${org}/subscription`),
    withToken(`/accounts/${shop.account}/streams`),
    () => shop.call<undefined>('GET', '/me'),
  ].map((call) => new Repeater(call, 100));

  const [toAccounts, toBilling, metering, operator, session] = Array.from({ length: 5 }, newSecret);
  const [consoleClient, adminClient] = [randomBytes(24).toString('hex'), randomBytes(24).toString('hex')];
  const oldSession = control.variables.PENSTOCK_SESSION_SECRET;
  try {
    await test.step('the receivers accept the new values', async () => {
      accounts.configure({
        PENSTOCK_STATEMENT_SECRET_ALTERNATE: toAccounts,
        PENSTOCK_STATEMENT_BILLING_SECRET_ALTERNATE: metering,
        PENSTOCK_STATEMENT_OPERATOR_SECRET_ALTERNATE: operator,
      });
      billing.configure({ PENSTOCK_STATEMENT_SECRET_ALTERNATE: toBilling });
      control.configure({
        PENSTOCK_SESSION_SECRET_ALTERNATE: session,
        PENSTOCK_KEYCLOAK_CONSOLE_SECRET_ALTERNATE: consoleClient,
        PENSTOCK_KEYCLOAK_ADMIN_SECRET_ALTERNATE: adminClient,
      });
      await restartInTurn(accounts, billing, control);
    });

    await test.step('the callers use them', async () => {
      await admin(['realm', 'apply', '--url', keycloakUrl(), '--public-url', addresses().console], {
        PENSTOCK_KEYCLOAK_ADMIN_PASSWORD: keycloakPassword(),
        PENSTOCK_CONSOLE_CLIENT_SECRET: consoleClient,
        PENSTOCK_CONTROL_PLANE_CLIENT_SECRET: adminClient,
      });
      await (await tenant(browser, 'meanwhile')).context.close();
      billing.configure({ PENSTOCK_ACCOUNT_SERVICE_SECRET: metering });
      control.configure({
        PENSTOCK_STATEMENT_SECRET: toAccounts,
        PENSTOCK_BILLING_SECRET: toBilling,
        PENSTOCK_SESSION_SECRET: session,
        PENSTOCK_SESSION_SECRET_ALTERNATE: oldSession,
      });
      await restartInTurn(control, billing);
      for (const port of control.replicaPorts) {
        const lastCount = () =>
          readFileSync(control.log(port), 'utf8')
            .match(/\d+ needed the alternate.*/g)
            ?.at(-1);
        await expect
          .poll(lastCount, { timeout: 180_000 })
          .toBe('0 needed the alternate session secret, 0 open with neither');
      }
      // Removing the old secret invalidates its CSRF tokens. The console fetches a new token on each page load.
      await shop.renewCsrfToken();
    });

    await test.step('the old values are removed', async () => {
      accounts.configure({
        PENSTOCK_STATEMENT_SECRET: toAccounts,
        PENSTOCK_STATEMENT_BILLING_SECRET: metering,
        PENSTOCK_STATEMENT_OPERATOR_SECRET: operator,
      });
      billing.configure({ PENSTOCK_STATEMENT_SECRET: toBilling });
      control.configure({
        QUARKUS_OIDC_CREDENTIALS_SECRET: consoleClient,
        QUARKUS_KEYCLOAK_ADMIN_CLIENT_CLIENT_SECRET: adminClient,
      });
      for (const service of services) {
        const alternates = Object.keys(service.variables).filter((name) => name.endsWith('_ALTERNATE'));
        service.configure(Object.fromEntries(alternates.map((name) => [name, undefined])));
      }
      await restartInTurn(accounts, billing, control);
    });
    for (const caller of callers) await caller.goesOn(10);
  } finally {
    await Promise.all(callers.map((caller) => caller.stop()));
  }
  const failures = callers.flatMap((caller) => caller.failures);
  say(`${String(callers.reduce((sum, { successes }) => sum + successes, 0))} calls, ${String(failures.length)} failed`);
  expect.soft(failures).toEqual([]);

  await test.step('what the old secrets protected still works', async () => {
    await shop.call('POST', `${channels}/${hook.id}/actions/test`);
    await expect.poll(() => notices.length).toBe(1);
    const key = Buffer.from(hook.secret.replace('whsec_', ''), 'base64');
    for (const { headers, body } of notices) {
      const signed = `${String(headers['webhook-id'])}.${String(headers['webhook-timestamp'])}.${body}`;
      expect(headers['webhook-signature']).toBe(`v1,${createHmac('sha256', key).update(signed).digest('base64')}`);
    }
    await signInWithCode(browser, app.secret);
    await (await tenant(browser, 'afterwards')).context.close();
    for (const port of billing.replicaPorts) {
      const health = async () => (await fetch(`http://127.0.0.1:${String(port)}/q/health/ready`)).text();
      await expect.poll(health).toMatch(/"reading": ?true/);
    }
  });

  await test.step("only the operator's new secret is accepted", async () => {
    const status = ['keys', 'status', '--home', home()];
    await admin(status, { PENSTOCK_ADMIN_OPERATOR_SECRET: operator ?? '' });
    await expect(admin(status, {})).rejects.toThrow(/secret/);
  });
});
