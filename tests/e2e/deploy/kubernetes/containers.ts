// Runs a container of a pod under runc, from the pod's spec and the packaged image alone.
import { existsSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { API_PORT, OUTSIDE, zoneOf } from './cluster.ts';
import { detach, inHome, run } from './machine.ts';
import type { Container, Pod, Variable } from './objects.ts';
import { secretData, volumeFolder } from './volumes.ts';

/** The parts of an OCI runtime configuration that come from the pod. */
interface Runtime {
  hostname: string;
  root: { path: string; readonly: boolean };
  process: { args: string[]; env: string[] };
  mounts: object[];
  linux: { namespaces: { type: string; path?: string }[]; resources: object };
}

/** Not started, running, or the exit code. */
export type State = 'waiting' | 'running' | number;

export class RuncContainer {
  private readonly id: string;
  private readonly logName: string;

  constructor(
    private readonly pod: Pod,
    readonly spec: Container,
  ) {
    this.id = `${pod.metadata.uid}-${spec.name}`;
    this.logName = `${pod.metadata.name}.${spec.name}`;
  }

  state(): State {
    const code = existsSync(this.file('exit')) ? readFileSync(this.file('exit'), 'utf8') : '';
    if (code !== '') return Number(code);
    return existsSync(this.file('config.json')) ? 'running' : 'waiting';
  }

  /** The output of all its starts, and of earlier pods of this name. */
  log(): string {
    return readFileSync(inHome('logs', `${this.logName}.log`), 'utf8');
  }

  async start(): Promise<void> {
    const config = this.file('config.json');
    writeFileSync(config, JSON.stringify(await this.runtime()));
    const script = 'runc --root "$1" run --bundle "$2" "$3"; echo $? >"$2/exit"';
    detach(this.logName, ['sh', '-c', script, '-', inHome('runc'), dirname(config), this.id]);
  }

  /** Makes a container that has ended wait for its next start. */
  reset(): void {
    for (const name of ['config.json', 'exit', 'stopping']) rmSync(this.file(name), { force: true });
  }

  /** Runs the preStop hook and sends TERM, once. */
  stop(): void {
    if (this.state() !== 'running' || existsSync(this.file('stopping'))) return;
    writeFileSync(this.file('stopping'), '');
    const hook = this.spec.lifecycle?.preStop.exec;
    if (hook) this.runc('exec', this.id, ...hook.command);
    this.runc('kill', this.id, 'TERM');
  }

  kill(): void {
    if (this.state() === 'running') this.runc('kill', this.id, 'KILL');
  }

  private runc(...args: string[]): string {
    return run('runc', ['--root', inHome('runc'), ...args]);
  }

  private file(name: string): string {
    return inHome('pods', this.pod.metadata.uid, this.spec.name, name);
  }

  private async runtime(): Promise<Runtime> {
    const { pod, spec } = this;
    const bundle = unpack(spec.image);
    const runtime = JSON.parse(readFileSync(join(bundle, 'config.json'), 'utf8')) as Runtime;
    const env = await environment(pod, spec.env ?? []);
    const { runAsUser, runAsGroup, fsGroup } = pod.spec.securityContext;
    runtime.hostname = pod.spec.hostname ?? pod.metadata.name;
    runtime.root = { path: join(bundle, 'rootfs'), readonly: spec.securityContext.readOnlyRootFilesystem };
    Object.assign(runtime.process, {
      terminal: false,
      user: { uid: runAsUser, gid: runAsGroup, additionalGids: [fsGroup] },
      capabilities: {},
      noNewPrivileges: !spec.securityContext.allowPrivilegeEscalation,
      rlimits: [],
      args: [...(spec.command ?? runtime.process.args), ...(spec.args ?? [])].map((word) => expand(word, env)),
      env: [
        ...runtime.process.env.filter((entry) => !env.has(entry.split('=')[0] ?? '')),
        ...[...env].map(([name, value]) => `${name}=${value}`),
      ],
    });
    runtime.mounts.push(
      bind(inHome('hosts'), '/etc/hosts', true),
      ...spec.volumeMounts.map((mount) => bind(volumeFolder(pod, mount.name), mount.mountPath, mount.readOnly)),
    );
    runtime.linux.namespaces = [
      ...runtime.linux.namespaces.filter(({ type }) => type !== 'network'),
      { type: 'network', path: `/run/netns/${zoneOf(pod)}` },
    ];
    Object.assign(runtime.linux.resources, { memory: { limit: bytes(spec.resources.limits.memory) } });
    return runtime;
  }
}

function bind(source: string, destination: string, readOnly = false): object {
  return { type: 'bind', source, destination, options: ['rbind', readOnly ? 'ro' : 'rw'] };
}

function bytes(quantity: string): number {
  const match = /^(\d+)([MG])i$/.exec(quantity);
  if (!match) throw new Error(`not a size in Mi or Gi: ${quantity}`);
  return Number(match[1]) * 2 ** (match[2] === 'M' ? 20 : 30);
}

/** The bundle of an image such as penstock/broker:1.0.0. A rebuilt archive is unpacked again. */
function unpack(image: string): string {
  const folder = process.env.PENSTOCK_IMAGES ?? '';
  const file = `${basename(image).replace(':', '-')}.tar`;
  if (!readdirSync(folder).includes(file)) throw new Error(`${folder} has no ${file} for the image ${image}`);
  const bundle = inHome('images', `${file}-${statSync(join(folder, file)).mtimeMs}`);
  if (!existsSync(join(bundle, 'config.json'))) {
    const layout = `${bundle}.oci`;
    run('skopeo', ['--insecure-policy', 'copy', `oci-archive:${join(folder, file)}`, `oci:${layout}:image`]);
    run('umoci', ['unpack', '--image', `${layout}:image`, bundle]);
    rmSync(layout, { recursive: true });
  }
  return bundle;
}

async function environment(pod: Pod, variables: Variable[]): Promise<Map<string, string>> {
  const env = new Map([
    ['HOSTNAME', pod.metadata.name],
    ['KUBERNETES_SERVICE_HOST', OUTSIDE],
    ['KUBERNETES_SERVICE_PORT', String(API_PORT)],
  ]);
  for (const { name, value = '', valueFrom } of variables) {
    if (valueFrom?.secretKeyRef) {
      const { key, optional, name: secret } = valueFrom.secretKeyRef;
      const found = (await secretData(secret))[key];
      if (found !== undefined) env.set(name, found);
      else if (!optional) throw new Error(`the Secret ${secret} has no key ${key}`);
    } else {
      env.set(name, valueFrom?.fieldRef ? field(pod, valueFrom.fieldRef.fieldPath) : expand(value, env));
    }
  }
  return env;
}

function field(pod: Pod, path: string): string {
  const label = /^metadata\.labels\['(.+)'\]$/.exec(path)?.[1];
  if (label) return pod.metadata.labels[label] ?? '';
  if (path === 'metadata.name') return pod.metadata.name;
  if (path === 'spec.nodeName') return pod.spec.nodeName ?? '';
  throw new Error(`unknown field of a pod: ${path}`);
}

/** Replaces $(NAME) by an earlier variable, and $$ by $. */
function expand(text: string, env: Map<string, string>): string {
  return text.replace(/\$\$|\$\((\w+)\)/g, (whole, name?: string) => (name ? (env.get(name) ?? whole) : '$'));
}
