// Commands, daemons and certificates in the namespaces that tests/deploy/cluster/namespaces.sh makes.
import { execFileSync, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { closeSync, existsSync, mkdirSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect } from '@playwright/test';

/** A path in the proof's folder, whose parent exists. */
export function inHome(...parts: string[]): string {
  const home = process.env.PENSTOCK_KUBERNETES_HOME;
  if (!home) throw new Error('run this proof by ./penstock test deploy:chart, deploy:zones or deploy:kubernetes');
  const path = join(home, ...parts);
  mkdirSync(dirname(path), { recursive: true });
  return path;
}

export function run(program: string, args: string[], input = ''): string {
  return execFileSync(program, args, { encoding: 'utf8', input, stdio: 'pipe', maxBuffer: 64 << 20 });
}

/** Runs a command whose arguments contain no spaces. */
export function sh(command: string): string {
  const [program = '', ...args] = command.split(' ');
  return run(program, args);
}

/** Starts a process that outlives the test, with its output in logs/NAME.log. Returns its id. */
function detach(name: string, [program = '', ...args]: string[], env: object = {}): number {
  const log = openSync(inHome('logs', `${name}.log`), 'a');
  const child = spawn(program, args, { detached: true, stdio: ['ignore', log, log], env: { ...process.env, ...env } });
  closeSync(log);
  child.unref();
  if (child.pid === undefined) throw new Error(`${program} could not be started`);
  return child.pid;
}

/** Starts a process unless an earlier run has left it running. */
export function daemon(name: string, command: string[], env: object = {}): void {
  if (!pidOf(name)) writeFileSync(inHome('pids', name), String(detach(name, command, env)));
}

/** The id of a daemon, if it runs. */
export function pidOf(name: string): number | undefined {
  const pid = recall('pids', name);
  return pid && existsSync(`/proc/${pid}`) ? Number(pid) : undefined;
}

export async function killDaemon(name: string): Promise<void> {
  const pid = pidOf(name);
  if (pid) process.kill(-pid, 'SIGKILL');
  await expect.poll(() => pidOf(name)).toBeUndefined();
  writeFileSync(inHome('pids', name), '');
}

/** The text of a file in the proof's folder, which is empty if there is none. */
export function recall(...parts: string[]): string {
  return existsSync(inHome(...parts)) ? readFileSync(inHome(...parts), 'utf8') : '';
}

export function note(text: string): void {
  process.stdout.write(`    ${new Date().toISOString().slice(11, 19)} ${text}\n`);
}

/** Does a step unless an earlier run in this folder has finished it. */
export async function once(step: string, work: () => unknown): Promise<void> {
  if (existsSync(inHome('done', step))) return;
  await work();
  writeFileSync(inHome('done', step), '');
}

/** A random secret that stays the same for this folder. */
export function secret(name: string, encoding: BufferEncoding = 'base64'): string {
  const file = inHome('secrets', name);
  if (!existsSync(file)) writeFileSync(file, randomBytes(32).toString(encoding));
  return readFileSync(file, 'utf8');
}

export interface Certificate {
  cert: string;
  key: string;
}

/** The files of a certificate of the proof's authority for host names or IPv4 addresses. */
export function certificate(name: string, hosts: string[]): Certificate {
  const cert = inHome('certificates', `${name}.crt`);
  const key = inHome('certificates', `${name}.key`);
  if (!existsSync(cert)) {
    const names = hosts.map((host) => (/^[\d.]+$/.test(host) ? `IP:${host}` : `DNS:${host}`));
    run('openssl', [
      ...'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 7'.split(' '),
      ...['-subj', `/CN=${name}`, '-CA', inHome('ca.crt'), '-CAkey', inHome('ca.key'), '-keyout', key, '-out', cert],
      ...['-addext', `subjectAltName=${names.join(',')}`, '-addext', 'basicConstraints=critical,CA:FALSE'],
      ...['-addext', 'extendedKeyUsage=serverAuth,clientAuth'],
    ]);
  }
  return { cert, key };
}

export async function answers(url: string): Promise<boolean> {
  try {
    const response = await fetch(url, { signal: AbortSignal.timeout(10_000) });
    await response.arrayBuffer();
    return response.ok;
  } catch {
    return false;
  }
}
