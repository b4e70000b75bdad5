import { expect, type APIRequestContext } from '@playwright/test';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { join } from 'node:path';
import { home } from './stack.ts';

export interface CompanyProvider {
  issuer: string;
  clientId: string;
  secret: string;
  /** The password of every user. */
  password: string;
  stop: () => void;
}

/**
 * A tenant's identity provider: another realm of the stack's Keycloak, behind a relay on the one address that tenants may name.
 * `users` maps user names to the addresses that the provider claims for them.
 */
export async function companyProvider(request: APIRequestContext, redirectUri: string, users: Record<string, string>): Promise<CompanyProvider> {
  const keycloak = new URL(redirectUri);
  const sockets = new Set<Socket>();
  const relay = createServer((client) => {
    const server = connect(Number(keycloak.port), '127.0.0.1');
    for (const socket of [client, server]) sockets.add(socket.on('error', () => socket.destroy()));
    client.pipe(server).pipe(client);
  }).listen(0, '127.0.0.2');
  await once(relay, 'listening');
  const origin = `http://127.0.0.2:${String((relay.address() as AddressInfo).port)}`;
  const realm = `company-${Date.now().toString(36)}`;
  const provider = { issuer: `${origin}/realms/${realm}`, clientId: 'penstock', secret: 'the secret of the client', password: 'at the company' };

  const { keycloakAdmin } = JSON.parse(readFileSync(join(home(), 'secrets.json'), 'utf8')) as { keycloakAdmin: string };
  const granted = await request.post(`${keycloak.origin}/realms/master/protocol/openid-connect/token`, {
    form: { grant_type: 'password', client_id: 'admin-cli', username: 'admin', password: keycloakAdmin },
  });
  const { access_token: token } = (await granted.json()) as { access_token: string };
  const created = await request.post(`${keycloak.origin}/admin/realms`, {
    headers: { Authorization: `Bearer ${token}` },
    timeout: 180_000,
    data: {
      realm,
      enabled: true,
      attributes: { frontendUrl: origin },
      clients: [{ clientId: provider.clientId, secret: provider.secret, redirectUris: [redirectUri] }],
      users: Object.entries(users).map(([username, email]) => ({
        username,
        email,
        firstName: username,
        lastName: 'Example',
        enabled: true,
        emailVerified: true,
        credentials: [{ type: 'password', value: provider.password }],
      })),
    },
  });
  expect(created.status(), await created.text()).toBe(201);
  return {
    ...provider,
    stop: () => {
      relay.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}
