// A real Node in each zone, with a kubelet, containerd, kube-proxy and network policies, and the cluster's DNS.
import { createHash } from 'node:crypto';
import { copyFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from '@playwright/test';
import { root } from '../../support/stack.ts';
import { kubectl, list, makeStorageClass, SERVICE_RANGE, startControlPlane, ZONES } from './cluster.ts';
import { certificate, daemon, inHome, killDaemon, once, pidOf, run } from './machine.ts';
import { addressOf, DNS, HOST_LINES, makeNetwork, plugIn, POD_RANGE, podRangeOf, unplug } from './network.ts';
import { isReady, type Pod } from './objects.ts';

/** Holds busybox and CoreDNS, and sleeps by default. It is also each pod's sandbox. */
export const TOOLS_IMAGE = 'penstock.test/tools:1';

export async function startNodes(): Promise<void> {
  await startControlPlane();
  await makeNetwork();
  await once('tools-image', makeToolsImage);
  await once('disks', async () => {
    for (const zone of ZONES) {
      mkdirSync(inHome('disks', zone));
      run('mount', ['-t', 'tmpfs', '-o', 'size=8g,mode=755', 'disk', inHome('disks', zone)]);
    }
    await makeStorageClass();
  });
  ZONES.forEach(startNode);
  await once('dns', startDns);
  const ready = async () => {
    for (const zone of ZONES) if (!pidOf(`node-${zone}`)) throw new Error(`a Node ended: see logs/node-${zone}.log`);
    return (await list<Pod>('/api/v1/namespaces/kube-system/pods')).filter(isReady).length;
  };
  await expect.poll(ready, { message: 'CoreDNS on each Node', timeout: 600_000 }).toBe(ZONES.length);
}

/** Starts a zone's Node unless it runs. After a loss this is a reboot: the Node keeps its files. */
export function startNode(zone: string): void {
  const name = `node-${zone}`;
  if (pidOf(name)) return;
  if (existsSync(`/run/netns/${zone}`)) unplug(zone);
  plugIn(zone);
  configureRuntime(zone);
  configureKubernetes(zone);
  const kept = ['PATH', 'LD_LIBRARY_PATH', 'XTABLES_LIBDIR', 'KUBECONFIG', 'SSL_CERT_FILE'];
  daemon(name, [
    ...['env', '-i', ...kept.map((variable) => `${variable}=${process.env[variable] ?? ''}`)],
    ...['nsenter', `--net=/run/netns/${zone}`, 'bash', join(root, 'tests', 'deploy', 'cluster', 'node.sh')],
    ...[inHome('nodes', zone), name, addressOf(zone), zone, SERVICE_RANGE],
  ]);
}

/** The network goes first, so that no peer sees a connection close. */
export async function loseNode(zone: string): Promise<void> {
  unplug(zone);
  await killDaemon(`node-${zone}`);
}

function configureRuntime(zone: string): void {
  const ipam = { type: 'host-local', subnet: podRangeOf(zone), routes: [{ dst: '0.0.0.0/0' }] };
  const network = { cniVersion: '0.4.0', name: 'pods', plugins: [{ type: 'ptp', ipMasq: false, ipam }] };
  writeFileSync(inHome('nodes', zone, 'cni', 'pods.conflist'), JSON.stringify(network));
  writeFileSync(
    inHome('nodes', zone, 'containerd.toml'),
    `version = 2
     # This plugin writes to the machine's /opt.
     disabled_plugins = ["io.containerd.internal.v1.opt"]
     [plugins."io.containerd.grpc.v1.cri"]
     sandbox_image = "${TOOLS_IMAGE}"
     restrict_oom_score_adj = true
     disable_apparmor = true
     [plugins."io.containerd.grpc.v1.cri".cni]
     bin_dir = "${process.env.PENSTOCK_NODE_TOOLS ?? ''}/usr/lib/cni"
     conf_dir = "${inHome('nodes', zone, 'cni')}"\n`,
  );
}

function configureKubernetes(zone: string): void {
  const { cert, key } = certificate(`node-${zone}`, [addressOf(zone)]);
  const kubelet = {
    ...{ apiVersion: 'kubelet.config.k8s.io/v1beta1', kind: 'KubeletConfiguration' },
    ...{ cgroupDriver: 'cgroupfs', failCgroupV1: false, failSwapOn: false, oomScoreAdj: 0, maxOpenFiles: 16_384 },
    ...{ resolvConf: '', clusterDNS: [DNS], clusterDomain: 'cluster.local', volumePluginDir: '/var/lib/plugins' },
    ...{ tlsCertFile: cert, tlsPrivateKeyFile: key, authorization: { mode: 'AlwaysAllow' } },
    authentication: { x509: { clientCAFile: inHome('ca.crt') }, webhook: { enabled: false } },
    // Each Node sees the whole machine's disk and memory.
    evictionHard: { 'memory.available': '0%', 'nodefs.available': '0%', 'imagefs.available': '0%' },
    imageGCHighThresholdPercent: 100,
  };
  const proxy = {
    ...{ apiVersion: 'kubeproxy.config.k8s.io/v1alpha1', kind: 'KubeProxyConfiguration' },
    ...{ mode: 'iptables', clusterCIDR: POD_RANGE, oomScoreAdj: 0 },
    clientConnection: { kubeconfig: inHome('kubeconfig') },
    // Zero leaves the machine's settings as they are.
    conntrack: { maxPerCore: 0, min: 0, tcpEstablishedTimeout: '0s', tcpCloseWaitTimeout: '0s' },
  };
  writeFileSync(inHome('nodes', zone, 'kubelet.json'), JSON.stringify(kubelet));
  writeFileSync(inHome('nodes', zone, 'kube-proxy.json'), JSON.stringify(proxy));
}

/** Writes the image as `docker save` would. */
function makeToolsImage(): void {
  const file = (...parts: string[]) => inHome('tools-image', ...parts);
  for (const program of ['busybox', 'coredns']) copyFileSync(run('which', [program]).trim(), file('bin', program));
  run('tar', ['-C', file(), '--mode=755', '-cf', file('layer.tar'), 'bin']);
  const layer = readFileSync(file('layer.tar'));
  const config = {
    ...{ os: 'linux', architecture: process.arch === 'x64' ? 'amd64' : process.arch },
    config: { Entrypoint: ['/bin/busybox', 'sleep', '7d'], User: '65535:65535' },
    rootfs: { type: 'layers', diff_ids: [`sha256:${createHash('sha256').update(layer).digest('hex')}`] },
  };
  const manifest = { Config: 'config.json', RepoTags: [TOOLS_IMAGE], Layers: ['layer.tar'] };
  writeFileSync(file('config.json'), JSON.stringify(config));
  writeFileSync(file('manifest.json'), JSON.stringify([manifest]));
  run('tar', ['-C', file(), '-cf', inHome('nodes', 'tools.tar'), 'layer.tar', 'config.json', 'manifest.json']);
}

/** CoreDNS caches as long as kubeadm's does, and forwards nothing. */
function startDns(): void {
  const Corefile = [
    ...['cluster.local {', 'ready', 'kubernetes {', 'ttl 30', '}', 'cache 30', '}'],
    ...['. {', 'hosts {', ...HOST_LINES, '}', '}'],
  ].join('\n');
  const labels = { 'k8s-app': 'kube-dns' };
  const metadata = { name: 'coredns', labels };
  const container = {
    ...{ name: 'coredns', image: TOOLS_IMAGE, command: ['/bin/coredns', '-conf', '/config/Corefile'] },
    volumeMounts: [{ name: 'config', mountPath: '/config' }],
    readinessProbe: { httpGet: { port: 8181, path: '/ready' }, timeoutSeconds: 10 },
    resources: { requests: { cpu: '100m' } },
  };
  const spec = {
    securityContext: { runAsUser: 0 },
    containers: [container],
    volumes: [{ name: 'config', configMap: { name: 'coredns' } }],
  };
  const ports = ['UDP', 'TCP'].map((protocol) => ({ name: protocol.toLowerCase(), protocol, port: 53 }));
  const items = [
    { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { Corefile } },
    { apiVersion: 'v1', kind: 'Service', metadata, spec: { clusterIP: DNS, selector: labels, ports } },
    {
      apiVersion: 'apps/v1',
      kind: 'DaemonSet',
      metadata,
      spec: { selector: { matchLabels: labels }, template: { metadata, spec } },
    },
  ];
  kubectl(['create', 'clusterrolebinding', 'coredns', '--clusterrole=view', '--serviceaccount=kube-system:default']);
  kubectl(['apply', '--namespace=kube-system', '-f', '-'], JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
}
