import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { root } from './stack.ts';

export const LANGUAGES = ['go', 'java', 'python'] as const;
export type Language = (typeof LANGUAGES)[number];

export interface Work {
  seconds: number;
  answer?: 'ack' | 'nak';
  /** The batch of Python's fetch. Go and Java keep their default of 500. */
  prefetch?: number;
}

export interface Worker {
  /** The delivery count of each job that the worker began, and when it began. */
  deliveries: { count: number; at: number }[];
  kill: () => void;
}

const clients = join(root, 'tests', 'e2e', 'clients');
const goWorker = join(root, 'target', 'go-worker');
const running: ChildProcess[] = [];

/** `go run` would start the worker as its child, which a kill does not reach. */
export function buildGoWorker(): void {
  execFileSync('go', ['build', '-o', goWorker, './worker'], { cwd: join(clients, 'go') });
}

function command(language: Language): [string, ...string[]] {
  if (language === 'go') return [goWorker];
  if (language === 'python') return [process.env.PENSTOCK_PYTHON ?? 'python3', join(clients, 'worker.py')];
  const java = process.env.JAVA_HOME ? join(process.env.JAVA_HOME, 'bin', 'java') : 'java';
  const target = join(root, 'local-stack', 'target');
  const libraries = readFileSync(join(target, 'test.classpath'), 'utf8').trim();
  return [
    java,
    '-XX:TieredStopAtLevel=1',
    '--enable-native-access=ALL-UNNAMED',
    '-cp',
    `${join(target, 'test-classes')}:${libraries}`,
    'io.penstock.localstack.clients.Worker',
  ];
}

/** Starts a worker on a consumer of the stream JOBS, and resolves once it has declared the consumer. */
export function startWorker(
  language: Language,
  url: string,
  creds: string,
  consumer: string,
  work: Work,
): Promise<Worker> {
  const [program, ...first] = command(language);
  const rest = [url, creds, consumer, work.seconds * 1000, work.answer ?? 'ack', work.prefetch ?? 1].map(String);
  const child = spawn(program, [...first, ...rest], { stdio: ['ignore', 'pipe', 'inherit'] });
  running.push(child);
  const worker: Worker = { deliveries: [], kill: () => void child.kill('SIGKILL') };
  return new Promise((resolve, reject) => {
    child.on('exit', (code) => {
      reject(new Error(`the ${language} worker ended with ${String(code)}`));
    });
    createInterface(child.stdout).on('line', (line) => {
      const [word, count] = line.split(' ');
      if (word === 'ready') resolve(worker);
      if (word === 'delivery') worker.deliveries.push({ count: Number(count), at: Date.now() });
    });
  });
}

export function killWorkers(): void {
  for (const child of running.splice(0)) child.kill('SIGKILL');
}
