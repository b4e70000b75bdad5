import { cpSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { keycloakAdmin, keycloakUrl, requestToken } from '../keycloak.ts';
import { freePorts } from '../ports.ts';
import { root } from '../stack.ts';
import type { Callout } from './callout.ts';
import { newFolder, type Running, start } from './programs.ts';
import { AUDIENCE } from './token-issuer.ts';

const clientId = 'notes';

export interface Realm {
  issuer: string;
  /** The address that the realm's client redirects to. */
  page: URL;
  user: { id: string; username: string; password: string };
  token(): Promise<string>;
}

/** A Keycloak realm with one user, and the client that the examples' README describes. */
export async function notesRealm(): Promise<Realm> {
  const realm = `notes-${crypto.randomUUID()}`;
  const page = new URL(`http://localhost:${(await freePorts(1))[0]}/`);
  const [id, username, password] = [crypto.randomUUID(), 'alice', crypto.randomUUID()];
  const audience = {
    name: 'audience',
    protocol: 'openid-connect',
    protocolMapper: 'oidc-audience-mapper',
    config: { 'included.custom.audience': AUDIENCE, 'access.token.claim': 'true' },
  };
  await keycloakAdmin('POST', '/realms', {
    realm,
    enabled: true,
    clients: [
      {
        clientId,
        publicClient: true,
        directAccessGrantsEnabled: true,
        redirectUris: [page],
        webOrigins: ['+'],
        protocolMappers: [audience],
      },
    ],
    users: [
      {
        id,
        username,
        email: 'alice@example.com',
        firstName: 'Alice',
        lastName: 'Example',
        enabled: true,
        credentials: [{ type: 'password', value: password }],
      },
    ],
  });
  const token = async () => {
    const granted = await requestToken(realm, { grant_type: 'password', client_id: clientId, username, password });
    return ((await granted.json()) as { access_token: string }).access_token;
  };
  return { issuer: `${keycloakUrl()}/realms/${realm}`, page, user: { id, username, password }, token };
}

/** Serves the browser example with the console's Vite. */
export function servePage({ issuer, page }: Realm, { websocket, sentinel }: Callout): Promise<Running> {
  const cwd = newFolder();
  for (const file of ['index.html', 'main.mjs', 'package.json'])
    cpSync(join(root, 'docs/examples/browser', file), join(cwd, file));
  writeFileSync(join(cwd, 'settings.json'), JSON.stringify({ issuer, clientId, websocket, sentinel }));
  mkdirSync(join(cwd, 'node_modules'));
  for (const name of ['@nats-io', 'oidc-client-ts'])
    symlinkSync(join(root, 'tests/e2e/node_modules', name), join(cwd, 'node_modules', name));
  return start(join(root, 'web-console/node_modules/.bin/vite'), ['--port', page.port, '--strictPort'], {
    cwd,
    env: { PATH: process.env.PATH },
  });
}
