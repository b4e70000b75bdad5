import { expect, test } from '@playwright/test';
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { keycloakAdmin, keycloakUrl } from '../support/keycloak.ts';
import { home, penstock, status } from '../support/stack.ts';

function check(replicas: number, secret?: string) {
  const { adminClient } = JSON.parse(readFileSync(join(home(), 'secrets.json'), 'utf8')) as { adminClient: string };
  const flags = ['--url', keycloakUrl(), '--public-url', status().console, '--replicas', String(replicas)];
  const env = { ...process.env, PENSTOCK_HOME: home(), PENSTOCK_CONTROL_PLANE_CLIENT_SECRET: secret ?? adminClient };
  return spawnSync(penstock, ['admin', 'check', ...flags], { env, encoding: 'utf8' });
}

test.afterEach(async () => {
  expect(await keycloakAdmin('GET', '/realms/penstock/users?email=penstock.invalid')).toBe('[]');
});

test('the check goes from a login to a stored message', () => {
  const result = check(1);
  expect(result.stdout).toMatch(/ok +read the stored message/);
  expect(result.status, result.stdout).toBe(0);
});

test('the check names the step that failed, and still deletes its tenant', () => {
  const result = check(5);
  expect(result.stdout).toMatch(/FAILED +create a stream: .*no suitable peers/);
  expect(result.stdout).toMatch(/ok +delete the account/);
  expect(result.status).toBe(1);
  expect(check(1, 'wrong').stdout).toContain('Keycloak refuses the credentials of penstock-control-plane');
});
