// What the chart leaves to the operator: PostgreSQL, Keycloak, a mail server, certificates and the Secret.
import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from '@playwright/test';
import { root } from '../../support/stack.ts';
import { apply, OUTSIDE } from './cluster.ts';
import { answers, certificate, daemon, inHome, once, run, secret } from './machine.ts';
import { HOSTS, serviceHost, SMTP_PORT } from './network.ts';

export const KEYCLOAK_URL = `https://${HOSTS.keycloak}:8443`;
export const MAIL_URL = 'http://127.0.0.1:8025';
const SMALL_JVM = ['-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1'];

/** The entries of the Secret, each in the encoding that docs/operations/kubernetes.md tells the operator to use. */
function documentedSecrets(): Record<string, string> {
  const page = readFileSync(join(root, 'docs', 'operations', 'kubernetes.md'), 'utf8');
  const loops = [...page.matchAll(/for key in ([^;]+); do\s+openssl rand -(base64|hex)/g)];
  return Object.fromEntries(
    loops.flatMap(([, keys = '', encoding]) =>
      (keys.match(/[a-z-]+/g) ?? []).map((key) => [key, secret(key, encoding as BufferEncoding)]),
    ),
  );
}

export function makeSecrets(): void {
  const generic = (name: string, stringData: object) => ({
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name },
    stringData,
  });
  apply(
    generic('penstock-secrets', {
      ...documentedSecrets(),
      'keycloak-admin': secret('keycloak-admin'),
      // Without quotes, a node would read this as a number with a wrong unit.
      'cluster-password': `12${secret('cluster-password')}`,
    }),
    generic('penstock-ca', { 'ca.crt': readFileSync(inHome('ca.crt'), 'utf8') }),
    tlsSecret('public', [HOSTS.nats]),
    tlsSecret('control-plane', [HOSTS.console]),
    tlsSecret('broker', [serviceHost('penstock-broker'), `*.${serviceHost('penstock-broker')}`]),
    ...['account-service', 'billing'].map((name) => tlsSecret(name, [serviceHost(`penstock-${name}`)])),
  );
}

/** The Secret of a certificate. Another `issue` gives another certificate. */
export function tlsSecret(name: string, hosts: string[], issue = name): object {
  const { cert, key } = certificate(issue, hosts);
  const stringData = { 'tls.crt': readFileSync(cert, 'utf8'), 'tls.key': readFileSync(key, 'utf8') };
  return {
    apiVersion: 'v1',
    kind: 'Secret',
    type: 'kubernetes.io/tls',
    metadata: { name: `penstock-${name}-tls` },
    stringData,
  };
}

export function psql(database: string, sql: string, ...variables: string[]): string {
  const args = ['-X', '-At', '-h', '127.0.0.1', '-U', 'postgres', '-d', database, '-v', 'ON_ERROR_STOP=1'];
  return run('psql', [...args, ...variables.flatMap((variable) => ['-v', variable])], sql).trim();
}

/** From the zones, PostgreSQL accepts only TLS. */
export async function startPostgres(): Promise<void> {
  const data = inHome('postgres');
  const { cert, key } = certificate('database', [HOSTS.database]);
  // PostgreSQL refuses to run as root; in a user namespace of its own, root is nobody.
  await once('initdb', () => {
    run('unshare', ['-U', 'initdb', '-D', data, '-U', 'postgres', '-E', 'UTF8', '--no-locale', '--no-sync']);
    writeFileSync(
      join(data, 'pg_hba.conf'),
      `host all all 127.0.0.1/32 trust\nhostssl all all ${OUTSIDE}/24 scram-sha-256\n`,
    );
  });
  const settings = [
    `listen_addresses=127.0.0.1,${OUTSIDE}`,
    'unix_socket_directories=',
    'max_connections=250',
    'ssl=on',
  ];
  const flags = [...settings, `ssl_cert_file=${cert}`, `ssl_key_file=${key}`].flatMap((setting) => ['-c', setting]);
  daemon('postgres', ['unshare', '-U', 'postgres', '-D', data, ...flags]);
  await expect(() => psql('postgres', 'select 1')).toPass({ timeout: 120_000 });
  await once('databases', makeDatabases);
}

function makeDatabases(): void {
  psql(
    'postgres',
    `create role keycloak login;
     create role account_service login password '${secret('account-service-database')}';
     create role penstock_backup login password '${secret('backup-database')}' bypassrls in role pg_read_all_data;
     create database keycloak owner keycloak;
     create database account_service owner account_service;
     create database control_plane;
     create database billing;`,
  );
  for (const service of ['control-plane', 'billing']) {
    psql(
      service.replace('-', '_'),
      readFileSync(join(root, service, 'src', 'main', 'sql', 'roles.sql'), 'utf8'),
      `owner_password=${secret(`${service}-database-owner`)}`,
      `app_password=${secret(`${service}-database`)}`,
    );
  }
}

/** A stock Keycloak with the theme and without a realm: the chart's hook makes that. */
export async function startKeycloak(): Promise<void> {
  const home = inHome('keycloak');
  await once('keycloak', () => {
    const unpacked = join(root, 'local-stack', 'target', 'keycloak');
    cpSync(join(unpacked, readdirSync(unpacked).find((name) => name.startsWith('keycloak-')) ?? ''), home, {
      recursive: true,
    });
    cpSync(join(root, 'control-plane', 'src', 'main', 'keycloak', 'theme'), join(home, 'themes'), { recursive: true });
  });
  const { cert, key } = certificate('keycloak', [HOSTS.keycloak]);
  const command = [
    ...[join(home, 'bin', 'kc.sh'), 'start', `--hostname=${KEYCLOAK_URL}`, `--http-host=${OUTSIDE}`, '--cache=local'],
    ...[
      `--https-certificate-file=${cert}`,
      `--https-certificate-key-file=${key}`,
      `--truststore-paths=${inHome('ca.crt')}`,
    ],
    ...['--db=postgres', '--db-url=jdbc:postgresql://127.0.0.1/keycloak', '--db-username=keycloak'],
  ];
  daemon('keycloak', command, {
    JAVA_OPTS: ['-Xmx512m', ...SMALL_JVM].join(' '),
    KC_BOOTSTRAP_ADMIN_USERNAME: 'admin',
    KC_BOOTSTRAP_ADMIN_PASSWORD: secret('keycloak-admin'),
  });
  await expect
    .poll(() => answers(`${KEYCLOAK_URL}/realms/master`), { message: 'Keycloak', timeout: 900_000 })
    .toBe(true);
}

export function startMail(): void {
  const jar = join(root, 'local-stack', 'target', 'penstock-local-stack.jar');
  daemon('mail', [
    ...[join(process.env.JAVA_HOME ?? '', 'bin', 'java'), '-Xmx64m', ...SMALL_JVM, '-jar', jar, 'mail-sink'],
    ...[`--smtp-port=${SMTP_PORT}`, `--web-port=${new URL(MAIL_URL).port}`, `--folder=${inHome('mail')}`],
  ]);
}
