import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { addresses, root } from './stack.ts';

const goProgram = join(root, 'target', 'go-failover');

export function buildGoApplication(): void {
  execFileSync('go', ['build', '-o', goProgram, './failover'], { cwd: join(root, 'tests', 'e2e', 'clients', 'go') });
}

/** A program that stores ten messages a second and receives them again. It has the addresses of all regions. */
export class Application {
  readonly stored: { id: string; seq: number }[] = [];
  readonly received: string[] = [];
  errors = '';
  private readonly child: ChildProcess;

  constructor(
    readonly language: 'go' | 'java',
    readonly stream: string,
    creds: string,
  ) {
    const urls = addresses()
      .regions.map(({ client }) => client)
      .join(',');
    const role = stream.startsWith('KV_') ? ['watch', stream.slice(3)] : ['jobs', stream];
    const child = language === 'go' ? spawn(goProgram, [urls, creds, ...role]) : spawnJava([urls, creds, stream]);
    child.stderr.on('data', (text: Buffer) => (this.errors = (this.errors + text.toString()).slice(-2000)));
    createInterface(child.stdout).on('line', (line) => {
      const [event, id = '', seq] = line.split(' ');
      if (event === 'stored') this.stored.push({ id, seq: Number(seq) });
      if (event === 'got') this.received.push(id);
    });
    this.child = child;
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
