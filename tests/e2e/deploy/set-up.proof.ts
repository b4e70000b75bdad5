// set-up.sh against a real API server and PostgreSQL, and what the chart asks of the cluster. No container runs.
import { spawnSync } from 'node:child_process';
import { appendFileSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@playwright/test';
import { root } from '../support/stack.ts';
import { CHART, helm, kubectl, NAMESPACE, startCluster } from './kubernetes/cluster.ts';
import { certificate, daemon, inHome, run } from './kubernetes/machine.ts';

const RELEASE_0_4_0 = 'f74a985aa';
const EXAMPLE = join(CHART, '..', 'examples', 'production.yaml');
const ODD_PASSWORD = String.raw`it's \n :x $HOME "&`;
const READ_KEYS = ['get', 'secret', 'penstock-secrets', '-o', 'jsonpath={.data}'];
const VALUES = {
  tls: { certManager: { internalIssuer: null, publicIssuer: null } },
  database: { host: 'pooler.invalid', port: 6432, names: { billing: 'Billing-1' } },
  backup: { databaseHost: 'localhost', databasePort: 5432 },
  monitoring: { podMonitor: { enabled: false }, rules: { enabled: false } },
};

interface Container {
  restartPolicy?: string;
  resources: { requests: { cpu: string; memory: string } };
}
interface Spec {
  containers?: Container[];
  initContainers?: Container[];
  template?: { spec: Spec };
  jobTemplate?: { spec: Spec };
}

test.describe.configure({ mode: 'serial' });

const sql = (text: string, database = 'postgres') =>
  run('psql', ['-XAt', '-h', '127.0.0.1', '-U', 'postgres', '-d', database, '-v', 'ON_ERROR_STOP=1'], text).trim();
const secrets = () => kubectl(['get', 'secrets', '-o', 'jsonpath={.items[*].data}']);
const passwords = () => sql('select rolname, rolpassword from pg_authid order by 1');
const stored = (name: string, key: string) =>
  kubectl(['get', 'secret', name, '-o', `go-template={{index .data "${key}" | base64decode}}`]);

/** Returns what the script printed. */
function setUp(
  exitCode: number,
  variables: object = {},
  values: object = {},
  namespace = NAMESPACE,
  ca = 'ca.crt',
): string {
  writeFileSync(inHome('values.json'), JSON.stringify({ ...VALUES, ...values }));
  const args = ['-n', namespace, '-f', EXAMPLE, '-f', 'values.json', '--ca', ca, '--folder', 'copy'];
  const given = { KEYCLOAK_ADMIN_PASSWORD: ODD_PASSWORD, KC_DB_PASSWORD: ODD_PASSWORD, SMTP_PASSWORD: 'smtp' };
  const env = { ...process.env, HOME: inHome('.'), PGUSER: 'admin', PGPASSWORD: 'admin', ...given, ...variables };
  const result = spawnSync(join(CHART, '..', 'set-up.sh'), args, { cwd: inHome('.'), env, encoding: 'utf8' });
  expect(result.status, result.stdout + result.stderr).toBe(exitCode);
  return result.stdout + result.stderr;
}

async function mustHelm(args: string[], ...values: (object | string)[]): Promise<string> {
  const { ok, output } = await helm(args, ...values);
  expect(ok, output).toBe(true);
  return output;
}

const render = (values: object = {}) =>
  mustHelm(['template', 'penstock', CHART, '--kube-version=1.34.0'], EXAMPLE, VALUES, values);

function runningContainers(spec: Spec = {}): Container[] {
  const inner = spec.jobTemplate ?? spec.template;
  if (inner) return runningContainers(inner.spec);
  return [...(spec.containers ?? []), ...(spec.initContainers ?? []).filter((one) => one.restartPolicy === 'Always')];
}

test.beforeAll(async () => {
  await startCluster();
  const data = inHome('postgres');
  const { cert, key } = certificate('database', ['localhost']);
  run('unshare', ['-U', 'initdb', '-D', data, '-U', 'postgres', '--no-locale', '--no-sync']);
  writeFileSync(join(data, 'pg_hba.conf'), 'host all postgres all trust\nhostssl all all all scram-sha-256\n');
  appendFileSync(
    join(data, 'postgresql.conf'),
    `unix_socket_directories=''\nssl=on\nssl_cert_file='${cert}'\nssl_key_file='${key}'\n`,
  );
  daemon('postgres', ['unshare', '-U', 'postgres', '-D', data]);
  await expect(() => sql('select 1')).toPass({ timeout: 120_000 });
  // A managed server: the administrator is no superuser, and owns each new database's schema "public", as on Azure.
  sql("create role admin login password 'admin' createdb createrole bypassrls");
  sql('alter schema public owner to admin', 'template1');
});

test('missing input is named before anything is made', () => {
  expect(setUp(1, { PGPASSWORD: 'wrong' })).toContain('cannot log in to PostgreSQL at localhost:5432 as admin');
  expect(setUp(1, { SMTP_PASSWORD: '' })).toContain('or set SMTP_PASSWORD');
  expect(setUp(1, { KC_DB_PASSWORD: '' })).toContain("the backup expects Keycloak's database");
  expect(setUp(1, {}, { mqtt: { host: '' } })).toContain('mqtt.host is required');
  expect(secrets()).toBe('');
});

test('authorities that were joined without a newline all count, and an incomplete one is named', () => {
  const own = readFileSync(inHome('ca.crt'), 'utf8');
  const other = run('openssl', `req -x509 -days 3650 -subj /CN=other -key ${inHome('ca.key')}`.split(' ')).trim();
  const withBundle = (bundle: string) => {
    writeFileSync(inHome('joined.pem'), bundle);
    return setUp(1, { SMTP_PASSWORD: '' }, {}, NAMESPACE, 'joined.pem');
  };
  // The script asks for this password after it has verified PostgreSQL's certificate.
  expect(withBundle(other + own)).toContain('or set SMTP_PASSWORD');
  for (const bundle of [own + other.slice(0, 200), `${other.slice(0, 200)}\n${own}`]) {
    expect(withBundle(bundle)).toContain('joined.pem holds a damaged or incomplete certificate');
  }
});

test('a failed run can be finished, and makes all that the pods refer to', async () => {
  expect(setUp(1)).toContain('pg_read_all_data');
  sql('grant pg_read_all_data to admin with admin option');
  setUp(0);
  const manifest = await render({ connectors: { enabled: true } });
  const keys = [...manifest.matchAll(/key: (\S+)\s+name: penstock-secrets\n(?! +optional)/g)];
  expect(keys.length).toBeGreaterThan(15);
  const data = JSON.parse(kubectl(READ_KEYS)) as Record<string, string>;
  for (const [, key = ''] of keys) expect(atob(data[key] ?? ''), key).toBe(readFileSync(inHome('copy', key), 'utf8'));
  kubectl(['get', 'secret', ...[...manifest.matchAll(/secretName: "(.*)"/g)].map(([, name = '']) => name)]);
  expect(manifest).toContain('postgresql://localhost:5432/Billing-1');

  writeFileSync(inHome('bundle'), stored('penstock-ca', 'ca.crt'));
  const node = `penstock-broker-0.penstock-broker.${NAMESPACE}.svc.cluster.local`;
  const verify = ['verify', '-CAfile', inHome('bundle'), '-purpose', 'sslclient', '-verify_hostname', node];
  run('openssl', verify, stored('penstock-broker-tls', 'tls.crt'));
  run('env', [
    `PGPASSWORD=${ODD_PASSWORD}`,
    'psql',
    '-h',
    'localhost',
    '-U',
    'keycloak',
    '-c',
    'create table realm ()',
  ]);
});

test('another run replaces nothing, also without the folder, and adds what new values need', () => {
  const before = [secrets(), passwords()];
  rmSync(inHome('copy'), { recursive: true });
  expect(setUp(0, { SMTP_PASSWORD: 'other', KC_DB_PASSWORD: 'other' })).toContain('mail-password, which is kept');
  writeFileSync(inHome('copy', 'wrapping-key'), 'other');
  expect(setUp(1)).toContain('copy/wrapping-key differs');
  expect([secrets(), passwords()]).toEqual(before);
  rmSync(inHome('copy', 'wrapping-key'));
  expect(setUp(0, {}, { broker: { jetstream: { encrypted: true } } })).toContain('added store-key');
});

test('a Windows line ending is refused, and a plain one is dropped', () => {
  writeFileSync(inHome('copy', 's3-secret-key'), 'key\r\n');
  expect(setUp(1)).toContain('s3-secret-key has a Windows line ending');
  writeFileSync(inHome('copy', 's3-secret-key'), 'key\n');
  expect(setUp(0)).not.toContain('WARNING');
  expect(stored('penstock-secrets', 's3-secret-key')).toBe('key');
});

test('a PostgreSQL that the backup cannot serve is named, at both bounds', () => {
  const psql = run('which', ['psql']).trim();
  const script = `#!/bin/sh\ncase "$*" in *server_version_num*) echo "$SERVER" ;; *) exec ${psql} "$@" ;; esac\n`;
  writeFileSync(inHome('other-server', 'psql'), script, { mode: 0o755 });
  const PATH = `${inHome('other-server')}:${process.env.PATH ?? ''}`;
  expect(setUp(0, { PATH, SERVER: '160009' })).toContain('older than 17');
  expect(setUp(0, { PATH, SERVER: '180099' })).not.toContain('WARNING');
  expect(setUp(0, { PATH, SERVER: '190000' })).toContain('pg_dump 18, which refuses PostgreSQL 19');
});

test("an authority with cert-manager's default life is named, and the example's lasts and keeps its key", () => {
  const example = readFileSync(join(EXAMPLE, '..', 'authority.yaml'), 'utf8');
  expect(example).toContain('rotationPolicy: Never');
  const kept = stored('penstock-ca', 'ca.crt');
  const trust = (bundle: string) =>
    kubectl(['patch', 'secret', 'penstock-ca', '-p', JSON.stringify({ stringData: { 'ca.crt': bundle } })]);
  const withAuthority = (days: number) => {
    const request = `req -x509 -days ${days} -subj /CN=issuer -key ${inHome('ca.key')}`;
    trust(kept + run('openssl', request.split(' ')).trim());
    return setUp(0);
  };
  expect(withAuthority(90)).toMatch(/an authority ends within 365 days \(subject=CN ?= ?issuer, notAfter=/);
  expect(withAuthority(Number(/duration: (\d+)h/.exec(example)?.[1]) / 24)).not.toContain('WARNING');
  trust(kept);
});

test("the example for AWS makes every listener's balancer public", async () => {
  const aws = join(EXAMPLE, '..', 'aws.yaml');
  const leafnodes = { enabled: true, host: 'leaf.example.com' };
  const manifest = await mustHelm(['template', 'penstock', CHART, '--kube-version=1.34.0'], EXAMPLE, aws, {
    leafnodes,
  });
  const balancers = manifest.split('\n---').filter((one) => /^(kind: Ingress| +type: LoadBalancer)$/m.test(one));
  expect(balancers).toHaveLength(5);
  for (const balancer of balancers) expect(balancer).toContain('scheme: internet-facing');
});

test('a new authority or host that the kept Secrets lack is named', () => {
  appendFileSync(inHome('ca.crt'), readFileSync(certificate('further', ['further.test']).cert));
  const output = setUp(0, {}, { leafnodes: { enabled: true, host: 'leaf.example.com' } });
  expect(output).toContain('lacks an authority of ca.crt');
  expect(output).toContain('penstock-public-tls is not for leaf.example.com');
});

test('an empty namespace gets the keys of the folder, and never new ones for old databases', () => {
  sql('create table signing_key ()', 'account_service');
  for (const key of ['wrapping-key', 'billing-database']) {
    renameSync(inHome('copy', key), inHome('away'));
    expect(setUp(1, {}, {}, 'empty')).toContain(`into copy/${key}`);
    renameSync(inHome('away'), inHome('copy', key));
  }
  sql('drop database control_plane');
  setUp(0, {}, {}, 'empty');
  expect(kubectl([...READ_KEYS, '--namespace=empty'])).toBe(kubectl(READ_KEYS));
  expect(sql("select to_regnamespace('control_plane')", 'control_plane')).toBe('control_plane');
});

test("the manual's room holds a zone's pods, a rollout and all jobs", async () => {
  const { items } = JSON.parse(kubectl(['apply', '--dry-run=server', '-o', 'json', '-f', '-'], await render())) as {
    items: { kind: string; spec?: Spec }[];
  };
  let cores = 0;
  let gibibytes = 0;
  for (const { kind, spec } of items) {
    const count = kind === 'Deployment' ? 2 : 1;
    for (const { cpu, memory } of runningContainers(spec).map((one) => one.resources.requests)) {
      cores += (count * parseFloat(cpu)) / (cpu.endsWith('m') ? 1000 : 1);
      gibibytes += (count * parseFloat(memory)) / (memory.endsWith('Mi') ? 1024 : 1);
    }
  }
  const manual = readFileSync(join(root, 'docs', 'operations', 'kubernetes.md'), 'utf8');
  expect(manual).toContain(`[${Math.ceil(cores)} cores and ${Math.ceil(gibibytes)} GiB]`);
});

test('an upgrade from 0.4.0 with --reuse-values gets the delay, the priority, the cores and the test', async () => {
  run('git', ['-C', root, 'archive', '-o', inHome('old.tar'), RELEASE_0_4_0, 'deploy/helm', 'deploy/monitoring']);
  run('tar', ['-C', inHome('.'), '-xf', inHome('old.tar')]);
  const values = { ...VALUES, backup: {} };
  await mustHelm(['install', 'penstock', inHome('deploy', 'helm', 'penstock'), '--no-hooks'], EXAMPLE, values);
  await mustHelm(['upgrade', 'penstock', CHART, '--no-hooks', '--reuse-values']);
  const brokers = () => kubectl(['get', 'statefulset', 'penstock-broker', '-o', 'json']);
  expect(brokers()).toContain('sleep 30; kill -USR2 1');
  expect(brokers()).toContain('"terminationGracePeriodSeconds": 130');
  expect(brokers()).toMatch(/"REQUESTED_CORES".*requests\.cpu.*ActiveProcessorCount=\$\(REQUESTED_CORES\)/s);
  expect(kubectl(['get', 'deployment', 'penstock-control-plane', '-o', 'json'])).toContain('sleep 30');
  const priority = () =>
    kubectl(['get', 'priorityclass', /"priorityClassName": "(.*)"/.exec(brokers())?.[1] ?? '', '-o=jsonpath={.value}']);
  expect(priority()).toBe('1000000');
  const hooks = await mustHelm(['get', 'hooks', 'penstock']);
  expect(kubectl(['apply', '--dry-run=server', '-f', '-'], hooks)).toContain('pod/penstock-check');

  await mustHelm(['upgrade', 'penstock', CHART, '--no-hooks'], EXAMPLE, values, { broker: { priority: 7 } });
  expect(priority()).toBe('7');
  for (const broker of [{ priority: 0 }, { priorityClassName: 'own' }, { zones: { readNode: false } }])
    expect(await render({ broker })).not.toContain('kind: PriorityClass');
});
