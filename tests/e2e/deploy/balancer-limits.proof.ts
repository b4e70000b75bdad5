// The sample haproxy.cfg in a real HAProxy, with a hundredth of its limits. It needs a network of its own for its ports.
import { readFileSync, writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { expect, test } from '@playwright/test';
import { root } from '../support/stack.ts';
import { daemon, inHome, run } from './kubernetes/machine.ts';

const BACKEND_PORT = 4000;
const FLOOD = 1100;

test('tenants who fill their listeners leave room for the console and the services', async () => {
  createServer((socket) => socket.write('hello')).listen(BACKEND_PORT, '127.0.0.1');
  const sample = readFileSync(join(root, 'deploy', 'systemd', 'haproxy.cfg'), 'utf8')
    .replace(/(maxconn \d+)00$/gm, '$1')
    .replace(/ ca-file \S+/, '')
    .replace(/bind \S*:/g, 'bind 127.0.0.1:')
    .replace(/^( +server \S+) .*/gm, `$1 127.0.0.1:${BACKEND_PORT}`);
  writeFileSync(inHome('haproxy.cfg'), sample);
  daemon('haproxy', ['haproxy', '-db', '-f', inHome('haproxy.cfg')]);
  await expect.poll(() => run('ss', ['-ltn'])).toContain(':8082');

  const served: Record<number, number> = {};
  const open = (port: number) =>
    connect(port, '127.0.0.1').once('data', () => (served[port] = (served[port] ?? 0) + 1));
  for (const port of [4222, 9222, 8883, 7422]) for (let count = 0; count < FLOOD; count++) open(port);
  await expect.poll(() => served).toEqual({ 4222: 400, 9222: 150, 8883: 250, 7422: 20 });
  [443, 8081, 8082].forEach(open);
  await expect.poll(() => served).toMatchObject({ 443: 1, 8081: 1, 8082: 1 });
});
