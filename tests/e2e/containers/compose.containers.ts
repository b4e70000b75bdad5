import { spawn, type ChildProcess } from 'node:child_process';
import { join } from 'node:path';
import { expect, test } from '@playwright/test';
import { root } from '../support/stack.ts';
import { attempt, loadImage, removeContainers, run } from './docker.ts';
import { runGuideExample } from './guide.ts';

const cwd = join(root, 'deploy/compose');
let image: string;
let healthChecks: ChildProcess;

const compose = (...args: string[]) =>
  run(['docker', 'compose', ...args], { cwd, env: { ...process.env, PENSTOCK_IMAGE: image } });

test.beforeAll(() => {
  image = loadImage('broker');
  // Podman leaves the scheduling of health checks to systemd, which the sandbox lacks.
  const schedule = 'while sleep 2; do podman ps --quiet | xargs -r -n 1 podman healthcheck run; done';
  healthChecks = spawn('sh', ['-c', schedule], { stdio: 'ignore' });
});

test.afterAll(() => {
  healthChecks.kill();
  removeContainers();
});

test('without the image, compose names the variable', () => {
  const { code, output } = attempt(['docker', 'compose', 'up'], { cwd, env: { ...process.env, PENSTOCK_IMAGE: '' } });
  expect(output).toContain('set PENSTOCK_IMAGE');
  expect(code).not.toBe(0);
});

test("the guide's stream survives a stopped node and a new start, in three zones", async () => {
  await runGuideExample('docker compose up', image, cwd);
  compose('up', '--wait', '--wait-timeout', '120');

  for (const [index, zone] of ['a', 'b', 'c'].entries()) {
    const varz: unknown = await (await fetch(`http://127.0.0.1:${String(8222 + index)}/varz`)).json();
    expect(varz).toMatchObject({ server_name: `node-${zone}`, tags: [`az:${zone}`] });
    const nats = ['nats', '--no-context', '--timeout', '20s', '--server', `127.0.0.1:${String(4222 + index)}`];
    expect(JSON.parse(run([...nats, 'stream', 'info', 'ORDERS', '--json']))).toMatchObject({
      cluster: { replicas: [{}, {}] },
      state: { messages: 2 },
    });
  }
  expect(compose('logs')).not.toContain('Warm-up');
});

test('the health check goes past a proxy that Docker passes on', () => {
  const { services } = JSON.parse(compose('config', '--format', 'json')) as {
    services: Record<string, { healthcheck: { test: string[] } }>;
  };
  const check = services['node-a']?.healthcheck.test[1] ?? 'false';
  compose('exec', '-T', '--env', 'http_proxy=http://127.0.0.1:9', 'node-a', 'sh', '-c', check);
});
