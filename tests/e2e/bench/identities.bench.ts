import { setTimeout as sleep } from 'node:timers/promises';
import { type Authenticator, credsAuthenticator, type NatsConnection } from '@nats-io/transport-node';
import { expect, test } from '@playwright/test';
import { type Callout, managedCallout, startService, tokenUser } from '../support/identities/callout.ts';
import { goProgram, start } from '../support/identities/programs.ts';
import { logIn, PER_USER, registerKey, signedUser, untilSynced } from '../support/identities/signer.ts';
import { tokenIssuer } from '../support/identities/token-issuer.ts';
import { withoutServices } from '../support/stack.ts';
import { apiTenant, type Tenant } from '../support/tenants.ts';
import { nodeAddresses } from '../support/traffic.ts';
import { liftLimits, times } from './load.ts';
import { missedTargets, percentile, report, timed } from './measure.ts';

const USERS = Number(process.env.PENSTOCK_BENCH_USERS ?? 10_000);
const AT_ONCE = 100;
const IDLE_MS = 3000;
const UNANSWERED_PER_SECOND = 1000;

let neighbour: Tenant;
let nodes: string[];

test('identities', async ({ browser }) => {
  nodes = nodeAddresses().map(({ client }) => client);
  neighbour = await apiTenant(browser, 'neighbour');
  const shop = await apiTenant(browser, 'identities');
  const callout = await managedCallout(shop);
  await liftLimits(browser, shop);
  await untilSynced(shop, callout.accountId);
  const key = await registerKey(shop, PER_USER);
  const issuer = await tokenIssuer();
  const names = Array.from({ length: USERS }, (_, n) => `user${n}`);
  const signed = names.map((name) => signedUser(key, name));
  const tokens = names.map((name) => tokenUser(callout, issuer.token(name)));

  const connected = await withoutServices(async () => {
    await besideNeighbour('idle', () => sleep(IDLE_MS));
    return connectAll('tenant-held key', signed);
  });
  // The services must answer again before the deletion is timed.
  await untilSynced(shop);
  const removal = () =>
    Promise.all([shop.delete(`/signing-key-groups/${key.group}`), ...connected.map((client) => client.closed())]);
  await besideNeighbour(`deleting the key's group, until its ${USERS} users are closed`, removal, 2);

  await withoutServices(async () => {
    const service = await startService(callout, issuer.url);
    await Promise.all((await connectAll('callout', tokens)).map((client) => client.close()));
    await service.stop();
    await neverAnswer(callout, tokens);
  });
  expect(missedTargets()).toEqual([]);
});

/** The neighbour is a process of its own, so that this one's work does not count as its wait. */
async function besideNeighbour(title: string, work: () => Promise<unknown>, targetSeconds?: number): Promise<void> {
  const probe = await start(goProgram('tests/e2e/clients/go/neighbour'), [neighbour.creds, ...nodes]);
  report(title, (await timed(work)) / 1000, 's', targetSeconds);
  await probe.stop();
  const lines = probe.output().split('\n');
  expect(lines.filter((line) => line.includes('failed'))).toEqual([]);
  for (const kind of ['login', 'round trip']) {
    const waits = lines.filter((line) => line.startsWith(kind)).map((line) => Number(line.slice(kind.length)));
    report(`  neighbour's ${kind}, median`, percentile(waits, 0.5), 'ms');
    report(`  neighbour's ${kind}, longest of ${waits.length}`, percentile(waits, 1), 'ms');
  }
}

/** Every login must succeed at its first attempt, and all users stay connected until the last is in. */
async function connectAll(kind: string, users: Authenticator[]): Promise<NatsConnection[]> {
  const clients: NatsConnection[] = [];
  await besideNeighbour(`${kind}: ${USERS} users connect, ${AT_ONCE} at a time`, () =>
    times(USERS, AT_ONCE, async (n) => clients.push(await logIn(users[n] as Authenticator, nodes[n % nodes.length]))),
  );
  await Promise.all(clients.map((client) => client.flush()));
  return clients;
}

async function neverAnswer(callout: Callout, users: Authenticator[]): Promise<void> {
  const silent = await logIn(credsAuthenticator(Buffer.from(callout.serviceCreds)));
  const requests = silent.subscribe('$SYS.REQ.USER.AUTH', { callback: () => undefined });
  await silent.flush();
  const outcomes = new Map<string, number>();
  const attempt = async (user: Authenticator, n: number) => {
    await sleep((n * 1000) / UNANSWERED_PER_SECOND);
    const outcome = await logIn(user, nodes[n % nodes.length]).then(() => 'admitted', String);
    outcomes.set(outcome, (outcomes.get(outcome) ?? 0) + 1);
  };
  await besideNeighbour(`callout that never answers: ${USERS} users try, ${UNANSWERED_PER_SECOND} a second`, () =>
    Promise.all(users.map(attempt)),
  );
  report('  requests that the service received', requests.getReceived(), '');
  for (const [outcome, count] of outcomes) report(`  ${outcome}`, count, '');
  expect(requests.getReceived()).toBeGreaterThan(0);
  expect([...outcomes.keys()]).not.toContain('admitted');
  await silent.close();
}
