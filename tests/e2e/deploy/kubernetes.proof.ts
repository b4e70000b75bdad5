// The commands of docs/operations/kubernetes.md on three real kubelets, while a tenant's programs run.
import { expect, test } from '@playwright/test';
import { Repeater } from '../support/repeater.ts';
import { root } from '../support/stack.ts';
import { apiTenant, type Tenant } from '../support/tenants.ts';
import { kubectl, pods, zoneOf } from './kubernetes/cluster.ts';
import {
  claimBackups,
  ensureInstalled,
  erase,
  exitCodeOf,
  expectSpread,
  installCommands,
  markInstalled,
  settled,
  takeRelease,
  useCluster,
} from './kubernetes/installation.ts';
import { connectWith, leaderOf, Load, replicasOf } from './kubernetes/load.ts';
import { killDaemon, note, secret } from './kubernetes/machine.ts';
import { manual, shell, versionOf } from './kubernetes/manual.ts';
import { loseNode, startNode } from './kubernetes/nodes.ts';
import { component, isReady, type Pod } from './kubernetes/objects.ts';
import { psql, startKeycloak } from './kubernetes/outside.ts';
import { ask } from './kubernetes/probes.ts';

useCluster();
test.describe.configure({ timeout: 2_400_000 });

function expectUnnoticed(load: Load): void {
  expect(load.failures('connections', 'REST', 'MQTT')).toEqual([]);
}

async function connectWithNewCredential(who: Tenant): Promise<void> {
  const name = `app-${crypto.randomUUID().slice(0, 8)}`;
  const { creds } = await who.call<{ creds: string }>('POST', `/accounts/${who.account}/credentials`, { name });
  await (await connectWith(Buffer.from(creds))).close();
}

/** Runs an action that must replace the brokers one at a time, each through lame duck mode. */
async function replacingBrokers(action: () => Promise<unknown>): Promise<void> {
  const before = await pods('broker');
  const logs = Promise.all(
    before.map((pod) => shell(`kubectl -n penstock logs -f --tail=0 -c broker ${pod.metadata.name}`)),
  );
  let fewest = before.length;
  const counter = new Repeater(async () => {
    fewest = Math.min(fewest, (await pods('broker')).filter(isReady).length);
  }, 2000);
  await action()
    .then(settled)
    .finally(() => counter.stop());
  expect(fewest, 'the fewest ready brokers').toBe(2);
  expect.soft(before.map(exitCodeOf), 'exit codes').toEqual([0, 0, 0]);
  for (const log of await logs) expect.soft(log).toMatch(/Entering lame duck mode/i);
}

test('upgrade: from the previous release', async ({ browser }) => {
  // This test installs once and upgrades four times.
  test.slow();
  const previous = process.env.PENSTOCK_PREVIOUS ?? '';
  await ensureInstalled(previous);
  takeRelease(root);
  await shell(installCommands().push);
  const ada = await apiTenant(browser, 'ada');
  // Pods of 0.4.0 stop before the balancer has dropped them, so refused connections are only reported.
  await Load.during(ada, 'UPGRADE', async () => {
    await replacingBrokers(() => shell(manual('Upgrade', 'helm upgrade'), { OLD: versionOf(previous) }));
    markInstalled();
  });
  for (const pod of await settled()) expect(pod.spec.containers[0].image).toContain(`:${versionOf(root)}`);
  await connectWithNewCredential(ada);
  await shell(installCommands().check);
});

test('rollout: of the services', async ({ browser }) => {
  await ensureInstalled();
  const before = (await settled()).filter((pod) => component(pod) !== 'broker');
  const load = await Load.during(await apiTenant(browser, 'ada'), 'SERVICES', async () => {
    await shell('kubectl -n penstock rollout restart deployment');
    await settled();
  });
  for (const service of ['account-service', 'billing', 'control-plane']) {
    const log = kubectl(['logs', `deployment/penstock-${service}`]);
    expect.soft(log.match(/Warmed up|Skipped the rest of ApiWarmUp.*/g), service).toEqual(['Warmed up']);
  }
  expectUnnoticed(load);
  for (const pod of before) expect.soft(exitCodeOf(pod), `the exit code of ${pod.metadata.name}`).toBe(0);
});

test('rollout: of the brokers, for a changed configuration', async ({ browser }) => {
  await ensureInstalled();
  const upgrade = 'helm upgrade penstock "target/release/penstock-$VERSION.tgz" -n penstock -f values.yaml';
  const change = () => shell(`${upgrade} --set-string 'broker.extraConfig=# ${crypto.randomUUID()}'`);
  expectUnnoticed(await Load.during(await apiTenant(browser, 'ada'), 'BROKERS', () => replacingBrokers(change)));
});

test("drain: of the stream leader's Node", async ({ browser }) => {
  await ensureInstalled();
  const ada = await apiTenant(browser, 'ada');
  const seen = await Load.during(ada, 'DRAIN', async (load) => {
    const NODE = (await leaderOf(ada, load.stream)).spec.nodeName ?? '';
    await shell(manual('Node maintenance', 'kubectl drain'), { NODE });
    expect((await pods()).filter((pod) => pod.spec.nodeName === NODE)).toEqual([]);
    await load.goesOn();
    await shell(manual('Node maintenance', 'kubectl uncordon'), { NODE });
    await settled();
  });
  expectUnnoticed(seen);
  await expectSpread();
});

test("loss: of the stream leader's Node", async ({ browser }) => {
  await ensureInstalled();
  const ada = await apiTenant(browser, 'ada');
  await Load.during(ada, 'LOSS', async (load) => {
    const zone = zoneOf(await leaderOf(ada, load.stream));
    expect(load.nodes().size).toBe(3);
    await loseNode(zone);
    note(`${zone} is lost`);
    await shell(
      `kubectl -n penstock wait pods --field-selector spec.nodeName=node-${zone} --for=condition=Ready=false --timeout=3m`,
    );
    await load.goesOn();
    expect(load.nodes().size).toBe(2);

    await connectWithNewCredential(ada);
    const bob = await apiTenant(browser, 'bob');
    await bob.must('stream', 'add', 'THEIRS', '--subjects', 'theirs.>', '--replicas', '3', '--defaults');
    await bob.store('theirs.first', 'signed up while a zone is lost');

    startNode(zone);
    await settled();
    const current = async () => (await replicasOf(ada, load.stream))?.replicas?.map((replica) => replica.current);
    await expect.poll(current).toEqual([true, true]);
  });
});

async function installWhenRestoreWaits(): Promise<void> {
  const waits = () => expect(kubectl(['logs', 'job/penstock-restore'])).toContain('Waiting for account-service');
  await expect(waits).toPass({ timeout: 300_000, intervals: [3000] });
  await startKeycloak();
  await shell(installCommands().install);
}

test('restore: of a backup into an empty namespace', async ({ browser }) => {
  await ensureInstalled();
  const ada = await apiTenant(browser, 'ada');
  await Load.during(ada, 'RESTORE', async (load) => {
    const began = Date.now();
    await shell(manual('Backup', '--from=cronjob'));
    const [service] = (await pods('account-service')) as [Pod];
    await expect
      .poll(() => ask(service, 'metrics', '/q/metrics').body)
      .toMatch(/^penstock_backup_last_success_bytes\S* [1-9]/m);
    expect.soft(load.failures('connections', 'REST', 'MQTT'), 'failures during the backup').toEqual([]);

    await erase();
    await killDaemon('keycloak');
    psql('drop database keycloak (force)');
    load.mayLoseSince(began);

    kubectl(['create', 'namespace', 'penstock']);
    kubectl(['label', 'namespace', 'penstock', 'pod-security.kubernetes.io/enforce=restricted']);
    claimBackups();
    await Promise.all([
      shell(manual('Backup', 'restore.yaml'), { KC_DB_PASSWORD: secret('keycloak-database') }),
      installWhenRestoreWaits(),
    ]);
    // The manual's log ends with the Job's first pod, and a later one may finish the restore.
    await shell('kubectl -n penstock wait job/penstock-restore --for=condition=Complete --timeout=5m');
    note(`pods of the restore: ${(await pods('backup')).length}`);
    markInstalled();
    await settled();
  });
  await connectWithNewCredential(ada);
});

test('install: five commands lead to a stored message', async () => {
  await erase();
  await ensureInstalled();
  // The second run of the set-up must leave the installation working.
  const { setUp, check } = installCommands();
  await shell(`${setUp}\n${check}`);
});
