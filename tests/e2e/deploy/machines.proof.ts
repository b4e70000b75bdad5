import { type ChildProcess, execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { chownSync, cpSync, mkdirSync, openSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@playwright/test';
import { ROUND_TRIP } from '../support/nats.ts';
import { Machine } from './release/machine.ts';
import { unpack, workFolder } from './release/unpacked.ts';

// The sample's own commands and files, in a network namespace that has its addresses. systemd itself does not run.
test.describe.configure({ mode: 'serial' });

const NOBODY = 65534;
const NETWORK =
  'ip link set lo up && ip address add 10.0.0.10/32 dev lo && ip route add local 10.0.0.0/16 dev lo src 10.0.0.10';
const HOSTS =
  '127.0.0.1 localhost\n10.0.0.10 console.example.com nats.example.com\n10.0.0.30 login.example.com smtp.example.com\n';

interface Command {
  args: string[];
  env?: Record<string, string>;
}

let work: string;
let top: string;
let common: string;
let machines: [Machine, Machine, Machine];
let enter: string[];
let passed = false;
const started: ChildProcess[] = [];

function environment(command: Command) {
  return { PATH: process.env.PATH, ...command.env, PENSTOCK_JAVA_OPTS: '-XX:TieredStopAtLevel=1 -Xmx384m' };
}

function run(command: Command): string {
  return execFileSync('nsenter', [...enter, ...command.args], {
    env: environment(command),
    encoding: 'utf8',
    stdio: 'pipe',
  });
}

function start(name: string, command: Command): ChildProcess {
  const log = openSync(join(work, `${name}.log`), 'a');
  const child = spawn('nsenter', [...enter, ...command.args], {
    env: environment(command),
    stdio: ['ignore', log, log],
  });
  started.push(child);
  return child;
}

async function eventually(...args: string[]): Promise<void> {
  await expect(() => run({ args }), `the logs are in ${work}`).toPass({ timeout: 240_000, intervals: [2000] });
}

function answers(url: string): Promise<void> {
  return eventually(
    'curl',
    '--fail',
    '--silent',
    '--show-error',
    '--max-time',
    '10',
    '--cacert',
    join(common, 'tls', 'ca.pem'),
    url,
  );
}

function makeCertificates(): void {
  const cwd = join(common, 'tls');
  mkdirSync(cwd);
  const make = (name: string, ...args: string[]) =>
    execFileSync(
      'openssl',
      [
        ...`req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=${name} -keyout ${name}.key -out ${name}.pem`.split(
          ' ',
        ),
        ...args,
      ],
      { cwd, stdio: 'pipe' },
    );
  const issue = (name: string, hosts: string) =>
    make(
      name,
      '-CA',
      'ca.pem',
      '-CAkey',
      'ca.key',
      '-addext',
      'basicConstraints=CA:FALSE',
      '-addext',
      `subjectAltName=${hosts}`,
    );
  make('ca');
  issue('machine', 'IP:10.0.1.1,IP:10.0.2.1,IP:10.0.3.1,IP:10.0.0.10');
  issue('public', 'DNS:console.example.com,DNS:nats.example.com');
  issue('database', 'IP:10.0.0.20');
}

async function startDatabase(): Promise<void> {
  const folder = join(work, 'postgres');
  const data = join(folder, 'data');
  mkdirSync(folder);
  for (const name of ['database.pem', 'database.key']) cpSync(join(common, 'tls', name), join(folder, name));
  for (const name of ['.', 'database.key']) chownSync(join(folder, name), NOBODY, NOBODY);
  const asNobody = (program: string) => [
    'setpriv',
    `--reuid=${NOBODY}`,
    `--regid=${NOBODY}`,
    '--clear-groups',
    join(top, 'lib', 'postgresql-server', 'bin', program),
    '-D',
    data,
  ];
  run({ args: [...asNobody('initdb'), '-U', 'postgres', '-E', 'UTF8', '--no-locale', '--no-sync'] });
  writeFileSync(join(data, 'pg_hba.conf'), 'local all postgres trust\nhostssl all all all scram-sha-256\n');
  const tls = ['--ssl=on', `--ssl_cert_file=${folder}/database.pem`, `--ssl_key_file=${folder}/database.key`];
  start('postgres', { args: [...asNobody('postgres'), '-h', '10.0.0.20', '-k', folder, ...tls] });
  const psql = ['psql', '-h', folder, '-U', 'postgres'];
  await eventually(...psql, '-c', 'select 1');
  run({ args: [...psql, '-f', join(common, 'databases.sql')] });
  // Keycloak does not run here, and a backup refuses a database without tables.
  run({ args: [...psql, '-d', 'keycloak', '-c', 'set role keycloak; create table realm (id text)'] });
}

test.beforeAll(async () => {
  work = workFolder();
  top = unpack('penstock', work);
  common = join(work, 'common');
  execFileSync(join(top, 'share', 'systemd', 'new-secrets.sh'), [common]);
  makeCertificates();
  const machine = (index: number) => new Machine(top, common, join(work, `machine-${index}`), index);
  machines = [machine(0), machine(1), machine(2)];
  writeFileSync(join(work, 'hosts'), HOSTS);
  const holder = spawn('unshare', [
    '--net',
    '--mount',
    'sh',
    '-ec',
    `${NETWORK} && mount --bind ${work}/hosts /etc/hosts && echo && exec cat`,
  ]);
  started.push(holder);
  await once(holder.stdout, 'data');
  enter = ['--target', String(holder.pid), '--net', '--mount'];
});

test.afterAll(async () => {
  for (const child of started.reverse()) {
    if (child.exitCode === null && child.signalCode === null && child.kill()) await once(child, 'exit');
  }
  if (passed) rmSync(work, { recursive: true });
});

test('new secrets never replace old ones', () => {
  const again = spawnSync(join(top, 'share', 'systemd', 'new-secrets.sh'), [common], { encoding: 'utf8' });
  expect(again.status).toBe(1);
  expect(again.stderr).toContain('exists');
});

test('systemd accepts the units without a remark and rates each as confined', () => {
  const units = join(work, 'units');
  cpSync(join(top, 'share', 'systemd', 'units'), units, { recursive: true });
  const names = readdirSync(units).filter((name) => !name.endsWith('.d'));
  for (const name of names) writeFileSync(join(units, name), machines[0].sample(`units/${name}`));
  const analyze = (...args: string[]) => spawnSync('systemd-analyze', args, { encoding: 'utf8' });

  expect(analyze('verify', ...names.map((name) => join(units, name)))).toMatchObject({ status: 0, stderr: '' });
  for (const name of names.filter((unit) => unit.endsWith('.service'))) {
    // An exposure of at most 2.0 of 10.
    expect(analyze('security', '--offline=true', '--threshold=20', join(units, name)).status, name).toBe(0);
  }
});

test('the sample starts in production mode, serves through its balancer and is backed up', async () => {
  const [a, b] = machines;
  await startDatabase();
  // The balancer shares its network with the nodes here, so it must leave them their addresses.
  // A hundredth of the limits needs no more open files than any machine allows.
  const balancer = a.sample('haproxy.cfg').replace(/(maxconn \d+)00$/gm, '$1');
  writeFileSync(join(work, 'haproxy.cfg'), balancer.replaceAll('bind :', 'bind 10.0.0.10:'));
  start('haproxy', { args: ['haproxy', '-db', '-f', join(work, 'haproxy.cfg')] });
  start('account-service-a', a.command('account-service'));
  start('account-service-b', b.command('account-service'));
  for (const host of ['10.0.1.1', '10.0.2.1', '10.0.0.10']) await answers(`https://${host}:8081/q/health/ready`);

  const nodes = machines.map((machine, index) => {
    run(machine.command('broker', 'ExecStartPre'));
    expect(machine.command('broker', 'ExecReload').args).toContain('-t');
    run(machine.command('broker', 'ExecReload'));
    return start(`node-${index}`, machine.command('broker'));
  });
  start('billing', a.command('billing'));
  start('control-plane', b.command('control-plane'));
  for (const host of ['10.0.1.1', '10.0.2.1', '10.0.3.1']) await answers(`https://${host}:8222/healthz`);
  await answers('https://10.0.0.10:8082/q/health/ready');
  await answers('https://console.example.com/q/health/ready');
  start('connectors', a.command('connectors'));
  await answers('http://10.0.1.1:8092/q/health/ready');

  const creds = join(work, 'system.creds');
  const backup = a.command('backup');
  run({
    ...backup,
    args: [join(top, 'bin', 'penstock-admin'), 'keys', 'system-user', '--reason', 'test', '--out', creds],
  });
  const cli = [
    'nats',
    '--no-context',
    '--server',
    'tls://nats.example.com:4222',
    '--tlsca',
    join(common, 'tls', 'ca.pem'),
    '--creds',
    creds,
  ];
  // `nats rtt` exits with 0 also when it cannot log in.
  await expect.poll(() => run({ args: [...cli, 'rtt'] }), { timeout: 240_000 }).toMatch(ROUND_TRIP);
  // The refusal comes from a node, so the CONNECT has passed the balancer and TLS.
  const device = 'mosquitto_pub -h nats.example.com -p 8883 -V 5 -u press -P wrong -t a -n --cafile'.split(' ');
  expect(() => run({ args: [...device, join(common, 'tls', 'ca.pem')] })).toThrow(/not authori[sz]ed|bad user name/i);
  expect(() => run(backup)).toThrow(/backup\.location/);
  const location = join(work, 'machine-0', 'penstock-backup');
  run({ ...backup, env: { ...backup.env, PENSTOCK_ADMIN_BACKUP_LOCATION: location } });
  expect(readdirSync(location)).not.toEqual([]);

  const leaving = nodes[2] as ChildProcess;
  leaving.kill('SIGUSR2');
  expect(await once(leaving, 'exit')).toEqual([0, null]);
  passed = true;
});
