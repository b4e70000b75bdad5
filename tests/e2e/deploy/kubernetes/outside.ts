// What the chart leaves to the operator: PostgreSQL, Keycloak, a mail server and a registry.
import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from '@playwright/test';
import { root } from '../../support/stack.ts';
import { haproxy } from './balancer.ts';
import { OUTSIDE } from './cluster.ts';
import { answers, certificate, daemon, inHome, once, run, secret } from './machine.ts';
import { HOSTS } from './network.ts';

export const KEYCLOAK_URL = `https://${HOSTS.keycloak}:8443`;
export const MAIL_URL = 'http://127.0.0.1:8025';
const SMTP_PORT = 1025;
const SMALL_JVM = ['-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1'];

export function psql(sql: string): string {
  return run('psql', ['-X', '-At', '-h', '127.0.0.1', '-U', 'postgres', '-v', 'ON_ERROR_STOP=1'], sql).trim();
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
      `host all all 127.0.0.1/32 trust\nhostssl all all 10.0.0.0/8 scram-sha-256\n`,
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
  await expect(() => psql('select 1')).toPass({ timeout: 120_000 });
  await once('databases', () =>
    psql(`alter role postgres password '${secret('postgres')}';
          create role keycloak login password '${secret('keycloak-database')}';
          create database keycloak owner keycloak;`),
  );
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

export function startRegistry(): void {
  const { cert, key } = certificate('registry', [HOSTS.registry]);
  const config = {
    ...{ version: '0.1', log: { level: 'warn' }, storage: { filesystem: { rootdirectory: inHome('registry') } } },
    http: { addr: `${OUTSIDE}:443`, tls: { certificate: cert, key } },
  };
  writeFileSync(inHome('registry.json'), JSON.stringify(config));
  daemon('registry', ['docker-registry', 'serve', inHome('registry.json')]);
}

export async function startMail(): Promise<void> {
  const { cert, key } = certificate('mail', [HOSTS.mail]);
  writeFileSync(inHome('mail.pem'), readFileSync(cert, 'utf8') + readFileSync(key, 'utf8'));
  await haproxy('mail-tls', [
    'listen mail',
    `bind ${OUTSIDE}:465 ssl crt ${inHome('mail.pem')}`,
    `server sink 127.0.0.1:${SMTP_PORT}`,
  ]);
  const jar = join(root, 'local-stack', 'target', 'penstock-local-stack.jar');
  daemon('mail', [
    ...[join(process.env.JAVA_HOME ?? '', 'bin', 'java'), '-Xmx64m', ...SMALL_JVM, '-jar', jar, 'mail-sink'],
    ...[`--smtp-port=${SMTP_PORT}`, `--web-port=${new URL(MAIL_URL).port}`, `--folder=${inHome('mail')}`],
  ]);
}
