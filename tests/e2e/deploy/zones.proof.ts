// What tenants and operators see of an installation on real kubelets in three zones.
import { readFileSync, rmSync, statfsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@playwright/test';
import { downloadCredential } from '../support/credentials.ts';
import { client } from '../support/nats.ts';
import { Repeater } from '../support/repeater.ts';
import { addresses } from '../support/stack.ts';
import { type Tenant, tenant } from '../support/tenants.ts';
import { apply, kubectl, pods, zoneOf, ZONES } from './kubernetes/cluster.ts';
import { CONSOLE, ensureInstalled, expectSpread, useCluster } from './kubernetes/installation.ts';
import { connectWith, leaderOf, newStream } from './kubernetes/load.ts';
import { certificate, inHome, run } from './kubernetes/machine.ts';
import { BALANCER, HOSTS, TENANT } from './kubernetes/network.ts';
import { component, isReady, portOf } from './kubernetes/objects.ts';
import { ask, expectReachable, passes } from './kubernetes/probes.ts';

let ada: Tenant;

useCluster();

test.beforeAll(async ({ browser }) => {
  await ensureInstalled();
  ada = await tenant(browser, 'ada');
});

test('each zone has a node that is tagged with it, and each service is in two zones', async () => {
  const all = (await pods()).filter((pod) => isReady(pod) && component(pod) !== 'connectors');
  await expectSpread();
  for (const pod of all) {
    const { startupProbe, livenessProbe } = pod.spec.containers[0];
    expect([passes(pod, startupProbe), passes(pod, livenessProbe)], pod.metadata.name).toEqual([true, true]);
    expect(ask(pod, 'metrics', component(pod) === 'broker' ? '/metrics' : '/q/metrics').body).toContain('penstock_');
  }
  for (const pod of await pods('broker')) {
    expect(JSON.parse(ask(pod, 'metrics', '/varz').body)).toMatchObject({ tags: [`az:${zoneOf(pod)}`] });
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
  await expect(page.getByText('3/3 in sync').first()).toBeVisible();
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
  const stream = await newStream(ada, 'PLANT');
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
    const replica = `${HOSTS.console}:443:${pod.status.podIP}:${portOf(pod, 'https')}`;
    const asBalancer = ['--haproxy-protocol', '--interface', BALANCER, '--connect-to', replica];
    expect(
      run('curl', ['-sS', '--cacert', inHome('ca.crt'), ...asBalancer, '--cookie', cookies, `${CONSOLE}/v1/me`]),
    ).toContain(ada.who.email);
  }
  for (const pod of await pods('billing')) {
    await expect.poll(() => ask(pod, 'https', '/q/health/ready').body).toMatch(/"reading": ?true/);
  }
});

test('the network policies admit the calls between the pods, and of strangers only the public ports', async () => {
  const open = ['broker:4222', 'broker:7422', 'broker:8883', 'broker:9222', 'control-plane:8080', 'database'];
  const more = {
    stranger: [],
    broker: ['account-service:8081', 'broker:6222', 'broker:6322'],
    'account-service': [],
    'control-plane': ['account-service:8081', 'billing:8082'],
    billing: ['account-service:8081'],
    backup: ['account-service:8081'],
  };
  for (const [from, ports] of Object.entries(more)) await expectReachable(from, [...open, ...ports]);
  await expectReachable('connectors', ['account-service:8081', 'broker:4222', 'control-plane:8080']);
});

test('renewed Secrets are served without a restart', async () => {
  const issue = `renewed-${Date.now()}`;
  for (const [name, host] of Object.entries({ public: HOSTS.nats, 'control-plane': HOSTS.console })) {
    const { cert, key } = certificate(`${issue}-${name}`, [host]);
    const stringData = { 'tls.crt': readFileSync(cert, 'utf8'), 'tls.key': readFileSync(key, 'utf8') };
    apply({
      apiVersion: 'v1',
      kind: 'Secret',
      type: 'kubernetes.io/tls',
      metadata: { name: `penstock-${name}-tls` },
      stringData,
    });
  }
  // A change of a pod makes its kubelet read the Secrets now, and not within two minutes.
  kubectl(['annotate', 'pods', '--all', '--overwrite', `penstock.test/issue=${issue}`]);
  for (const [name, address] of Object.entries({
    public: `${HOSTS.nats}:9443`,
    'control-plane': `${HOSTS.console}:443`,
  })) {
    const renewed = readFileSync(certificate(`${issue}-${name}`, []).cert, 'utf8');
    const served = () => ZONES.map(() => run('openssl', ['s_client', '-connect', address]).includes(renewed));
    // A service closes a connection that arrives during the swap; see docs/operations/tls.md.
    await expect(() => expect(served(), name).toEqual([true, true, true])).toPass({ timeout: 60_000 });
  }
});

test('a node with a full disk stays alive and ready', async () => {
  const stream = await newStream(ada, 'FULL');
  const node = await leaderOf(ada, stream);
  const folder = inHome('disks', zoneOf(node));
  const connection = await connectWith(readFileSync(ada.creds));
  const publisher = new Repeater(async () => void (await connection.request(`${stream}.new`, 'more')), 40);
  // The reserve is a twentieth of the disk. The ballast keeps it above the 16 MiB left free, however small the store is.
  const ballast = join(folder, 'ballast');
  run('fallocate', ['-l', '1G', ballast]);
  const { blocks, bfree, bsize } = statfsSync(folder);
  run('mount', ['-o', `remount,size=${(blocks - bfree) * bsize + 2 ** 24}`, folder]);
  try {
    await expect.poll(() => ask(node, 'metrics', '/healthz?js-enabled-only=1').body).toMatch(/disk|space/);
    const { livenessProbe, readinessProbe } = node.spec.containers[0];
    expect([passes(node, livenessProbe), passes(node, readinessProbe)]).toEqual([true, true]);
  } finally {
    run('mount', ['-o', 'remount,size=8g', folder]);
    rmSync(ballast);
    await publisher.stop();
    await connection.close();
  }
});
