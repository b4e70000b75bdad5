import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@playwright/test';
import { root } from '../support/stack.ts';
import { apiTenant, type Tenant } from '../support/tenants.ts';

test.describe.configure({ mode: 'serial' });

interface Info {
  config: { num_replicas: number };
  state: { messages: number };
  cluster: { leader: string; replicas: { name: string }[] };
}

let newcomer: Tenant;

async function info(stream: string): Promise<Info> {
  return JSON.parse(await newcomer.must('stream', 'info', stream, '--json')) as Info;
}

test.beforeAll(async ({ browser }) => {
  newcomer = await apiTenant(browser, 'newcomer');
});

test.afterAll(async () => {
  await newcomer.context.close();
});

test('the stream of the README has a replica in each zone, and its commands can be repeated', async () => {
  const commands = readFileSync(join(root, 'README.md'), 'utf8').match(/(?<=^\.\/penstock nats ).*/gm) ?? [];
  for (const command of [...commands, ...commands]) await newcomer.must(...command.replaceAll("'", '').split(' '));
  const { config, cluster, state } = await info('NOTES');
  expect(state.messages).toBe(2);
  expect(config.num_replicas).toBe(1);
  expect([cluster.leader, ...cluster.replicas.map((replica) => replica.name)].sort()).toEqual([
    'node-a',
    'node-b',
    'node-c',
  ]);
});

test('one replica stays possible on purpose', async () => {
  await newcomer.must(
    'stream',
    'add',
    'CACHE',
    '--subjects',
    'cache.>',
    '--metadata',
    'penstock.single_replica=true',
    '--defaults',
  );
  expect((await info('CACHE')).cluster.replicas).toBeUndefined();
  await newcomer.must('stream', 'rm', 'CACHE', '--force');
});

test('what the client did is in the audit log', async () => {
  const page = await newcomer.gotoOrg('/audit');
  await expect(page.getByRole('row', { name: 'Stream CACHE deleted' })).toContainText('tests');
});

test('a protected stream cannot be deleted with the CLI', async () => {
  await newcomer.call('POST', `/accounts/${newcomer.account}/streams`, {
    name: 'KEPT',
    subjects: ['kept'],
    deletion_protection: true,
  });
  expect((await newcomer.nats('stream', 'rm', 'KEPT', '--force')).output).toContain('deletion protection');
  expect((await info('KEPT')).config.num_replicas).toBe(3);
});

test('the CLI lists the connections of the account and runs its benchmarks', async () => {
  const connections = await newcomer.must('account', 'report', 'connections');
  expect(connections).toContain('NATS CLI');
  expect(connections).not.toContain('control-plane');
  await newcomer.must('bench', 'js', 'pub', 'async', 'b', '--create', '--msgs', '1000', '--no-progress');
  await newcomer.must('bench', 'js', 'pub', 'fast', 'b', '--msgs', '1000', '--no-progress');
  expect((await info('benchstream')).state.messages).toBe(2000);
});
