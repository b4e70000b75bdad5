// The fields of Kubernetes objects that the proofs read.
export type Labels = Record<string, string>;

export interface Named {
  metadata: { name: string; uid: string; labels: Labels; annotations?: Labels; deletionTimestamp?: string };
}

export interface Probe {
  httpGet: { path: string; port: string | number; scheme: string };
}

export interface Container {
  image: string;
  ports?: { name: string; containerPort: number }[];
  startupProbe?: Probe;
  livenessProbe?: Probe;
  readinessProbe?: Probe;
}

export interface Pod extends Named {
  spec: { nodeName?: string; restartPolicy: string; containers: [Container] };
  status: {
    phase: string;
    podIP?: string;
    conditions?: { type: string; status: string }[];
    containerStatuses?: [{ restartCount: number }];
  };
}

export interface Service extends Named {
  spec: { type: string; healthCheckNodePort?: number; ports: { port: number; nodePort?: number }[] };
  status: { loadBalancer: { ingress?: object[] } };
}

export function component(pod: Named): string {
  return pod.metadata.labels['app.kubernetes.io/component'] ?? '';
}

export function isReady(pod: Pod): boolean {
  const ready = pod.status.conditions?.find((condition) => condition.type === 'Ready');
  return ready?.status === 'True' && !pod.metadata.deletionTimestamp;
}

/** The number of a port that is given by number or by its name in the pod. */
export function portOf(pod: Pod, port: string | number): number | undefined {
  if (typeof port === 'number') return port;
  return pod.spec.containers[0].ports?.find((candidate) => candidate.name === port)?.containerPort;
}
