import { generateKeyPairSync } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import Provider from 'oidc-provider';

export interface CertifiedProvider {
  issuer: string;
  clientId: string;
  secret: string;
  stop: () => void;
}

/**
 * A tenant's identity provider that is not Keycloak: the library oidc-provider, on the one address that tenants may name.
 * It requires PKCE and keeps the mail address out of the ID token. Every browser is signed in as the same member.
 */
export async function certifiedProvider(
  redirectUri: string,
  method: 'client_secret_basic' | 'client_secret_post',
): Promise<CertifiedProvider> {
  const server = createServer().listen(0, '127.0.0.2');
  await once(server, 'listening');
  const issuer = `http://127.0.0.2:${String((server.address() as AddressInfo).port)}`;
  // Basic authentication must encode these characters.
  const client = { clientId: 'urn:penstock', secret: 'a+b/c%41 d:e~&=' };
  const key = generateKeyPairSync('rsa', { modulusLength: 2048 }).privateKey.export({ format: 'jwk' });
  const provider = new Provider(issuer, {
    clients: [
      {
        client_id: client.clientId,
        client_secret: client.secret,
        redirect_uris: [redirectUri],
        token_endpoint_auth_method: method,
      },
    ],
    clientAuthMethods: [method],
    claims: { openid: ['sub', 'hd'], email: ['email'] },
    cookies: { keys: [crypto.randomUUID()] },
    features: { devInteractions: { enabled: false } },
    findAccount: (_, id) => ({
      accountId: id,
      claims: () => ({ sub: id, hd: 'company.example', email: 'member@company.example' }),
    }),
    jwks: { keys: [key] },
    pkce: { required: () => true },
    ttl: { AccessToken: 600, Grant: 600, IdToken: 600, Interaction: 600, Session: 600 },
  });

  async function signIn(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const accountId = 'company|Member 1';
    const grant = new provider.Grant({ accountId, clientId: client.clientId });
    grant.addOIDCScope('openid email');
    await provider.interactionFinished(request, response, {
      login: { accountId },
      consent: { grantId: await grant.save() },
    });
  }

  const protocol = provider.callback();
  server.on('request', (request, response) => {
    void (request.url?.startsWith('/interaction/') ? signIn(request, response) : protocol(request, response));
  });
  return {
    issuer,
    ...client,
    stop: () => {
      server.close().closeAllConnections();
    },
  };
}
