import { readFileSync } from 'node:fs';
import { jetstreamManager } from '@nats-io/jetstream';
import { connect, credsAuthenticator } from '@nats-io/transport-node';
import { expect, test } from '@playwright/test';
import { type Account, freeAccount, presetAccount, referenceAccount } from '../applications/accounts.ts';
import { cli, go, java, javascript, type Program, python } from '../applications/programs.ts';

/** Declares its streams and buckets, stores a, b and c, and prints a line for each of its `ways` to read them. */
interface Application {
  run: Program;
  ways: number;
}

const APPLICATIONS = {
  'nats.go with JetStreamContext': { run: go('context'), ways: 14 },
  'nats.go with jetstream': { run: go('jetstream'), ways: 12 },
  'jnats with subscribe': { run: java('SubscribeApi'), ways: 13 },
  'jnats with contexts': { run: java('SimplifiedApi'), ways: 10 },
  'Spring Boot': { run: java('SpringBoot'), ways: 10 },
  'nats.py': { run: python('with_nats.py', 'application'), ways: 10 },
  FastStream: { run: python('with_faststream.py'), ways: 7 },
  'nats.js': { run: javascript('application.mjs'), ways: 11 },
  'the nats CLI': { run: cli, ways: 6 },
} satisfies Record<string, Application>;

const allRead = ({ ways }: Application) => Array.from({ length: ways }, () => expect.stringMatching(/^[^:]+: a b c$/));

/** Expects that each stream is on every node, and that its durable consumers have nothing left to do. */
async function expectFinished({ login, nodes }: Account): Promise<void> {
  const authenticator = credsAuthenticator(readFileSync(login.NATS_CREDS));
  const connection = await connect({ servers: login.NATS_URL, authenticator });
  try {
    const manager = await jetstreamManager(connection);
    for await (const { config, cluster } of manager.streams.list()) {
      expect((cluster?.replicas?.length ?? 0) + 1, config.name).toBe(nodes.length);
      const unfinished = async () =>
        (await manager.consumers.list(config.name).next()).filter(
          (info) => info.config.durable_name && info.num_pending + info.num_ack_pending > 0,
        );
      await expect.poll(unfinished).toEqual([]);
    }
    await expect.poll(async () => (await manager.streams.info('jobs')).state.messages).toBe(0);
  } finally {
    await connection.close();
  }
}

const PLACES = { 'nats-server': referenceAccount, 'a new account': freeAccount, 'a group of presets': presetAccount };

for (const [place, open] of Object.entries(PLACES)) {
  test.describe(`on ${place}`, () => {
    let account: Account;
    test.beforeEach(async ({ browser }) => (account = await open(browser)));
    test.afterEach(() => account.close());

    for (const [name, application] of Object.entries(APPLICATIONS)) {
      test(`${name} runs, and runs again`, async () => {
        // At least one of the two starts meets each stream through a follower.
        for (const start of [0, 1]) {
          const NATS_URL = account.nodes[start] ?? account.login.NATS_URL;
          expect(await application.run({ ...account.login, NATS_URL })).toEqual(allRead(application));
          await expectFinished(account);
        }
      });
    }

    test('a get finds the put before it, through each node', async () => {
      for (const NATS_URL of account.nodes) {
        expect(await go('put-then-get')({ ...account.login, NATS_URL })).toEqual(['missed: 0']);
      }
    });

    test('nats.py stays connected after a message of 2 MiB', async () => {
      const lines = await python('with_nats.py', 'large-message')(account.login);
      expect(lines).toEqual(['refused', 'next sequence: 1', 'reconnects: 0']);
    });
  });
}

// This has no control. nats-server stops at 1,000 consumers on a stream, and keys() sometimes finds nothing there.
test('a worker starts after nats.py has listed keys 1,100 times', async ({ browser }) => {
  const { login, close } = await freeAccount(browser);
  expect(await python('with_nats.py', 'many-listings')(login)).toEqual(['keys: a b c', 'pull from jobs: a b c']);
  await close();
});

test('a history set by REST stays when nats.go declares the bucket again', async ({ browser }) => {
  const { login, tenant, close } = await freeAccount(browser);
  const declare = go('declare-settings');
  expect(await declare(login)).toEqual(['history: c']);

  await tenant.change(`/accounts/${tenant.account}/kv/settings`, { history: 10 });
  expect(await declare(login)).toEqual(['history: c a b c']);
  expect(await declare(login)).toEqual(['history: c a b c a b c']);
  await close();
});

test('nats.go runs with a password or a token instead of the file', async ({ browser }) => {
  const { login, tenant, close } = await freeAccount(browser);
  const { password } = await tenant.call<{ password: string }>('POST', `/accounts/${tenant.account}/credentials`, {
    name: 'legacy',
    format: 'password',
  });
  const application = APPLICATIONS['nats.go with jetstream'];
  const runAs = (user: string) => application.run({ NATS_URL: login.NATS_URL.replace('//', `//${user}@`) });

  expect(await runAs(`legacy:${password}`)).toEqual(allRead(application));
  expect(await runAs(password)).toEqual(allRead(application));
  await expect(runAs('legacy:wrong')).rejects.toThrow(/Authorization Violation/i);
  await close();
});
