// The fields of Kubernetes objects that the proofs read.
export type Labels = Record<string, string>;

export interface Named {
  metadata: { name: string; uid: string; labels: Labels; annotations?: Labels; deletionTimestamp?: string };
}

export interface Probe {
  httpGet: { path: string; port: string | number; scheme: string };
}

export interface FieldRef {
  fieldPath: string;
}

export interface Variable {
  name: string;
  value?: string;
  valueFrom?: { secretKeyRef?: { name: string; key: string; optional?: boolean }; fieldRef?: FieldRef };
}

export interface Container {
  name: string;
  image: string;
  command?: string[];
  args?: string[];
  env?: Variable[];
  ports?: { name: string; containerPort: number }[];
  volumeMounts: { name: string; mountPath: string; readOnly?: boolean }[];
  resources: { limits: { memory: string } };
  securityContext: { readOnlyRootFilesystem: boolean; allowPrivilegeEscalation: boolean };
  /** `Always` makes an init container a sidecar. */
  restartPolicy?: string;
  startupProbe?: Probe;
  livenessProbe?: Probe;
  readinessProbe?: Probe;
  lifecycle?: { preStop: { exec: { command: string[] } } };
}

export interface Projection {
  items?: { key: string; path: string }[];
}

export interface Volume {
  name: string;
  emptyDir?: object;
  persistentVolumeClaim?: { claimName: string };
  secret?: Projection & { secretName: string; defaultMode: number };
  configMap?: Projection & { name: string; defaultMode: number };
  projected?: {
    defaultMode: number;
    sources: { serviceAccountToken?: { path: string }; configMap?: Projection & { name: string } }[];
  };
}

export interface Pod extends Named {
  spec: {
    nodeName?: string;
    hostname?: string;
    subdomain?: string;
    serviceAccountName: string;
    restartPolicy: string;
    securityContext: { runAsUser: number; runAsGroup: number; fsGroup: number };
    initContainers?: Container[];
    containers: [Container];
    volumes: Volume[];
  };
  status: { phase: string; conditions?: { type: string; status: string }[] };
}

export interface Service extends Named {
  spec: { type: string; clusterIP: string; selector: Labels; ports: { port: number; targetPort: string | number }[] };
}

export interface Data extends Named {
  data: Record<string, string>;
}

export function component(pod: Named): string {
  return pod.metadata.labels['app.kubernetes.io/component'] ?? '';
}

export function selects(selector: Labels, pod: Named): boolean {
  return Object.entries(selector).every(([name, value]) => pod.metadata.labels[name] === value);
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
