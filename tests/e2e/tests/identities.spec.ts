import type { Authenticator, NatsConnection } from '@nats-io/transport-node';
import { expect, test } from '@playwright/test';
import {
  type Callout,
  managedCallout,
  referenceCallout,
  startService,
  tokenUser,
} from '../support/identities/callout.ts';
import { nowSeconds, UNLIMITED } from '../support/identities/keys.ts';
import { notesRealm, type Realm, servePage } from '../support/identities/notes-app.ts';
import type { Running } from '../support/identities/programs.ts';
import {
  expectEcho,
  logIn,
  PER_USER,
  registerKey,
  signedUser,
  UNSCOPED,
  untilSynced,
} from '../support/identities/signer.ts';
import { type TokenIssuer, tokenIssuer } from '../support/identities/token-issuer.ts';
import { withoutServices } from '../support/stack.ts';
import { apiTenant, listen, type Tenant } from '../support/tenants.ts';
import { nodeAddresses } from '../support/traffic.ts';

const REFUSED = /Authorization Violation/i;
const DENIED = /Permissions Violation/;

interface Connection {
  login: string;
  credential: { user_name: string; public_key: string };
}

let issuer: TokenIssuer;
let realm: Realm | undefined;
const cleanUp: (() => Promise<void>)[] = [];

async function connected(user: Authenticator, server?: string): Promise<NatsConnection> {
  const client = await logIn(user, server);
  cleanUp.push(() => client.close());
  return client;
}

async function running(starting: Promise<Running>): Promise<Running> {
  const program = await starting;
  cleanUp.push(program.stop);
  return program;
}

const untilClosed = (client: NatsConnection) => expect.poll(() => client.isClosed()).toBe(true);

async function expectNoSubscription(client: NatsConnection, subject: string): Promise<void> {
  const heard = await listen(client, subject);
  await expect.poll(() => heard.join(), subject).toMatch(DENIED);
}

test.beforeAll(async () => {
  issuer = await tokenIssuer();
});

test.afterEach(() => Promise.all(cleanUp.splice(0).map((end) => end())));

/** The tests of the example, which must pass on both brokers. */
function exampleTests(callout: () => Callout): void {
  test('a Keycloak token logs in over TCP and from a browser, for its own subjects alone', async ({ page }) => {
    realm ??= await notesRealm();
    const { id, username, password } = realm.user;
    await Promise.all([running(startService(callout(), realm.issuer)), running(servePage(realm, callout()))]);
    const client = await connected(tokenUser(callout(), await realm.token()), callout().client);
    const backend = await connected(signedUser(callout().users, 'backend', UNLIMITED), callout().client);
    const published = await listen(backend, 'users.>');
    for (const subject of ['users.bob.>', '_INBOX_bob.>', '_INBOX.>']) await expectNoSubscription(client, subject);
    const inbox = await listen(client, `_INBOX_${id}.1`);
    backend.publish(`_INBOX_${id}.1`, 'reply');
    await expect.poll(() => inbox).toEqual([`_INBOX_${id}.1 reply`]);

    await page.goto(realm.page.href);
    await page.locator('input[name=username]').fill(username);
    await page.locator('input[type=password]').fill(password);
    await page.keyboard.press('Enter');
    const log = page.getByRole('log');
    await expect(log).toContainText('Connected as alice');
    await page.getByLabel('Text').fill('<b>milk</b>');
    await page.getByRole('button', { name: 'Publish' }).click();
    await expect(log).toContainText(`users.${id}.notes: <b>milk</b>`);
    await page.getByLabel('Subject').fill('users.bob.notes');
    await page.getByRole('button', { name: 'Publish' }).click();
    await expect(log).toContainText(DENIED);
    client.publish(`users.${id}.notes`, 'over TCP');
    await expect(log).toContainText('over TCP');
    await expect.poll(() => published).toEqual([`users.${id}.notes <b>milk</b>`, `users.${id}.notes over TCP`]);
  });

  test('the service refuses each kind of bad token, and a session ends with its token', async () => {
    const service = await running(startService(callout(), issuer.url));
    const withToken = (token: string) => connected(tokenUser(callout(), token), callout().client);
    const brief = await withToken(issuer.token('alice', { exp: nowSeconds() + 5 }));
    for (const [cause, token] of Object.entries({
      malformed: '',
      'failed to verify signature': (await tokenIssuer()).token('alice', { iss: issuer.url }),
      'different provider': issuer.token('alice', { iss: `${issuer.url}/other` }),
      'expected audience': issuer.token('alice', { aud: 'other' }),
      'token is expired': issuer.token('alice', { exp: nowSeconds() - 1 }),
      'cannot be part of a subject': issuer.token('*'),
    })) {
      await expect(withToken(token), cause).rejects.toThrow(REFUSED);
      await expect.poll(service.output).toContain(cause);
    }
    await untilClosed(brief);
    expect(String(await brief.closed())).toMatch(/Authentication Expired/i);
  });
}

test.describe('on nats-server', () => {
  let reference: Callout & Running;
  test.beforeAll(async () => {
    reference = await referenceCallout();
  });
  test.afterAll(() => reference.stop());
  exampleTests(() => reference);
});

test.describe('on a managed account', () => {
  let shop: Tenant;
  let callout: Awaited<ReturnType<typeof managedCallout>>;
  let perUser: Awaited<ReturnType<typeof registerKey>>;
  const path = (rest = '') => `/accounts/${shop.account}${rest}`;
  const byToken = (name: string) => tokenUser(callout, issuer.token(name));

  test.beforeAll(async ({ browser }) => {
    shop = await apiTenant(browser, 'identities');
    callout = await managedCallout(shop);
    perUser = await registerKey(shop, PER_USER);
  });
  test.afterAll(() => shop.context.close());

  exampleTests(() => callout);

  test('a template keeps two users apart, and an expired JWT is disconnected', async () => {
    const shortLived = signedUser(perUser, 'carol', {}, { exp: nowSeconds() + 5 });
    const carol = await connected(shortLived);
    const alice = await connected(signedUser(perUser, 'alice'));
    const bob = await connected(signedUser(perUser, 'bob'));
    const heard = await listen(bob, 'users.bob.>');
    await expectNoSubscription(alice, 'users.bob.>');
    alice.publish('users.bob.echo', 'from alice');
    await expectEcho(alice, 'alice');
    await expectEcho(bob, 'bob');
    expect(heard).toEqual(['users.bob.echo hello']);
    await expect(connected(signedUser(perUser, '*'))).rejects.toThrow(REFUSED);

    await untilClosed(carol);
    expect(String(await carol.closed())).toMatch(/Authentication Expired/i);
    // A JWT is still accepted during the second in which it expires, but that session must end too.
    await connected(shortLived).then(untilClosed, (refusal) => expect(String(refusal)).toMatch(REFUSED));
    await expect(connected(signedUser(perUser, 'carol', {}, { exp: nowSeconds() - 1 }))).rejects.toThrow(REFUSED);
  });

  test('removing a key closes its users on every node, and other users stay', async () => {
    const old = await registerKey(shop, PER_USER);
    const leaving = await Promise.all(nodeAddresses().map(({ client }) => connected(signedUser(old, 'alice'), client)));
    const staying = await connected(signedUser(perUser, 'bob'));
    await shop.delete(`/signing-key-groups/${old.group}`);
    await Promise.all(leaving.map(untilClosed));
    await expect(connected(signedUser(old, 'alice'))).rejects.toThrow(REFUSED);
    await expectEcho(staying, 'bob');
  });

  test('an unscoped user gets no management rights and stays within the limits', async () => {
    const all = { allow: ['>', '$SYS.>'] };
    const user = signedUser(callout.users, 'penstock-management', {
      ...UNLIMITED,
      pub: all,
      sub: all,
      tags: ['penstock-management'],
    });
    const client = await connected(user);
    for (const subject of ['$SYS.REQ.>', '$SYS.REQ.USER.AUTH', '$SYS._INBOX.>'])
      await expectNoSubscription(client, subject);
    for (const subject of ['$SYS.REQ.MANAGE.LIST', '$SYS.REQ.CLAIMS.UPDATE']) {
      await expect(client.request(subject, '{}', { timeout: 30_000 }), subject).rejects.toThrow(
        /Permissions Violation|no responders/,
      );
    }
    const { limits } = await shop.call<{ limits: { connections: number; jetstream: { storage_bytes: number } } }>(
      'GET',
      path(),
    );
    const large = JSON.stringify({ name: 'LARGE', max_bytes: limits.jetstream.storage_bytes });
    const answer = await client.request('$JS.API.STREAM.CREATE.LARGE', large, { timeout: 30_000 });
    expect(answer.json()).toMatchObject({ error: { err_code: 10047 } });

    await running(startService(callout, issuer.url));
    await shop.call('PATCH', path(), { limits: { connections: 1 } });
    await untilSynced(shop);
    for (const second of [user, byToken('alice')]) {
      await expect(connected(second)).rejects.toThrow(/maximum account active connections/i);
    }
    await shop.call('PATCH', path(), { limits: { connections: limits.connections } });
    await untilSynced(shop);
  });

  test("another organisation's account is no target, in the API or in an answer", async ({ browser }) => {
    const other = await apiTenant(browser, 'other');
    cleanUp.push(() => other.context.close());
    const { service_user_id } = await shop.call<{ service_user_id: string }>('GET', callout.path);
    await expect(
      shop.call('PUT', callout.path, { service_user_id, target_account_ids: [other.account] }),
    ).rejects.toThrow(/target_account_ids/);

    const users = await registerKey(other, UNSCOPED);
    await running(startService({ ...callout, users }, issuer.url));
    await expect(connected(byToken('alice'))).rejects.toThrow(REFUSED);
  });

  test('while the callout is down, connections stay and Connections names the cause of refusals', async () => {
    const service = await running(startService(callout, issuer.url));
    const alice = await connected(byToken('alice'));
    await service.stop();
    const connections = `/accounts/${callout.accountId}/connections`;
    await expect.poll(() => shop.call('GET', connections)).toMatchObject({ data: [] });
    await expect(connected(byToken('bob'))).rejects.toThrow(/Auth Callout Unavailable/i);
    await expectEcho(alice, 'alice');
    const page = await shop.goto('/connections');
    await page.getByRole('tab', { name: 'Disconnects and refusals' }).click();
    await expect(page.getByText('No auth callout service is listening').first()).toBeVisible();
    await page.goto('about:blank');
  });

  test('both kinds of user are listed, billed and revocable', async () => {
    await running(startService(callout, issuer.url));
    const users = [
      { name: 'dora', login: 'tenant_key', user: signedUser(perUser, 'dora') },
      { name: 'emil', login: 'callout', user: byToken('emil') },
    ] as const;
    const bytes = 400_000;
    for (const { name, login, user } of users) {
      const client = await connected(user);
      await expectEcho(client, name, 'x'.repeat(bytes));
      const { data } = await shop.call<{ data: Connection[] }>('GET', path('/connections'));
      const listed = data.find(({ credential }) => credential.user_name === name);
      expect(listed).toMatchObject({ login });
      await shop.call('POST', path('/revocations'), { public_key: listed?.credential.public_key });
      await untilClosed(client);
    }
    await expect(connected(users[0].user)).rejects.toThrow(REFUSED);

    // The other tests deliver far less than one of these messages.
    const { organization_id: org } = await shop.call<{ organization_id: string }>('GET', path());
    const usage = `/orgs/${org}/usage?meter=egress_bytes&account_id=${shop.account}`;
    const billed = async () =>
      Number((await shop.call<{ series: { total: string }[] }>('GET', usage)).series[0]?.total);
    await expect.poll(billed).toBeGreaterThanOrEqual(2 * bytes);
  });

  test('new users connect to every node while the three services are stopped', async () => {
    await running(startService(callout, issuer.url));
    await withoutServices(async () => {
      for (const [n, { client }] of nodeAddresses().entries()) {
        await expectEcho(await connected(signedUser(perUser, `signed${n}`), client), `signed${n}`);
        await expectEcho(await connected(byToken(`token${n}`), client), `token${n}`);
      }
    });
  });
});
