import { execFile, execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

const here = dirname(fileURLToPath(import.meta.url));
export const root = join(here, '..', '..', '..');
export const penstock = join(root, 'penstock');

/** Playwright passes the setup's environment to the tests and the teardown, so each run knows only its own stack. */
export function rememberHome(path: string): void {
  process.env.PENSTOCK_E2E_OWN_HOME = path;
}

export function home(): string {
  const path = process.env.PENSTOCK_E2E_HOME ?? process.env.PENSTOCK_E2E_OWN_HOME;
  if (!path) throw new Error('this run has started no stack, and PENSTOCK_E2E_HOME names none');
  return path;
}

export interface Addresses {
  console: string;
  api: string;
  client: string;
  websocket: string;
  monitor: string;
  mail: string;
  leaf: string;
  mqtt: string;
  regions: { name: string; client: string; monitor: string }[];
}

interface Status extends Addresses {
  services: { name: string; pid: number | null; state: string; log: string }[];
}

/** What `status --json` says; it exits with 3 while something does not run. */
export function status(): Status {
  try {
    return JSON.parse(execFileSync(penstock, ['status', '--json', '--home', home()], { encoding: 'utf8' })) as Status;
  } catch (failure) {
    const { status: code, stdout } = failure as { status: number; stdout: string };
    if (code !== 3) throw failure;
    return JSON.parse(stdout) as Status;
  }
}

let known: Addresses | undefined;

/** Where the stack listens. Asked for once: it does not change, and each asking starts a JVM. */
export function addresses(): Addresses {
  known ??= status();
  return known;
}

/** The client address of each node, in the order of their names. */
export function nodeUrls(): string[] {
  const { ports } = JSON.parse(readFileSync(join(home(), 'state.json'), 'utf8')) as {
    ports: { nodes: { client: number }[] };
  };
  return ports.nodes.map(({ client }) => `nats://localhost:${client}`);
}

/** Points the helpers at an installation that is not a local stack. */
export function useAddresses(given: Addresses): void {
  known = given;
}

/** The nodes and regions that the tests have killed or isolated, and not yet started again. */
export const lost = new Set<string>();

/** Starts what does not run. */
export function up(): void {
  execFileSync(penstock, ['up', '--home', home()], { stdio: 'inherit' });
  lost.clear();
}

/** Loses a broker node, or brings it back. */
export function node(act: 'kill' | 'isolate' | 'start', name: string): void {
  execFileSync(penstock, ['node', act, name, '--home', home()], { stdio: 'inherit' });
  lost[act === 'start' ? 'delete' : 'add'](name);
}

/** Kills a node without blocking this process, so that its clients go on publishing. */
export async function killUnderLoad(name: string): Promise<void> {
  lost.add(name);
  await promisify(execFile)(penstock, ['node', 'kill', name, '--home', home()]);
}

/** Loses all nodes of a region, or brings them back. */
export function region(act: 'kill' | 'isolate' | 'start', name: string): void {
  execFileSync(penstock, ['region', act, name, '--home', home()], { stdio: 'inherit' });
  lost[act === 'start' ? 'delete' : 'add'](name);
}

/** Runs `work` while the control plane, account-service and billing are stopped by SIGSTOP, which saves their restart. */
export async function withoutServices<T>(work: () => Promise<T>): Promise<T> {
  const { services } = status();
  const pids = ['control-plane', 'account-service', 'billing'].map((name) => {
    const pid = services.find((service) => service.name === name)?.pid;
    if (!pid) throw new Error(`${name} does not run`);
    return pid;
  });
  try {
    for (const pid of pids) process.kill(pid, 'SIGSTOP');
    return await work();
  } finally {
    for (const pid of pids) process.kill(pid, 'SIGCONT');
  }
}
