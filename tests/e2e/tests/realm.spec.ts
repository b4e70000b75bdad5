import { expect, test } from '@playwright/test';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { keycloakAdmin, keycloakPassword, keycloakUrl, requestToken } from '../support/keycloak.ts';
import { home, penstock, root } from '../support/stack.ts';

const PASSWORD = 'chosen in the first release';

function apply(realm: string): string {
  const flags = ['--url', keycloakUrl(), '--realm', realm, '--public-url', 'https://new.example'];
  const env = {
    ...process.env,
    PENSTOCK_HOME: home(),
    PENSTOCK_KEYCLOAK_ADMIN_PASSWORD: keycloakPassword(),
    PENSTOCK_CONSOLE_CLIENT_SECRET: 'new-console',
    PENSTOCK_CONTROL_PLANE_CLIENT_SECRET: 'new-control-plane',
  };
  return execFileSync(penstock, ['admin', 'realm', 'apply', ...flags], { env, encoding: 'utf8' });
}

test("realm apply upgrades the first release's realm, keeps its people and policy, and can be repeated", async () => {
  const realm = `released-${Date.now().toString(36)}`;
  const released = readFileSync(join(root, 'tests/releases/096f7c5/realm.json'), 'utf8')
    .replaceAll('${PENSTOCK_PUBLIC_URL}', 'https://old.example')
    .replace(/\$\{PENSTOCK_\w+_SECRET}/g, 'old');
  await keycloakAdmin('POST', '/realms', { ...(JSON.parse(released) as object), realm, failureFactor: 3 });
  const username = 'early@example.com';
  await keycloakAdmin('POST', `/realms/${realm}/users`, {
    username,
    email: username,
    enabled: true,
    credentials: [{ type: 'password', value: PASSWORD }],
  });

  const changes = apply(realm);
  for (const change of [
    'role penstock-staff',
    'brackets and signs in names',
    'mapper penstock provider',
    'manage-identity-providers',
    'flow penstock-link-by-password',
  ]) {
    expect(changes).toContain(change);
  }
  expect(apply(realm)).toBe(`The realm ${realm} was up to date.\n`);

  const signIn = async (secret: string) =>
    (
      await requestToken(realm, {
        grant_type: 'password',
        client_id: 'penstock-console',
        client_secret: secret,
        username,
        password: PASSWORD,
      })
    ).status;
  expect([await signIn('new-console'), await signIn('old')]).toEqual([200, 401]);
  const settings = await keycloakAdmin('GET', `/realms/${realm}`);
  expect(JSON.parse(settings)).toMatchObject({ failureFactor: 3 });
  expect(settings + (await keycloakAdmin('GET', `/realms/${realm}/clients`))).not.toContain('old.example');
});
