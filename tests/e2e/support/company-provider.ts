import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { keycloakAdmin } from './keycloak.ts';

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
export async function companyProvider(redirectUri: string, users: Record<string, string>): Promise<CompanyProvider> {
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
  const provider = {
    issuer: `${origin}/realms/${realm}`,
    clientId: 'penstock',
    secret: 'the secret of the client',
    password: 'at the company',
  };

  await keycloakAdmin('POST', '/realms', {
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
  });
  return {
    ...provider,
    stop: () => {
      relay.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}
