// Penstock on the cluster of real Nodes: its values, and its installation by the manual.
import { chmodSync, copyFileSync, mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@playwright/test';
import type { Repeater } from '../../support/repeater.ts';
import { root, useAddresses } from '../../support/stack.ts';
import { followServices, untilBalanced } from './balancer.ts';
import { apply, makeVolume, NAMESPACE, pods, zoneOf, ZONES } from './cluster.ts';
import { certificate, daemon, inHome, note, once, recall, run } from './machine.ts';
import { manual, shell, versionOf } from './manual.ts';
import { BALANCER, HOSTS, serviceHost, WEBHOOK } from './network.ts';
import { startNodes } from './nodes.ts';
import { isReady, type Pod } from './objects.ts';
import { KEYCLOAK_URL, MAIL_URL, psql, startKeycloak, startMail, startPostgres, startRegistry } from './outside.ts';

export const CONSOLE = `https://${HOSTS.console}`;

const CERTIFICATES = {
  public: [HOSTS.nats],
  'control-plane': [HOSTS.console],
  broker: [serviceHost('penstock-broker'), `*.${serviceHost('penstock-broker')}`],
  'account-service': [serviceHost('penstock-account-service')],
  billing: [serviceHost('penstock-billing')],
};

/** All Nodes share one small machine, so the JVMs compile little and request little. */
function small(cpu: string) {
  return { javaOptions: '-XX:TieredStopAtLevel=1', resources: { requests: { cpu } } };
}

const VALUES = {
  images: { registry: HOSTS.registry },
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
  broker: {
    ...small('500m'),
    resources: { requests: { cpu: '500m', memory: '1536Mi' }, limits: { memory: '1536Mi' } },
    storage: { className: 'zonal' },
    minReadySeconds: 10,
  },
  accountService: { ...small('100m'), replicas: 2 },
  controlPlane: { ...small('300m'), replicas: 2 },
  billing: { ...small('100m'), replicas: 2 },
  connectors: { ...small('100m'), enabled: true, replicas: 1, allowedNetworks: [`${WEBHOOK}/32`] },
  backup: { enabled: true, suspend: true, claim: 'backups' },
};

/** Starts the cluster and what surrounds it before the tests of a file. */
export function useCluster(): void {
  let balancer: Repeater | undefined;
  // The browser does not know the proof's authority; every other client verifies the certificates.
  test.use({ ignoreHTTPSErrors: true, trace: 'off', reducedMotion: 'reduce' });
  test.beforeAll(async () => {
    await startNodes();
    const columns = 'NAME:.metadata.name,UID:.metadata.uid,EXIT:.status.containerStatuses[0].state.terminated.exitCode';
    daemon('exits', [
      'kubectl',
      '-n',
      NAMESPACE,
      `--cache-dir=${inHome('kubectl')}`,
      'get',
      'pods',
      '--watch',
      `-o=custom-columns=${columns}`,
    ]);
    await once('operator', makeOperatorFolder);
    await startPostgres();
    startRegistry();
    await startMail();
    await startKeycloak();
    balancer = followServices();
    useAddresses({
      ...{ console: CONSOLE, api: `${CONSOLE}/v1`, mail: MAIL_URL, monitor: '', mqtt: '', regions: [] },
      ...{
        client: `tls://${HOSTS.nats}:4222`,
        websocket: `wss://${HOSTS.nats}:9443`,
        leaf: `tls://${HOSTS.nats}:7422`,
      },
    });
  });
  test.afterAll(() => balancer?.stop());
}

function makeOperatorFolder(): void {
  for (const file of ['ca.crt', 'ca.key']) copyFileSync(inHome(file), inHome('operator', 'secrets', 'tls', file));
  // set-up.sh would make RSA keys, whose handshakes are very slow without the JVM's optimizing compiler.
  for (const [name, hosts] of Object.entries(CERTIFICATES)) {
    const { cert, key } = certificate(name, hosts);
    copyFileSync(cert, inHome('operator', 'secrets', 'tls', `${name}.crt`));
    copyFileSync(key, inHome('operator', 'secrets', 'tls', `${name}.key`));
  }
  copyFileSync(inHome('ca.crt'), inHome('operator', 'authorities.pem'));
  symlinkSync(join(root, 'deploy'), inHome('operator', 'deploy'));
  // Debian's default for skopeo: images need no signature.
  writeFileSync(
    inHome('operator', '.config', 'containers', 'policy.json'),
    '{"default":[{"type":"insecureAcceptAnything"}]}',
  );
  mkdirSync(inHome('backups'));
  chmodSync(inHome('backups'), 0o777);
}

/** Gives the operator the packages of a checkout, and values for its chart. */
export function takeRelease(checkout: string): void {
  rmSync(inHome('operator', 'target'), { force: true });
  symlinkSync(join(checkout, 'target'), inHome('operator', 'target'));
  // The balancer drops a Node within 10 s. The chart of 0.4.0 has no such value.
  const delay = checkout === root ? { balancerDelaySeconds: 15 } : {};
  writeFileSync(inHome('operator', 'values.yaml'), JSON.stringify({ ...VALUES, ...delay }));
}

/** The manual's commands to install. The first, which packages, has run before the network was cut off. */
export function installCommands() {
  const commands = manual('Install', 'helm install')
    .trim()
    .split(/\n(?!\s|done)/);
  expect(commands).toHaveLength(5);
  expect(commands[0]).toBe('./penstock package images chart');
  const [, push = '', setUp = '', install = '', check = ''] = commands;
  return { push, setUp, install, check };
}

/** Deletes the namespace with its volumes, and the services' databases. The backups and the operator's files stay. */
export async function erase(): Promise<void> {
  writeFileSync(inHome('installed'), '');
  await shell(`kubectl -n ${NAMESPACE} delete statefulsets,deployments,jobs --all
    kubectl -n ${NAMESPACE} delete pods --all --now
    kubectl delete namespace ${NAMESPACE} --ignore-not-found
    kubectl delete persistentvolumes --all`);
  for (const name of ['account_service', 'control_plane', 'billing']) psql(`drop database if exists ${name} (force)`);
  for (const zone of ZONES) {
    run('find', [inHome('disks', zone), '-mindepth', '1', '-delete']);
    await makeVolume(zone, zone);
  }
}

/** Makes the claim for backups, on a folder that every Node sees. */
export function claimBackups(): void {
  const common = { accessModes: ['ReadWriteMany'], storageClassName: '' };
  const object = (kind: string, spec: object) => ({
    apiVersion: 'v1',
    kind,
    metadata: { name: 'backups' },
    spec: { ...common, ...spec },
  });
  apply(
    object('PersistentVolume', { capacity: { storage: '1Gi' }, hostPath: { path: inHome('backups') } }),
    object('PersistentVolumeClaim', { resources: { requests: { storage: '1Gi' } } }),
  );
}

/** Installs the release of a checkout in place of whatever else is installed. */
export async function ensureInstalled(checkout = root): Promise<void> {
  takeRelease(checkout);
  if (recall('installed') !== checkout) {
    await erase();
    const { push, setUp, install } = installCommands();
    await shell([push, setUp, install].join('\n'), { VERSION: versionOf(checkout) });
    claimBackups();
    markInstalled(checkout);
  }
  await settled();
}

export function markInstalled(checkout = root): void {
  writeFileSync(inHome('installed'), checkout);
  note(`${versionOf(checkout)} is installed`);
}

/** Waits until every rollout has ended, the old pods are gone, and the balancer has noticed. Returns the pods. */
export async function settled(): Promise<Pod[]> {
  await shell(`kubectl -n ${NAMESPACE} rollout status deployment,statefulset --timeout=15m`);
  const running = async () => (await pods()).filter((pod) => pod.spec.restartPolicy === 'Always');
  const waiting = async () => (await running()).filter((pod) => !isReady(pod)).map((pod) => pod.metadata.name);
  await expect.poll(waiting, { timeout: 600_000, intervals: [2000] }).toEqual([]);
  await untilBalanced();
  return running();
}

/** No two pods of a workload share a zone. */
export async function expectSpread(): Promise<void> {
  for (const [name, replicas] of Object.entries({ broker: 3, 'account-service': 2, 'control-plane': 2, billing: 2 }))
    expect(new Set((await pods(name)).map(zoneOf)).size, `the zones of ${name}`).toBe(replicas);
}

/** The exit code of a deleted pod's container, as its kubelet reported it. */
export function exitCodeOf(pod: Pod): number {
  return Number([...recall('logs', 'exits.log').matchAll(new RegExp(`${pod.metadata.uid} +(\\d+)`, 'g'))].at(-1)?.[1]);
}
