import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from '@playwright/test';
import { nats } from './nats.ts';
import { home } from './stack.ts';

export const MESSAGE_BYTES = 1000;

export interface NodeAddress {
  client: string;
  monitor: string;
}

/** The stack's three nodes, in the order of their names. */
export function nodeAddresses(): [NodeAddress, NodeAddress, NodeAddress] {
  const state = JSON.parse(readFileSync(join(home(), 'state.json'), 'utf8')) as {
    ports: { nodes: { client: number; monitor: number }[] };
  };
  const [a, b, c] = state.ports.nodes.map((ports) => ({
    client: `nats://127.0.0.1:${ports.client}`,
    monitor: `http://127.0.0.1:${ports.monitor}`,
  }));
  if (!a || !b || !c) throw new Error('the stack has fewer than three nodes');
  return [a, b, c];
}

export interface Subscriber {
  /** Messages that the CLI has printed. */
  received(): number;
  stop(): void;
}

/** Runs `nats sub` on one node and waits until that node has the subscription. */
export async function subscribe(node: NodeAddress, creds: string, subject: string): Promise<Subscriber> {
  const cli = spawn('nats', ['--server', node.client, '--creds', creds, 'sub', subject, '--raw'], {
    env: { ...process.env, NATS_CONTEXT: '' },
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  let printed = 0;
  cli.stdout.on('data', (chunk: Buffer) => (printed += chunk.length));
  await expect.poll(async () => (await fetch(`${node.monitor}/connz?subs=1`)).text()).toContain(subject);
  return { received: () => Math.floor(printed / (MESSAGE_BYTES + 1)), stop: () => cli.kill() };
}

/** Runs `nats pub` with messages of MESSAGE_BYTES and no reply subject, so that nothing comes back. */
export async function publish(
  node: NodeAddress,
  creds: string,
  subject: string,
  count: number,
  ...flags: string[]
): Promise<void> {
  const body = 'x'.repeat(MESSAGE_BYTES);
  const { code, output } = await nats(
    node.client,
    creds,
    'pub',
    subject,
    body,
    `--count=${count}`,
    '--quiet',
    ...flags,
  );
  expect(code, output).toBe(0);
}
