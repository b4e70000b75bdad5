// Looks at the pods' ports from inside the cluster.
import { spawnSync } from 'node:child_process';
import { expect } from '@playwright/test';
import { apply, kubectl, OUTSIDE, pods, zoneOf, ZONES } from './cluster.ts';
import { shell } from './manual.ts';
import { TOOLS_IMAGE } from './nodes.ts';
import { component, isReady, type Pod, portOf, type Probe } from './objects.ts';

/** Asks from the pod's own Node, which network policies always admit. */
export function ask(pod: Pod, port: string | number, path: string): { ok: boolean; body: string } {
  const curl = [
    'curl',
    '-sk',
    '-m',
    '20',
    '--fail-with-body',
    `https://${pod.status.podIP}:${portOf(pod, port)}${path}`,
  ];
  const { status, stdout } = spawnSync('nsenter', [`--net=/run/netns/${zoneOf(pod)}`, ...curl], { encoding: 'utf8' });
  return { ok: status === 0, body: stdout };
}

export function passes(pod: Pod, probe: Probe | undefined): boolean {
  return probe?.httpGet.scheme === 'HTTPS' && ask(pod, probe.httpGet.port, probe.httpGet.path).ok;
}

/** Of the pods' ports and the database, a pod with this component's labels must reach exactly the expected ones. */
export async function expectReachable(kind: string, expected: string[]): Promise<void> {
  const onePerKind = new Map((await pods()).filter(isReady).map((pod) => [component(pod), pod]));
  const targets = [...onePerKind].flatMap(([name, { spec, status }]) =>
    (spec.containers[0].ports ?? []).map(({ containerPort: port }) => [`${name}:${port}`, `${status.podIP} ${port}`]),
  );
  const script = [...targets, ['database', `${OUTSIDE} 5432`]]
    .map(([name, address]) => `(busybox nc -w 3 ${address} -e /bin/busybox true 2>/dev/null && echo ${name}) &`)
    .join(' ');
  const name = `probe-${kind}`;
  apply(probePod(name, kind));
  try {
    await shell(`kubectl -n penstock wait --for=condition=ContainersReady pod/${name} --timeout=2m`);
    const probe = ['exec', name, '--', '/bin/busybox', 'sh', '-c', `${script} wait`];
    // The Nodes apply policies to a new pod some seconds after its start, and do not tell when.
    await expect.poll(() => kubectl(probe).trim().split('\n').sort(), { message: kind }).toEqual([...expected].sort());
  } finally {
    kubectl(['delete', 'pod', name, '--now']);
  }
}

function probePod(name: string, kind: string): object {
  const labels = {
    'app.kubernetes.io/name': 'penstock',
    'app.kubernetes.io/instance': 'penstock',
    'app.kubernetes.io/component': kind,
  };
  const securityContext = {
    ...{ runAsNonRoot: true, allowPrivilegeEscalation: false },
    ...{ capabilities: { drop: ['ALL'] }, seccompProfile: { type: 'RuntimeDefault' } },
  };
  // Without the delay, a port could look closed only because the rule that opens it is not there yet.
  const readinessProbe = { exec: { command: ['/bin/busybox', 'true'] }, initialDelaySeconds: 5, timeoutSeconds: 10 };
  const containers = [{ name: 'probe', image: TOOLS_IMAGE, securityContext, readinessProbe }];
  // The gate never opens, so no tenant's connection is sent here.
  const readinessGates = [{ conditionType: 'penstock.test/never' }];
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, labels },
    spec: { nodeName: `node-${ZONES[0]}`, readinessGates, containers },
  };
}
