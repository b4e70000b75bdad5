import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@playwright/test';
import { archiveOf, attempt, docker, loadImage, logs, published, removeContainers, run } from './docker.ts';
import { runGuideExample } from './guide.ts';

const READY = 'Server is ready';
const HEALTHCHECK = ['wget', '-q', '--spider', 'http://localhost:8222/healthz'];

let image: string;
let folder: string;

test.beforeAll(() => {
  image = loadImage('broker');
});

test.beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'penstock-broker-image-'));
});

test.afterEach(() => {
  removeContainers();
  rmSync(folder, { recursive: true });
});

/** Starts a container with every exposed port published, and waits until its server is ready. */
async function start(options: string[], command: string[]): Promise<string> {
  const container = docker('run', '--detach', '--publish-all', ...options, image, ...command);
  await expect.poll(() => logs(container)).toContain(READY);
  return container;
}

/** Returns the option that mounts a configuration file with this text. */
function mounted(path: string, text: string): string[] {
  writeFileSync(join(folder, 'server.conf'), text);
  return ['--volume', `${folder}/server.conf:${path}`];
}

const nats = (container: string, ...args: string[]) =>
  run(['nats', '--no-context', '--timeout', '60s', '--server', published(container, 4222), ...args]);

async function serverName(container: string): Promise<string> {
  const answer = await fetch(`http://${published(container, 8222)}/varz`);
  return ((await answer.json()) as { server_name: string }).server_name;
}

const exitCode = (container: string) => docker('inspect', '--format', '{{.State.ExitCode}}', container);

test("the guide's commands store a message", async () => {
  await runGuideExample('docker run', image, folder);
});

test('without arguments, it serves clients and monitoring as user 10001', async () => {
  const container = await start([], []);
  expect((await fetch(`http://${published(container, 8222)}/healthz`)).status).toBe(200);
  nats(container, 'publish', 'greeting', 'hello');
  expect(docker('exec', container, 'cat', '/proc/1/status')).toMatch(/^Name:\tjava$.*^Uid:\t10001\t/ms);
});

test('it exposes the ports of clients, routes and monitoring', () => {
  const ports = JSON.parse(docker('inspect', '--format', '{{json .Config.ExposedPorts}}', image)) as object;
  expect(Object.keys(ports).sort()).toEqual(['4222/tcp', '6222/tcp', '8222/tcp']);
});

test('the usual health checks of nats:alpine pass on a healthy server', async () => {
  const container = await start([], ['-js', '-m', '8222']);
  for (const check of [
    HEALTHCHECK.join(' '),
    'wget --no-verbose --tries=1 --timeout=2 --spider http://localhost:8222/healthz',
    'wget -q -T 2 -O - http://localhost:8222/healthz | grep ok',
    'nc -z localhost 4222',
    'nc -vz -w 1 127.0.0.1 4222',
    '! nc -z localhost 4223',
  ]) {
    docker('exec', container, 'sh', '-c', check);
  }
});

test('the wget health check fails on a node that lacks its cluster', async () => {
  const cluster = ['--cluster_name', 'c', '--cluster', 'nats://0.0.0.0:6222', '--routes', 'nats://127.0.0.1:6223'];
  const container = await start([], ['-js', '-m', '8222', '-n', 'lonely', ...cluster]);
  const { code, output } = attempt(['docker', 'exec', container, ...HEALTHCHECK]);
  expect(output).toContain('503');
  expect(code).toBe(1);
});

test("a store in root's folder fails with the user and the remedy, also once root has used it", async () => {
  const volume = ['--volume', `${folder}:/data`];
  const command = ['-js', '-sd', '/data'];
  const expectRefusal = () => {
    const { code, output } = attempt(['docker', 'run', ...volume, image, ...command], { timeout: 120_000 });
    expect(output).toMatch(/user 10001 may not write to \/data.*--user/);
    expect(code).toBe(1);
  };
  expectRefusal();
  docker('stop', await start([...volume, '--user', '0'], command));
  run(['chmod', '-R', 'a+rX', folder]);
  expectRefusal();
});

test('a named volume keeps a message across a clean stop', async () => {
  // Docker gives a new volume the owner of the image's folder. Podman would hide a wrong owner.
  expect(docker('run', image, 'stat', '-c', '%u', '/data')).toBe('10001');
  const serve = () => start(['--volume', 'store:/data'], ['-js', '-sd', '/data']);
  const first = await serve();
  nats(first, 'stream', 'add', 'KEPT', '--subjects', 'kept', '--defaults');
  nats(first, 'publish', 'kept', 'still here', '--jetstream');
  docker('stop', '--timeout', '60', first);
  expect(exitCode(first)).toBe('0');
  expect(nats(await serve(), 'stream', 'get', 'KEPT', '1')).toContain('still here');
});

for (const command of [
  ['nats-server', '-js'],
  ['sh', '-c', 'exec /usr/local/bin/nats-server -js'],
  ['sh', '-c', 'exec /nats-server -js'],
]) {
  test(`the command ${command.join(' ')} starts a server`, async () => {
    expect(logs(await start([], command))).toContain('Starting JetStream');
  });
}

test("the server's own commands and flags keep their output and exit codes", () => {
  expect(docker('run', image, 'version')).toMatch(/^nats-server: v2\./);
  expect(docker('run', image, 'help')).toContain('Usage:');
  expect(attempt(['docker', 'run', image, '--unheard-of']).code).toBe(2);
});

for (const [path, command] of [
  ['/nats-server.conf', []],
  ['/etc/nats/nats-server.conf', []],
  ['/own.conf', ['-c', 'own.conf']],
  ['/own.conf', ['nats-server', '--config=own.conf']],
  ['/tmp/own.conf', ['-c', 'own.conf']],
  ['/own.conf', ['sh', '-c', 'exec nats-server -c own.conf']],
] as const) {
  test(`a configuration at ${path} is read with the arguments [${command.join(' ')}]`, async () => {
    const container = await start(mounted(path, 'server_name: mounted, http_port: 8222'), [...command]);
    expect(await serverName(container)).toBe('mounted');
  });
}

for (const path of ['nats-server.conf', '/nats-server.conf', '/etc/nats/nats-server.conf']) {
  test(`the image has the official configuration ${path}`, () => {
    docker('run', image, '-t', '-c', path);
  });
}

test('a relative store is in the volume that is mounted there, as in the official images', async () => {
  const config = mounted('/etc/nats/own.conf', 'jetstream { store_dir: "./data" }');
  const container = await start([...config, '--volume', 'store:/data'], ['-c', '/etc/nats/own.conf']);
  docker('exec', container, 'test', '-d', '/data/jetstream');
});

test('a relative store that exists in /tmp is still used', async () => {
  run(['install', '--directory', '--owner', '10001', folder, join(folder, 'data')]);
  const container = await start(['--volume', `${folder}:/tmp`], ['-js', '-sd', 'data']);
  docker('exec', container, 'test', '-d', '/tmp/data/jetstream');
});

test('a relative store can be created beside a relative configuration', async () => {
  await start(mounted('/own.conf', 'jetstream { store_dir: store }'), ['-c', 'own.conf']);
});

test('nats-server --signal reaches the server from inside', async () => {
  const container = await start([], []);
  docker('exec', container, 'nats-server', '--signal', 'reload');
  await expect.poll(() => logs(container)).toContain('Reloaded server configuration');
});

test("it runs as in the chart: read-only, without capabilities, and stopped by the hook's signal", async () => {
  const config = mounted('/etc/penstock/node/node.conf', 'jetstream { store_dir: /data }');
  const restricted = ['--read-only', '--cap-drop', 'ALL', '--security-opt', 'no-new-privileges', '--tmpfs', '/tmp'];
  const container = await start(
    [...config, ...restricted, '--volume', 'store:/data', '--env', 'PENSTOCK_JAVA_OPTS=-XX:AOTMode=on'],
    ['-c', '/etc/penstock/node/node.conf'],
  );
  // The server may exit before the shell does.
  attempt(['docker', 'exec', container, '/bin/sh', '-c', 'sleep 0; kill -USR2 1']);
  expect(docker('wait', container)).toBe('0');
  expect(logs(container)).toContain('lame duck mode');
});

// skopeo reads the first format, and Docker's classic image store the second.
for (const format of ['oci-archive', 'docker-archive']) {
  test(`the image's file is a valid ${format}`, () => {
    const id = docker('inspect', '--format', '{{.Id}}', image);
    run(['podman', 'rmi', '--all', '--force']);
    run(['podman', 'pull', `${format}:${archiveOf('broker')}`]);
    expect(docker('inspect', '--format', '{{.Id}}', image)).toBe(id);
  });
}
