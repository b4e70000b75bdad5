import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { addresses, root } from './stack.ts';

const goProgram = join(root, 'target', 'go-failover');
const pythonProgram = join(root, 'tests', 'e2e', 'clients', 'failover.py');

export function buildGoApplication(): void {
  execFileSync('go', ['build', '-o', goProgram, './failover'], { cwd: join(root, 'tests', 'e2e', 'clients', 'go') });
}

/** A program that stores messages at an interval and receives them again. It has the addresses of all regions. */
export class Application {
  readonly stored: { id: string; seq: number }[] = [];
  readonly received: string[] = [];
  /** The jobs that came again after their ack was confirmed. */
  readonly repeats: { id: string; at: number; confirmedAt: number }[] = [];
  errors = '';
  private readonly arrivals: number[] = [];
  private readonly confirmed = new Map<string, number>();
  private readonly child: ChildProcess;

  constructor(
    readonly language: 'go' | 'java' | 'python',
    readonly stream: string,
    creds: string,
    private readonly intervalMs = 100,
  ) {
    const urls = addresses()
      .regions.map(({ client }) => client)
      .join(',');
    const role = stream.startsWith('KV_') ? ['watch', stream.slice(3)] : ['jobs', stream];
    const env = { ...process.env, INTERVAL_MS: String(intervalMs) };
    const child = {
      go: () => spawn(goProgram, [urls, creds, ...role], { env }),
      python: () => spawn(process.env.PENSTOCK_PYTHON ?? 'python3', [pythonProgram, urls, creds, ...role], { env }),
      java: () => spawnJava([urls, creds, stream]),
    }[language]();
    child.stderr.on('data', (text: Buffer) => (this.errors = (this.errors + text.toString()).slice(-2000)));
    createInterface(child.stdout).on('line', (line) => {
      const [event, id = '', seq] = line.split(' ');
      if (event === 'stored') this.stored.push({ id, seq: Number(seq) });
      if (event === 'got') this.receive(id);
      if (event === 'done') this.confirmed.set(id, Date.now());
    });
    this.child = child;
  }

  private receive(id: string): void {
    const confirmedAt = this.confirmed.get(id);
    if (confirmedAt) this.repeats.push({ id, at: Date.now(), confirmedAt });
    this.received.push(id);
    this.arrivals.push(Date.now());
  }

  /** The longest time without a message that has ended since then, less the interval. */
  longestPauseMs(since: number): number {
    const gaps = this.arrivals.map((at, n) => (at < since ? 0 : at - (this.arrivals[n - 1] ?? at) - this.intervalMs));
    return Math.max(0, ...gaps);
  }

  get repeated(): number {
    return this.received.length - new Set(this.received).size;
  }

  stop(): void {
    this.child.kill('SIGKILL');
  }
}

function spawnJava(args: string[]) {
  const java = process.env.JAVA_HOME ? join(process.env.JAVA_HOME, 'bin', 'java') : 'java';
  const target = join(root, 'local-stack', 'target');
  const classpath = `${join(target, 'test-classes')}:${readFileSync(join(target, 'test.classpath'), 'utf8').trim()}`;
  return spawn(java, ['-XX:TieredStopAtLevel=1', '-cp', classpath, 'io.penstock.localstack.clients.Failover', ...args]);
}
