import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { expect } from '@playwright/test';
import { root } from '../../support/stack.ts';

export interface CutOffNode {
  metrics: string;
  stop(): void;
}

/** A node with what a local stack lacks: a certificate and authority, which end tomorrow, and another region, which hangs up. */
export async function startCutOffNode(folder: string): Promise<CutOffNode> {
  const region = createServer((socket) => socket.destroy());
  await once(region.listen(0, '127.0.0.1'), 'listening');
  mkdirSync(folder);
  const request = 'req -x509 -newkey rsa:2048 -nodes -days 1 -subj /CN=node -keyout tls.key -out tls.crt';
  execFileSync('openssl', request.split(' '), { cwd: folder, stdio: 'ignore' });
  writeFileSync(
    join(folder, 'node.conf'),
    `listen: "127.0.0.1:-1"
     http: "127.0.0.1:-1"
     tls { cert_file: "tls.crt", key_file: "tls.key", ca_file: "tls.crt" }
     gateway {
       name: east
       listen: "127.0.0.1:-1"
       gateways: [{ name: west, url: "nats://127.0.0.1:${(region.address() as AddressInfo).port}" }]
     }`,
  );
  const node = spawn(join(root, 'data-plane/server/target/dist/nats-server'), ['-c', 'node.conf'], { cwd: folder });
  const stop = () => {
    node.kill();
    region.close();
  };
  let log = '';
  for (const output of [node.stdout, node.stderr]) output.on('data', (chunk: Buffer) => (log += chunk.toString()));
  try {
    await expect.poll(() => log, { timeout: 120_000 }).toContain('Server is ready');
  } catch (failure) {
    stop();
    throw failure;
  }
  return { metrics: `http://${/monitor on (\S+)/.exec(log)?.[1] ?? ''}/metrics`, stop };
}
