import { generateKeyPairSync, sign } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { nowSeconds, signedToken } from './keys.ts';

export const AUDIENCE = 'nats';

export interface TokenIssuer {
  url: string;
  token(user: string, claims?: object): string;
}

/** An OIDC issuer that signs any claims, for bad tokens and for many users. It ends with the process. */
export async function tokenIssuer(): Promise<TokenIssuer> {
  const { publicKey, privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
  const server = createServer().listen(0, '127.0.0.1').unref();
  await once(server, 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  // One document serves as both the discovery document and the key set.
  const document = JSON.stringify({ issuer: url, jwks_uri: url, keys: [publicKey.export({ format: 'jwk' })] });
  server.on('request', (_, response) => response.end(document));
  return {
    url,
    token: (sub, claims) =>
      signedToken({ alg: 'RS256' }, { iss: url, aud: AUDIENCE, sub, exp: nowSeconds() + 3600, ...claims }, (text) =>
        sign('sha256', text, privateKey),
      ),
  };
}
