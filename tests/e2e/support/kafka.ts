import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { root } from './stack.ts';

export interface Kafka {
  /** Host and port, without TLS or login. */
  address: string;
  /** Writes one record for each line. Kafka creates the topic on first use. */
  produce: (topic: string, lines: string[]) => void;
  stop: () => Promise<void>;
}

/** Starts a real Kafka on a random loopback port. It ends with this process at the latest. */
export async function startKafka(): Promise<Kafka> {
  const java = process.env.JAVA_HOME ? join(process.env.JAVA_HOME, 'bin', 'java') : 'java';
  const classes = join(root, 'data-plane', 'testkit', 'target', 'classes');
  const child = spawn(java, ['-Xmx32m', '-cp', classes, 'io.penstock.testkit.KafkaCluster'], {
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  const ended = once(child, 'exit');
  for await (const address of createInterface(child.stdout)) {
    return {
      address,
      produce: (topic, lines) => {
        execFileSync('kcat', ['-P', '-b', address, '-t', topic], { input: `${lines.join('\n')}\n` });
      },
      stop: async () => {
        child.stdin.end();
        await ended;
      },
    };
  }
  throw new Error('Kafka did not start');
}
