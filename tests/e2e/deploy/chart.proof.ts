// The Helm chart against a real API server, controller manager and scheduler, with the profile `restricted` enforced.
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@playwright/test';
import { root } from '../support/stack.ts';
import {
  api,
  apply,
  CHART,
  CORE,
  forget,
  helm,
  kubectl,
  list,
  pods,
  release,
  report,
  startCluster,
  zoneOf,
  ZONES,
} from './kubernetes/cluster.ts';
import { component, isReady, type Labels, type Named, type Pod } from './kubernetes/objects.ts';

const EXAMPLE = join(CHART, '..', 'examples', 'production.yaml');
const NO_WAIT = { balancerDelaySeconds: 0, broker: { minReadySeconds: 0 } };
const ALL_OPTIONS = {
  images: { pullSecrets: ['registry'], broker: { digest: `sha256:${'0'.repeat(64)}` } },
  console: {
    ingress: { enabled: false },
    proxyProtocol: true,
    service: { loadBalancerSourceRanges: ['192.0.2.0/24'] },
  },
  client: { proxyProtocol: true },
  websocket: { ingress: { enabled: true }, proxyProtocol: false },
  leafnodes: { enabled: true, host: 'leaf.example.com', service: { type: 'NodePort', nodePort: 30422 } },
  mqtt: { proxyProtocol: true },
  keys: { wrapping: 'transit', transit: { url: 'https://vault.example.com:8200' } },
  broker: {
    jetstream: { encrypted: true, previousKey: true, maxFile: '70GB' },
    ...{ podLabels: { team: 'messaging' }, podAnnotations: { note: 'a: b' }, nodeSelector: { disk: 'ssd' } },
    ...{ extraEnv: [{ name: 'TZ', value: 'UTC' }], tolerations: [{ key: 'brokers', operator: 'Exists' }] },
    ...{ extraVolumes: [{ name: 'more', emptyDir: {} }], extraVolumeMounts: [{ name: 'more', mountPath: '/more' }] },
  },
  billing: { stripe: true, catalogConfigMap: 'plans' },
  connectors: { enabled: true, allowedNetworks: ['10.8.0.0/24'] },
  backup: { location: '', claim: 'backups', restore: { name: 'latest', mode: 'trial' } },
  networkPolicy: {
    egress: { accountService: [{ ports: [{ port: 5432 }] }] },
    tenantsFrom: [{ ipBlock: { cidr: '192.0.2.0/24' } }],
  },
  monitoring: { labels: { release: 'prometheus' }, traces: { endpoint: 'http://collector:4318' } },
};
const TRIAL = {
  production: false,
  broker: { replicas: 1, zones: { required: false } },
  ...{ accountService: { replicas: 1 }, controlPlane: { replicas: 1 } },
  ...{ billing: { enabled: false }, websocket: { enabled: false } },
};
const NOT_PUBLIC = [
  ...['0.0.0.0/8', '10.0.0.0/8', '100.64.0.0/10', '127.0.0.0/8', '168.63.129.16/32', '169.254.0.0/16'],
  ...['34.118.224.0/20', '172.16.0.0/12', '192.168.0.0/16', '198.18.0.0/15', '224.0.0.0/3'],
];

test.describe.configure({ mode: 'serial' });

function range(network: string): { network: string; first: number; size: number } {
  const [address = '', bits] = network.split('/');
  const first = address.split('.').reduce((sum, part) => sum * 256 + Number(part), 0);
  return { network, first, size: 2 ** (32 - Number(bits)) };
}

function definition(group: string, kind: string): object {
  const plural = `${kind.toLowerCase()}s`;
  const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
  return {
    ...{
      apiVersion: 'apiextensions.k8s.io/v1',
      kind: 'CustomResourceDefinition',
      metadata: { name: `${plural}.${group}` },
    },
    spec: {
      group,
      scope: 'Namespaced',
      names: { kind, plural },
      versions: [{ name: 'v1', served: true, storage: true, schema }],
    },
  };
}

/** Lets the pods of jobs succeed, and leaves the others as they are. */
async function finishJobs(): Promise<void> {
  for (const pod of await pods()) {
    if (pod.spec.nodeName && pod.spec.restartPolicy === 'Never') await report(pod, 'Succeeded', false);
  }
}

/** Calls every bound pod ready, and lets deleted ones go, until the condition holds. */
async function pretendUntil(condition: (all: Pod[]) => boolean): Promise<void> {
  const step = async () => {
    const all = (await pods()).filter((pod) => pod.spec.restartPolicy === 'Always');
    for (const pod of all) {
      if (pod.metadata.deletionTimestamp) await forget(pod);
      else if (pod.spec.nodeName) await report(pod, 'Running', true);
    }
    return condition(all);
  };
  await expect.poll(step, { timeout: 300_000, intervals: [300] }).toBe(true);
}

function upgrade(...values: object[]) {
  return release(finishJobs, EXAMPLE, NO_WAIT, ...values);
}

async function mustUpgrade(...values: object[]): Promise<string> {
  const { ok, output } = await upgrade(...values);
  expect(ok, output).toBe(true);
  expect(output).not.toMatch(/PodSecurity|unknown field/);
  return output;
}

async function zonesOf(name: string): Promise<string[]> {
  return (await pods(name)).map(zoneOf).sort();
}

test.beforeAll(async () => {
  await startCluster();
  // These accept any content: the operators' own definitions are not at hand.
  const monitoring = ['PodMonitor', 'PrometheusRule'].map((kind) => definition('monitoring.coreos.com', kind));
  apply(definition('cert-manager.io', 'Certificate'), ...monitoring);
  kubectl(['wait', '--for=condition=Established', 'crd', '--all']);
  await expect(() => kubectl(['get', 'serviceaccount', 'default'])).toPass({ timeout: 120_000 });
});

test('the chart passes lint, and the API server accepts each set of options', async () => {
  for (const values of [{}, ALL_OPTIONS, TRIAL]) {
    const lint = await helm(['lint', '--strict', CHART, '--kube-version=1.34.0'], EXAMPLE, values);
    expect(lint.ok, lint.output).toBe(true);
    const { ok, output } = await helm(['template', 'other', CHART, '--kube-version=1.34.0'], EXAMPLE, values);
    expect(ok, output).toBe(true);
    // Pod Security only warns of a workload's template.
    kubectl(['apply', '--dry-run=server', '--validate=strict', '--warnings-as-errors', '-f', '-'], output);
  }
});

test("an entry of extraEnv replaces the chart's variable", async () => {
  const replaced = {
    broker: 'PENSTOCK_JAVA_OPTS',
    accountService: 'QUARKUS_DATASOURCE_PASSWORD',
    controlPlane: 'PENSTOCK_WEBSOCKET_URLS',
    billing: 'QUARKUS_DATASOURCE_JDBC_URL',
    realm: 'PENSTOCK_KEYCLOAK_ADMIN_USER',
    backup: 'PENSTOCK_ADMIN_BACKUP_KEY',
  };
  const render = (values: object) =>
    helm(['template', 'other', CHART, '--kube-version=1.34.0'], EXAMPLE, { websocket: { enabled: false } }, values);
  const plain = await render({});
  for (const [workload, name] of Object.entries(replaced)) {
    const { output } = await render({ [workload]: { extraEnv: [{ name, value: 'replaced' }] } });
    expect(output).toMatch(new RegExp(`name: ${name}\\s+value: replaced`));
    expect(output.split(name).length, name).toBe(plain.output.split(name).length);
  }
});

test('adopting a store changes no pod, so the nodes that still run keep their quorum', async () => {
  const render = async (file: string, adoptStore: string) => {
    const args = ['template', 'other', CHART, '--kube-version=1.34.0', `--show-only=templates/broker/${file}`];
    return (await helm(args, EXAMPLE, { broker: { jetstream: { adoptStore } } })).output;
  };
  expect(await render('configmap.yaml', '0123')).toContain('adopt_store: "0123"');
  expect(await render('statefulset.yaml', '0123')).toBe(await render('statefulset.yaml', ''));
});

test('connector workers are off by default, and reach only what they need once they are on', async () => {
  const render = async (values: object) =>
    (await helm(['template', 'penstock', CHART, '--kube-version=1.34.0'], EXAMPLE, values)).output;
  expect(await render({})).not.toContain('connectors-to-');

  interface Peer {
    podSelector?: { matchLabels: Labels };
    ipBlock?: { cidr: string; except?: string[] };
  }
  const { items } = JSON.parse(
    kubectl(
      ['apply', '--dry-run=server', '-o', 'json', '-f', '-'],
      await render({ connectors: ALL_OPTIONS.connectors }),
    ),
  ) as {
    items: (Named & { kind: string; spec: { egress?: { to?: Peer[] }[] } })[];
  };
  const holders = (key: string) =>
    items
      .filter((item) => JSON.stringify(item).includes(key))
      .map(component)
      .sort();
  expect(holders('connectors-to-account-service')).toEqual(['account-service', 'connectors']);
  expect(holders('connectors-to-control-plane')).toEqual(['connectors', 'control-plane']);

  const policy = items.find((item) => item.kind === 'NetworkPolicy' && component(item) === 'connectors');
  const peers = policy?.spec.egress?.flatMap((rule) => rule.to ?? []) ?? [];
  expect(peers.flatMap((peer) => peer.podSelector?.matchLabels['app.kubernetes.io/component'] ?? [])).toEqual([
    'account-service',
    'broker',
    'control-plane',
  ]);
  // AWS's agent would turn an exception into a denial of the cluster's DNS address.
  expect(peers.flatMap((peer) => peer.ipBlock?.except ?? [])).toEqual([]);
  const networks = peers.flatMap((peer) => peer.ipBlock?.cidr ?? []);
  expect(networks.splice(-2)).toEqual(['2000::/3', '10.8.0.0/24']);
  let next = 0;
  for (const { first, size, network } of [...networks, ...NOT_PUBLIC].map(range).sort((a, b) => a.first - b.first)) {
    expect(first, `a gap or an overlap before ${network}`).toBe(next);
    next += size;
  }
  expect(next).toBe(2 ** 32);
});

test('a trial and a waiver install without backups', async () => {
  for (const values of [TRIAL, { backup: { waived: true } }]) {
    const args = ['template', 'penstock', CHART, '--kube-version=1.34.0'];
    const { ok, output } = await helm(args, EXAMPLE, { backup: { location: '' } }, values);
    expect(ok, output).toBe(true);
    expect(output).not.toContain('CronJob');
  }
});

test('a role replaces the keys of the archive and of the backup', async () => {
  const render = async (file: string, values: object) => {
    const args = ['template', 'other', CHART, '--kube-version=1.34.0', `--show-only=templates/${file}.yaml`];
    const { ok, output } = await helm(args, EXAMPLE, values);
    expect(ok, output).toBe(true);
    return output;
  };
  const archive = { endpoint: 'https://s3.example.com', bucket: 'archive' };
  const keys = { broker: { jetstream: { archive } } };
  const role = {
    broker: {
      serviceAccountAnnotations: { 'eks.amazonaws.com/role-arn': 'archiver' },
      jetstream: { archive: { ...archive, role: 'environment' } },
    },
  };
  // A node of the previous release would refuse the setting.
  expect(await render('broker/configmap', keys)).not.toContain('role:');
  expect(await render('broker/statefulset', keys)).toContain('archive-access-key');
  expect(await render('broker/configmap', role)).toMatch(/role: "environment"\s+}/);
  expect(await render('broker/statefulset', role)).not.toContain('archive-access-key');
  expect(await render('broker/rbac', role)).toContain('eks.amazonaws.com/role-arn: archiver');

  expect(await render('jobs/backup', {})).not.toContain('S3_ROLE');
  expect(await render('jobs/backup', { backup: { serviceAccountName: 'backups' } })).toMatch(
    /S3_ROLE\s+value: environment.*s3-access-key/s,
  );
  const instance = await render('jobs/backup', { backup: { s3: { role: 'instance' } } });
  expect(instance).toMatch(/S3_ROLE\s+value: instance/);
  expect(instance).not.toContain('s3-access-key');
});

test('wrong values are refused by name', async () => {
  const refusals: [object, RegExp][] = [
    [{ broker: { replica: 5 } }, /additional properties 'replica' not allowed/],
    [{ console: { host: 'https://console.example.com' } }, /\/console\/host/],
    [{ trustedProxies: ['0.0.0.0/0'] }, /\/trustedProxies\/0/],
    [{ broker: { storage: { size: '100 GB' } } }, /\/broker\/storage\/size/],
    [{ broker: { lameDuck: { durationSeconds: 10 } } }, /\/broker\/lameDuck\/durationSeconds/],
    [{ billing: { resources: { limits: { memory: '512m' } } } }, /\/billing\/resources\/limits\/memory/],
    [
      { controlPlane: { replicas: 1 }, billing: { replicas: 1 } },
      /controlPlane.replicas must be 2 or more.*billing.replicas/s,
    ],
    [{ broker: { replicas: 2 } }, /broker.replicas must be 3 or more/],
    [{ database: { sslMode: 'require' } }, /database.sslMode must be verify-full/],
    [{ keycloak: { url: 'http://login.example.com' } }, /keycloak.url must begin with https/],
    [{ trustedProxies: [], client: { proxyProtocol: true } }, /client.proxyProtocol needs/],
    [{ broker: { extraEnv: [{ name: 'POD_NAME', value: 'a' }] } }, /broker.extraEnv cannot replace POD_NAME/],
    [{ console: { proxyProtocol: true } }, /console.proxyProtocol needs console.ingress.enabled=false/],
    [{ leafnodes: { enabled: true } }, /leafnodes.host is required/],
    [{ mqtt: { host: '' } }, /mqtt.host is required/],
    [{ keys: { wrapping: 'transit' } }, /needs keys.transit.url/],
    [{ backup: { s3: { role: 'arn:aws:iam::1:role/backups' } } }, /\/backup\/s3\/role/],
    [{ backup: { location: '' } }, /production needs backups/],
    [{ backup: { enabled: false } }, /production needs backups/],
    [{ backup: { claim: 'backups' } }, /exactly one of backup.location and backup.claim/],
    [{ networkPolicy: { metricsFrom: [] } }, /needs Prometheus in networkPolicy.metricsFrom/],
  ];
  for (const [values, reason] of refusals) {
    const { ok, output } = await helm(['template', 'penstock', CHART, '--kube-version=1.34.0'], EXAMPLE, values);
    expect(ok, JSON.stringify(values)).toBe(false);
    expect(output).toMatch(reason);
  }
});

test('it installs, and its pods are admitted and spread over the zones', async () => {
  expect(() => kubectl(['run', 'unrestricted', '--image=none'])).toThrow(/violates PodSecurity "restricted/);

  expect(await mustUpgrade()).toContain('Then sign up at https://console.example.com/signup');
  await pretendUntil((all) => all.filter(isReady).length === 12);
  for (const name of ['broker', 'account-service', 'control-plane', 'billing'])
    expect(await zonesOf(name), name).toEqual(ZONES);
  kubectl(['create', 'job', 'first-backup', '--from=cronjob/penstock-backup']);
  await expect.poll(async () => (await pods('backup')).length).toBe(1);

  const dashboards = await list<Named>(`${CORE}/configmaps?labelSelector=grafana_dashboard`);
  expect(dashboards).toHaveLength(readdirSync(join(root, 'deploy', 'monitoring', 'dashboards')).length);
  expect(kubectl(['get', 'prometheusrule', 'penstock-alerts', '-o', 'jsonpath={..alert}'])).toContain('Penstock');
});

test('an upgrade takes one node at a time, and no other can be evicted meanwhile', async () => {
  await mustUpgrade({ images: { tag: 'next' } });
  await expect.poll(async () => (await pods('broker')).filter(isReady).length).toBe(2);
  const budget = ['get', 'pdb', 'penstock-broker', '-o', 'jsonpath={.status.disruptionsAllowed}'];
  await expect.poll(() => kubectl(budget)).toBe('0');
  const eviction = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name: 'penstock-broker-0' } };
  await expect(api('POST', `${CORE}/pods/penstock-broker-0/eviction`, eviction)).rejects.toThrow(/disruption budget/);

  await pretendUntil((all) => {
    expect(all.filter((pod) => component(pod) === 'broker' && isReady(pod)).length).toBeGreaterThanOrEqual(2);
    return all.length === 12 && all.every((pod) => isReady(pod) && pod.spec.containers[0].image.endsWith(':next'));
  });
  for (const name of ['broker', 'account-service', 'control-plane', 'billing'])
    expect(await zonesOf(name), name).toEqual(ZONES);
});

test('a larger volume is refused before anything changes, and taken after the documented steps', async () => {
  const larger = { images: { tag: 'next' }, broker: { storage: { size: '300Gi' } } };
  const uids = async () => (await pods('broker')).map((pod) => pod.metadata.uid);
  const before = await uids();
  const refused = await upgrade(larger, { broker: { jetstream: { maxFile: '250GB' } } });
  expect(refused.output).toContain('broker.storage cannot change from 200Gi');
  expect(kubectl(['get', 'configmap', 'penstock-broker', '-o', 'yaml'])).not.toContain('250GB');

  for (const node of [0, 1, 2]) {
    kubectl([
      'patch',
      'pvc',
      `data-penstock-broker-${node}`,
      '-p',
      '{"spec":{"resources":{"requests":{"storage":"300Gi"}}}}',
    ]);
  }
  kubectl(['delete', 'statefulset', 'penstock-broker', '--cascade=orphan']);
  await mustUpgrade(larger);
  kubectl(['rollout', 'status', 'statefulset/penstock-broker', '--timeout=2m']);
  expect(await uids()).toEqual(before);
});

const GROWN = { images: { tag: 'next' }, broker: { storage: { size: '300Gi' } } };

/** Waits until the StatefulSet has this many ready pods, all of its newest revision. */
async function rollOut(replicas: number): Promise<void> {
  const query = 'jsonpath={.status.readyReplicas} {.status.updatedReplicas} {.status.currentReplicas}';
  const done = `${replicas} ${replicas} ${replicas}`;
  await pretendUntil(() => kubectl(['get', 'statefulset', 'penstock-broker', '-o', query]) === done);
}

test('added nodes are spread evenly, and restart the others only when the share of a zone grows', async () => {
  await mustUpgrade(GROWN, { broker: { replicas: 4 } });
  await rollOut(4);
  const before = (await pods('broker')).map((pod) => pod.metadata.uid);
  await mustUpgrade(GROWN, { broker: { replicas: 6 } });
  await rollOut(6);
  expect(await zonesOf('broker')).toEqual([...ZONES, ...ZONES].sort());
  expect((await pods('broker')).map((pod) => pod.metadata.uid).slice(0, 4)).toEqual(before);
});

test('with six nodes, a pod is replaced while another zone is down', async () => {
  const [, healthy, lost] = ZONES;
  const taint = 'example.com/lost:NoSchedule';
  const brokersIn = async (zone?: string) => (await pods('broker')).filter((pod) => zoneOf(pod) === zone);
  kubectl(['taint', 'node', `node-${lost}`, taint]);
  for (const pod of await brokersIn(lost)) await forget(pod);
  for (const pod of (await brokersIn(healthy)).slice(1)) await forget(pod);

  await expect.poll(async () => (await brokersIn(healthy)).length).toBe(2);
  expect(await brokersIn(lost)).toEqual([]);
  kubectl(['taint', 'node', `node-${lost}`, `${taint}-`]);
  await rollOut(6);
});

test('nodes are not taken away by accident', async () => {
  expect((await upgrade(GROWN)).output).toContain('broker.replicas would fall from 6');
  await mustUpgrade(GROWN, { broker: { allowFewerReplicas: true } });
});

test('uninstalling keeps the volumes', async () => {
  const { ok, output } = await helm(['uninstall', 'penstock']);
  expect(ok, output).toBe(true);
  await pretendUntil((all) => all.length === 0);
  const claims = await list<Named>(`${CORE}/persistentvolumeclaims`);
  expect(claims.filter((claim) => !claim.metadata.deletionTimestamp)).toHaveLength(6);
});
