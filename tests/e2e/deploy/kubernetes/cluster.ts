// A real Kubernetes control plane for three zones, and Helm.
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from '@playwright/test';
import { root } from '../../support/stack.ts';
import { answers, certificate, daemon, inHome, once, run, secret, sh } from './machine.ts';
import { component, isReady, type Pod } from './objects.ts';

export const CHART = join(root, 'deploy', 'helm', 'penstock');
const HAS_KUBELETS = Boolean(process.env.PENSTOCK_NODE_TOOLS);
/** The manual's commands name their namespace. The chart's own proof takes another. */
export const NAMESPACE = HAS_KUBELETS ? 'penstock' : 'messaging';
export const ZONES = ['east-a', 'east-b', 'east-c'];
export const ZONE_LABEL = 'topology.kubernetes.io/zone';
export const CORE = `/api/v1/namespaces/${NAMESPACE}`;
export const SERVICE_RANGE = '10.96.0.0/24';
/** The address of everything that is in no zone, on the bridge that joins the zones. */
export const OUTSIDE = '10.77.0.1';
export const API_PORT = 6443;
const SERVER = `https://${OUTSIDE}:${API_PORT}`;

export function zoneOf(pod: Pod): string {
  return (pod.spec.nodeName ?? '').replace('node-', '');
}

/** A request to the API server. What is gone by now gives undefined, unless it was to be read or made. */
export async function api<T>(method: string, path: string, body?: object): Promise<T> {
  const type = method === 'PATCH' ? 'application/strategic-merge-patch+json' : 'application/json';
  const response = await fetch(SERVER + path, {
    method,
    // A command can block this process for longer than the server keeps an idle connection.
    headers: { Authorization: `Bearer ${secret('kubernetes')}`, 'Content-Type': type, Connection: 'close' },
    body: JSON.stringify(body),
  });
  const text = await response.text();
  if (response.status === 404 && (method === 'PATCH' || method === 'DELETE')) return undefined as T;
  if (!response.ok) throw new Error(`${method} ${path}: ${response.status} ${text}`);
  return JSON.parse(text) as T;
}

export async function list<T>(path: string): Promise<T[]> {
  return (await api<{ items: T[] }>('GET', path)).items;
}

export async function pods(of?: string): Promise<Pod[]> {
  return (await list<Pod>(`${CORE}/pods`)).filter((pod) => of === undefined || component(pod) === of);
}

export function kubectl(args: string[], input?: string): string {
  return run('kubectl', ['--namespace', NAMESPACE, '--cache-dir', inHome('kubectl'), ...args], input);
}

export function apply(...items: object[]): void {
  kubectl(['apply', '-f', '-'], JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
}

/** Runs Helm with values, each an object or the path of a file. Later ones win. */
export function helm(args: string[], ...values: (object | string)[]): Promise<{ ok: boolean; output: string }> {
  const files = values.flatMap((content) => {
    if (typeof content === 'string') return ['--values', content];
    const file = inHome('values', `${crypto.randomUUID()}.json`);
    writeFileSync(file, JSON.stringify(content));
    return ['--values', file];
  });
  const home = inHome('helm');
  const env = { ...process.env, HELM_CACHE_HOME: home, HELM_CONFIG_HOME: home, HELM_DATA_HOME: home };
  return new Promise((resolve) => {
    execFile('helm', [...args, '--namespace', NAMESPACE, ...files], { env, maxBuffer: 64 << 20 }, (error, out, err) =>
      resolve({ ok: !error, output: error ? out + err : out }),
    );
  });
}

/** Installs or upgrades the release. `kubelet` is called until Helm ends, since Helm waits for its hook. */
export async function release(kubelet: () => Promise<void>, ...values: (object | string)[]) {
  let result: { ok: boolean; output: string } | undefined;
  void helm(['upgrade', '--install', 'penstock', CHART, '--timeout', '15m'], ...values).then((ended) => {
    result = ended;
  });
  await expect.poll(() => kubelet().then(() => result), { timeout: 960_000, intervals: [500] }).toBeDefined();
  return result as { ok: boolean; output: string };
}

/** Tells the API server what a kubelet would of a pod. */
export async function report(pod: Pod, phase: string, ready: boolean): Promise<void> {
  if (pod.status.phase === phase && isReady(pod) === ready) return;
  const conditions = [{ type: 'Ready', status: ready ? 'True' : 'False', lastTransitionTime: new Date() }];
  await api('PATCH', `${CORE}/pods/${pod.metadata.name}/status`, { status: { phase, conditions } });
}

/** Ends the deletion of a pod whose containers have stopped. */
export async function forget(pod: Pod): Promise<void> {
  const options = { gracePeriodSeconds: 0, preconditions: { uid: pod.metadata.uid } };
  await api('DELETE', `${CORE}/pods/${pod.metadata.name}`, options).catch((error: Error) => {
    // 409: a new pod has taken the name.
    if (!error.message.includes(': 409 ')) throw error;
  });
}

/** A cluster whose Nodes are only objects: no container runs. */
export async function startCluster(): Promise<void> {
  await startControlPlane();
  await once('nodes', makeNodes);
}

export async function startControlPlane(): Promise<void> {
  await once('bridge', () => {
    sh('ip link add zones address 02:00:00:00:00:01 type bridge');
    sh(`ip address add ${OUTSIDE}/24 dev zones`);
    sh('ip link set zones up');
  });
  const { cert, key } = certificate('api-server', [OUTSIDE, '10.96.0.1']);
  const signer = certificate('service-accounts', ['kubernetes']);
  const kubeconfig = writeAccess();
  const etcd = 'http://127.0.0.1:2379';
  daemon('etcd', [
    'etcd',
    `--data-dir=${inHome('etcd')}`,
    `--listen-client-urls=${etcd}`,
    `--advertise-client-urls=${etcd}`,
  ]);
  daemon('kube-apiserver', [
    'kube-apiserver',
    ...[`--etcd-servers=${etcd}`, `--tls-cert-file=${cert}`, `--tls-private-key-file=${key}`],
    ...[`--bind-address=${OUTSIDE}`, `--advertise-address=${OUTSIDE}`, `--secure-port=${API_PORT}`],
    ...[`--token-auth-file=${inHome('tokens.csv')}`, '--authorization-mode=RBAC'],
    ...[`--service-cluster-ip-range=${SERVICE_RANGE}`, `--service-account-issuer=${SERVER}`],
    ...[`--service-account-key-file=${signer.cert}`, `--service-account-signing-key-file=${signer.key}`],
    ...[`--kubelet-client-certificate=${cert}`, `--kubelet-client-key=${key}`],
    ...[`--kubelet-certificate-authority=${inHome('ca.crt')}`, '--kubelet-preferred-address-types=InternalIP'],
    // The watch that records exit codes would otherwise end after 30 to 60 minutes.
    '--min-request-timeout=21600',
    // Nodes without a kubelet send no heartbeats, and would be tainted for it.
    ...(HAS_KUBELETS ? [] : ['--disable-admission-plugins=TaintNodesByCondition']),
  ]);
  await expect.poll(() => answers(`${SERVER}/readyz`), { message: 'the API server', timeout: 300_000 }).toBe(true);
  const common = [`--kubeconfig=${kubeconfig}`, '--secure-port=0', '--leader-elect=false'];
  daemon('kube-scheduler', ['kube-scheduler', ...common]);
  daemon('kube-controller-manager', [
    'kube-controller-manager',
    ...common,
    ...[`--service-account-private-key-file=${signer.key}`, `--root-ca-file=${inHome('ca.crt')}`],
    `--flex-volume-plugin-dir=${inHome('flex-volumes')}`,
    ...(HAS_KUBELETS ? [] : ['--controllers=*,-node-lifecycle-controller']),
  ]);
}

function writeAccess(): string {
  const token = secret('kubernetes');
  writeFileSync(inHome('tokens.csv'), `${token},admin,1,"system:masters"\n`);
  const kubeconfig = {
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [{ name: 'proof', cluster: { server: SERVER, 'certificate-authority': inHome('ca.crt') } }],
    users: [{ name: 'proof', user: { token } }],
    contexts: [{ name: 'proof', context: { cluster: 'proof', user: 'proof' } }],
    'current-context': 'proof',
  };
  writeFileSync(inHome('kubeconfig'), JSON.stringify(kubeconfig), { mode: 0o600 });
  return inHome('kubeconfig');
}

async function makeNodes(): Promise<void> {
  const labels = {
    'pod-security.kubernetes.io/enforce': 'restricted',
    'pod-security.kubernetes.io/warn': 'restricted',
  };
  await api('POST', '/api/v1/namespaces', { metadata: { name: NAMESPACE, labels } });
  await makeStorageClass();
  for (const [index, zone] of ZONES.entries()) {
    const name = `node-${zone}`;
    // The first Node is far larger: without the chart's constraints the scheduler would prefer it.
    const capacity =
      index === 0 ? { cpu: '512', memory: '2Ti', pods: '110' } : { cpu: '8', memory: '16Gi', pods: '110' };
    await api('POST', '/api/v1/nodes', {
      metadata: { name, labels: { [ZONE_LABEL]: zone, 'kubernetes.io/hostname': name } },
      status: { capacity, allocatable: capacity, conditions: [{ type: 'Ready', status: 'True' }] },
    });
    for (const disk of [1, 2, 3]) await makeVolume(`${zone}-${disk}`, zone);
  }
}

export async function makeStorageClass(): Promise<void> {
  await api('POST', '/apis/storage.k8s.io/v1/storageclasses', {
    metadata: { name: 'zonal' },
    provisioner: 'kubernetes.io/no-provisioner',
    volumeBindingMode: 'WaitForFirstConsumer',
    allowVolumeExpansion: true,
  });
}

export async function makeVolume(name: string, zone: string): Promise<void> {
  const matchExpressions = [{ key: ZONE_LABEL, operator: 'In', values: [zone] }];
  await api('POST', '/api/v1/persistentvolumes', {
    metadata: { name },
    spec: {
      capacity: { storage: '1Ti' },
      accessModes: ['ReadWriteOnce'],
      storageClassName: 'zonal',
      local: { path: inHome('disks', name) },
      nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions }] } },
    },
  });
}
