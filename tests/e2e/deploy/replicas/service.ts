import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseEnv } from 'node:util';
import { expect } from '@playwright/test';
import { freePorts } from '../../support/ports.ts';
import { home, root, status } from '../../support/stack.ts';

/** Variables of a service. `undefined` removes one. */
export type Variables = Record<string, string | undefined>;

const SAMPLE = parseEnv(readFileSync(join(root, 'deploy', 'systemd', 'etc', 'services.env'), 'utf8'));
const PATIENT = { timeout: 180_000, intervals: [250] };

function ready(port: number): Promise<boolean> {
  return fetch(`http://127.0.0.1:${String(port)}/q/health/ready`).then(
    (answer) => answer.ok,
    () => false,
  );
}

/** Two processes that replace the local stack's one, with its command and variables and the sample's shutdown delay. */
export class ReplicatedService {
  /** The port of the stack's process, which the balancer takes over. */
  readonly port: number;
  private readonly running = new Map<number, ChildProcess>();

  private constructor(
    readonly name: string,
    readonly replicaPorts: number[],
    private readonly command: string[],
    readonly variables: Variables,
  ) {
    this.port = Number(variables.QUARKUS_HTTP_PORT);
  }

  /** Stops the stack's process. */
  static async replace(name: string): Promise<ReplicatedService> {
    const pid = status().services.find((service) => service.name === name)?.pid;
    if (!pid) throw new Error(`${name} does not run`);
    const read = (file: string) =>
      readFileSync(`/proc/${String(pid)}/${file}`, 'utf8')
        .split('\0')
        .slice(0, -1);
    const variables = Object.fromEntries(read('environ').map((entry) => entry.split(/=(.*)/s, 2))) as Variables;
    const service = new ReplicatedService(name, await freePorts(2), read('cmdline'), variables);
    service.configure({ QUARKUS_SHUTDOWN_DELAY: SAMPLE.QUARKUS_SHUTDOWN_DELAY });
    process.kill(pid, 'SIGTERM');
    await expect.poll(() => status().services.find((one) => one.name === name)?.pid ?? null, PATIENT).toBeNull();
    return service;
  }

  /** Takes effect at each replica's next start. */
  configure(changes: Variables): void {
    Object.assign(this.variables, changes);
  }

  log(port: number): string {
    return join(home(), 'logs', `${this.name}-${String(port)}.log`);
  }

  async start(port: number): Promise<void> {
    const [program = '', ...args] = this.command;
    const log = openSync(this.log(port), 'a');
    const replica = spawn(program, args, {
      cwd: join(home(), 'data', this.name),
      env: { ...this.variables, QUARKUS_HTTP_PORT: String(port) },
      stdio: ['ignore', log, log],
    });
    closeSync(log);
    this.running.set(port, replica);
    await expect.poll(async () => replica.exitCode ?? (await ready(port)), PATIENT).not.toBe(false);
    expect(replica.exitCode, this.log(port)).toBeNull();
  }

  /** Sends TERM, as systemd does. */
  async stop(port: number): Promise<void> {
    const replica = this.running.get(port);
    if (replica?.kill('SIGTERM')) expect(await once(replica, 'exit'), 'a clean exit').toEqual([0, null]);
  }

  kill(): void {
    for (const replica of this.running.values()) replica.kill('SIGKILL');
  }
}
