// The chart's pods, as a real API server and scheduler make them, run from the packaged images in three zones.
import { readFileSync, rmSync, statfsSync } from 'node:fs';
import { join } from 'node:path';
import { jetstreamManager } from '@nats-io/jetstream';
import { expect, test } from '@playwright/test';
import { downloadCredential } from '../support/credentials.ts';
import { client } from '../support/nats.ts';
import { Repeater } from '../support/repeater.ts';
import { addresses, useAddresses } from '../support/stack.ts';
import { type Tenant, tenant } from '../support/tenants.ts';
import { apply, helm, kubectl, pods, release, startCluster, zoneOf, ZONES } from './kubernetes/cluster.ts';
import {
  ask,
  killZone,
  mainContainer,
  passes,
  reviveZone,
  runUntil,
  runUntilReady,
  syncPods,
} from './kubernetes/kubelet.ts';
import { connectWith, Publishers } from './kubernetes/load.ts';
import { certificate, inHome, once, run } from './kubernetes/machine.ts';
import { addressOf, BALANCER, HOSTS, makeZones, routeServices, TENANT } from './kubernetes/network.ts';
import { component, isReady, type Pod, portOf } from './kubernetes/objects.ts';
import {
  KEYCLOAK_URL,
  MAIL_URL,
  makeSecrets,
  startKeycloak,
  startMail,
  startPostgres,
  tlsSecret,
} from './kubernetes/outside.ts';
import { syncVolumes, volumeFolder } from './kubernetes/volumes.ts';

const COMPONENTS = ['account-service', 'billing', 'broker', 'control-plane'];
const PODS = COMPONENTS.length * ZONES.length;
const CONSOLE = `https://${HOSTS.console}`;
const quick = { javaOptions: '-XX:TieredStopAtLevel=1' };
const VALUES = {
  tls: { systemAuthorities: false },
  trustedProxies: [`${BALANCER}/32`],
  console: { host: HOSTS.console, ingress: { enabled: false }, proxyProtocol: true },
  client: { host: HOSTS.nats, proxyProtocol: true },
  websocket: { host: HOSTS.nats, port: 9443, proxyProtocol: true },
  leafnodes: { enabled: true, host: HOSTS.nats, proxyProtocol: true },
  mqtt: { enabled: true, host: HOSTS.nats, proxyProtocol: true },
  database: { host: HOSTS.database },
  keycloak: { url: KEYCLOAK_URL },
  mail: { host: HOSTS.mail, port: 465, tls: 'implicit', from: 'Penstock <hello@penstock.test>' },
  broker: { ...quick, storage: { className: 'zonal' }, minReadySeconds: 2, tlsTimeoutSeconds: 20 },
  accountService: quick,
  controlPlane: quick,
  billing: quick,
  backup: { enabled: true, suspend: true, claim: 'backups' },
};

let ada: Tenant;

// The browser does not know the proof's authority; every other client verifies the certificates.
test.use({ ignoreHTTPSErrors: true });

function note(text: string): void {
  process.stdout.write(`    ${text}\n`);
}

async function broker(name: string | undefined): Promise<Pod> {
  const found = (await pods('broker')).find((pod) => pod.metadata.name === name);
  if (!found) throw new Error(`no pod is called ${name}`);
  return found;
}

async function replicasOf(stream: string) {
  const connection = await connectWith(readFileSync(ada.creds));
  try {
    return (await (await jetstreamManager(connection)).streams.info(stream)).cluster;
  } finally {
    await connection.close();
  }
}

async function newStream(name: string): Promise<string> {
  await ada.call('POST', `/accounts/${ada.account}/streams`, { name, subjects: [`${name}.>`], num_replicas: 3 });
  return name;
}

/** Reads a stream by REST, has a credential issued, and connects with it. */
async function useTheApi(stream: string): Promise<void> {
  await ada.call('GET', `/accounts/${ada.account}/streams/${stream}`);
  const name = `app-${crypto.randomUUID().slice(0, 8)}`;
  const { creds } = await ada.call<{ creds: string }>('POST', `/accounts/${ada.account}/credentials`, { name });
  await (await connectWith(Buffer.from(creds))).close();
}

function longestGap(loops: Repeater[]): string {
  return `${(Math.max(...loops.map((loop) => loop.longestGapMillis)) / 1000).toFixed(1)} s`;
}

test.beforeAll(async ({ browser }) => {
  test.setTimeout(2_400_000);
  await startCluster();
  await makeZones();
  await startPostgres();
  startMail();
  await startKeycloak();
  ZONES.forEach(reviveZone);
  await once('release', async () => {
    makeSecrets();
    // An earlier run in this folder may have ended in the hook.
    await helm(['uninstall', 'penstock', '--ignore-not-found']);
    await runUntil('no pods', async () => (await pods()).every((pod) => !COMPONENTS.includes(component(pod))));
    const { ok, output } = await release(syncPods, VALUES);
    expect(ok, output).toBe(true);
  });
  await expect
    .poll(async () => (await pods()).filter((pod) => COMPONENTS.includes(component(pod)) && pod.spec.nodeName).length)
    .toBe(PODS);
  await routeServices();
  await runUntilReady(PODS);
  useAddresses({
    ...{ console: CONSOLE, api: `${CONSOLE}/v1`, mail: MAIL_URL, monitor: '', mqtt: '', regions: [] },
    ...{ client: `tls://${HOSTS.nats}:4222`, websocket: `wss://${HOSTS.nats}:9443`, leaf: `tls://${HOSTS.nats}:7422` },
  });
  // HAProxy checks the pods at its own pace.
  await expect(async () => expect((await fetch(CONSOLE)).status).toBe(200)).toPass({ timeout: 60_000 });
  ada = await tenant(browser, 'ada');
});

test('each zone has a node that is tagged with it, and a replica of each service', async () => {
  const all = (await pods()).filter(isReady);
  for (const zone of ZONES)
    expect(
      all
        .filter((pod) => zoneOf(pod) === zone)
        .map(component)
        .sort(),
    ).toEqual(COMPONENTS);
  for (const pod of all) {
    const { startupProbe, livenessProbe } = pod.spec.containers[0];
    expect([await passes(pod, startupProbe), await passes(pod, livenessProbe)], pod.metadata.name).toEqual([
      true,
      true,
    ]);
    expect((await ask(pod, 'metrics', component(pod) === 'broker' ? '/metrics' : '/q/metrics')).body).toContain(
      'penstock_',
    );
  }
  for (const pod of await pods('broker')) {
    expect(JSON.parse((await ask(pod, 'metrics', '/varz')).body)).toMatchObject({ tags: [`az:${zoneOf(pod)}`] });
  }
});

test('a new tenant gets from sign-up to the first message', async () => {
  const creds = await downloadCredential(ada.page, ada.account, 'first-app');
  const page = await ada.goto('/streams/~new');
  await page.getByLabel('Name').fill('ORDERS');
  await page.getByLabel('Subjects').fill('orders.>');
  await page.getByLabel('Subjects').press('Enter');
  await expect(page.getByRole('radio', { name: '3, one per zone' })).toBeChecked();
  await page.getByRole('button', { name: 'Create stream' }).click();
  await expect(page.getByRole('heading', { name: /ORDERS/ })).toBeVisible();
  await ada.store('orders.eu.first', 'the first order');
  await page.reload();
  await expect(page.getByText('orders.eu.first').first()).toBeVisible();
  await expect(page.locator('.commit').getByText('3/3 in sync')).toBeVisible();
  expect(await client('javascript', addresses().websocket, creds, 'ws')).toMatchObject({
    received: 'hello',
    worked: 10,
  });
});

test("nodes and the control plane see the tenant's own address", async () => {
  const connection = await connectWith(readFileSync(ada.creds), 'behind-the-balancer');
  const { data } = await ada.call<{ data: object[] }>('GET', `/accounts/${ada.account}/connections`);
  await connection.close();
  expect(data).toContainEqual(expect.objectContaining({ name: 'behind-the-balancer', ip: TENANT, tls_version: '1.3' }));
  const { organizations } = await ada.call<{ organizations: [{ id: string }] }>('GET', '/me');
  const audit = await ada.call<{ data: { ip: string | null }[] }>('GET', `/orgs/${organizations[0].id}/audit-events`);
  expect([...new Set(audit.data.flatMap(({ ip }) => ip ?? []))]).toEqual([TENANT]);
});

test("a device's command lines work over TLS through the balancer", async () => {
  const stream = await newStream('PLANT');
  const device = await ada.call<Record<'mqtt_url' | 'publish_command' | 'subscribe_command', string>>(
    'POST',
    `/accounts/${ada.account}/mqtt/devices`,
    { name: 'press', publish: [`${stream}/#`], subscribe: [`${stream}/#`] },
  );
  expect(device.mqtt_url).toBe(`mqtts://${HOSTS.nats}:8883`);
  const shell = (line: string) => run('bash', ['-c', `timeout 60 ${line}`]);
  shell(`${device.subscribe_command} -c -i press -E`);
  shell(device.publish_command);
  expect(shell(`${device.subscribe_command} -c -i press -C 1`)).toBe('PLANT/test hello\n');
  expect(await ada.call('GET', `/accounts/${ada.account}/streams/${stream}`)).toMatchObject({
    state: { messages: '1' },
  });
});

test('the session works on every replica, and billing reads the usage reports', async () => {
  const cookies = (await ada.context.cookies(CONSOLE)).map(({ name, value }) => `${name}=${value}`).join('; ');
  for (const pod of await pods('control-plane')) {
    const replica = `${HOSTS.console}:443:${addressOf(zoneOf(pod))}:${portOf(pod, 'https')}`;
    const asBalancer = ['--haproxy-protocol', '--interface', BALANCER, '--connect-to', replica];
    expect(
      run('curl', ['-sS', '--cacert', inHome('ca.crt'), ...asBalancer, '--cookie', cookies, `${CONSOLE}/v1/me`]),
    ).toContain(ada.who.email);
  }
  for (const pod of await pods('billing')) {
    await expect.poll(async () => (await ask(pod, 'https', '/q/health/ready')).body).toMatch(/"reading": ?true/);
  }
});

test('a zone is killed under load: nothing acknowledged is lost, and the API goes on', async ({ browser }) => {
  const stream = await newStream('LOSS');
  const zone = zoneOf(await broker((await replicasOf(stream))?.leader));
  const publishers = await Publishers.start(ada.creds, stream);
  const caller = new Repeater(() => useTheApi(stream), 1000);
  try {
    expect(publishers.nodes().size).toBe(3);
    await publishers.goOn(100);
    await caller.goesOn(3);
    await killZone(zone);
    await publishers.goOn(100);
    await caller.goesOn(10);
    expect(publishers.nodes().size).toBe(2);
  } finally {
    await Promise.all([publishers.stop(), caller.stop()]);
  }
  note(`${await publishers.verify(ada.creds)} acknowledged, 0 lost; longest pause ${longestGap(publishers.loops)}`);
  note(`API: ${caller.successes} rounds, ${caller.failures.length} failed; longest pause ${longestGap([caller])}`);
  caller.failures.forEach(note);

  const bob = await tenant(browser, 'bob');
  await bob.must('stream', 'add', 'THEIRS', '--subjects', 'theirs.>', '--replicas', '3', '--defaults');
  await bob.store('theirs.first', 'signed up while a zone is lost');
  await bob.context.close();

  reviveZone(zone);
  await runUntilReady(PODS);
  await expect
    .poll(async () => (await replicasOf(stream))?.replicas?.map(({ current }) => current))
    .toEqual([true, true]);
});

test('an upgrade replaces the nodes one by one through lame duck mode, and loses nothing', async () => {
  const before = await pods('broker');
  const publishers = await Publishers.start(ada.creds, await newStream('ROLL'));
  try {
    await publishers.goOn(20);
    const { ok, output } = await release(syncPods, VALUES, { broker: { extraConfig: `# ${crypto.randomUUID()}` } });
    expect(ok, output).toBe(true);
    await runUntil('three new nodes', async () => {
      const ready = (await pods('broker')).filter(isReady);
      expect(ready.length, 'ready nodes').toBeGreaterThanOrEqual(2);
      return ready.filter((pod) => before.every((old) => old.metadata.uid !== pod.metadata.uid)).length === 3;
    });
    await publishers.goOn(20);
  } finally {
    await publishers.stop();
  }
  for (const old of before) {
    expect(mainContainer(old).state(), `the exit code of ${old.metadata.name}`).toBe(0);
    expect(mainContainer(old).log()).toMatch(/Entering lame duck mode/i);
  }
  note(`${await publishers.verify(ada.creds)} acknowledged, 0 lost; longest pause ${longestGap(publishers.loops)}`);
});

test('renewed Secrets are served without a restart', async () => {
  const issue = `renewed-${Date.now()}`;
  apply(
    tlsSecret('public', [HOSTS.nats], `${issue}-public`),
    tlsSecret('control-plane', [HOSTS.console], `${issue}-console`),
  );
  for (const pod of [...(await pods('broker')), ...(await pods('control-plane'))]) await syncVolumes(pod);
  for (const [name, address] of Object.entries({ public: `${HOSTS.nats}:9443`, console: `${HOSTS.console}:443` })) {
    const renewed = readFileSync(certificate(`${issue}-${name}`, []).cert, 'utf8');
    const served = () => ZONES.map(() => run('openssl', ['s_client', '-connect', address]).includes(renewed));
    await expect.poll(served, { message: name }).toEqual([true, true, true]);
  }
});

test("the CronJob's pod makes a backup", async () => {
  const spec = {
    accessModes: ['ReadWriteOnce'],
    storageClassName: 'zonal',
    resources: { requests: { storage: '1Gi' } },
  };
  apply({ apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name: 'backups' }, spec });
  const job = `backup-${Date.now()}`;
  kubectl(['create', 'job', job, '--from=cronjob/penstock-backup']);
  const itsPod = async () => (await pods('backup')).find((pod) => pod.metadata.labels['job-name'] === job);
  await runUntil('the backup', async () => (await itsPod())?.status.phase === 'Succeeded');
  const [service] = (await pods('account-service')) as [Pod];
  await expect
    .poll(async () => (await ask(service, 'metrics', '/q/metrics')).body)
    .toMatch(/^penstock_backup_last_success_bytes\S* [1-9]/m);
});

test('a node with a full disk stays alive and ready', async () => {
  const stream = await newStream('FULL');
  const node = await broker((await replicasOf(stream))?.leader);
  const folder = volumeFolder(node, 'data');
  const publishers = await Publishers.start(ada.creds, stream);
  // The reserve is a twentieth of the disk. The ballast keeps it above the 16 MiB left free, however small the store is.
  const ballast = join(folder, 'ballast');
  run('fallocate', ['-l', '1G', ballast]);
  const { blocks, bfree, bsize } = statfsSync(folder);
  run('mount', ['-o', `remount,size=${(blocks - bfree) * bsize + 2 ** 24}`, folder]);
  try {
    await expect
      .poll(async () => (await ask(node, 'metrics', '/healthz?js-enabled-only=1')).body)
      .toMatch(/disk|space/);
    const { livenessProbe, readinessProbe } = node.spec.containers[0];
    expect([await passes(node, livenessProbe), await passes(node, readinessProbe)]).toEqual([true, true]);
  } finally {
    run('mount', ['-o', 'remount,size=8g', folder]);
    rmSync(ballast);
    await publishers.stop();
  }
});
