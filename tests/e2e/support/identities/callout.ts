import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createCurve, type KeyPair } from '@nats-io/nkeys';
import type { Authenticator } from '@nats-io/transport-node';
import { freePorts } from '../ports.ts';
import { addresses } from '../stack.ts';
import type { Tenant } from '../tenants.ts';
import { Key, UNLIMITED } from './keys.ts';
import { goProgram, newFolder, type Running, start } from './programs.ts';
import { registerKey, type Signer, UNSCOPED, untilSynced } from './signer.ts';
import { AUDIENCE } from './token-issuer.ts';

/** What the example service and its clients need to know of a broker. */
export interface Callout {
  client: string;
  websocket: string;
  sentinel: string;
  serviceCreds: string;
  xkey: KeyPair;
  answers: Signer;
  users: Signer;
}

export const exampleService = (): string => goProgram('docs/examples/go/callout');

export function tokenUser({ sentinel }: Callout, token: string): Authenticator {
  return () => ({ jwt: sentinel, auth_token: token });
}

export function startService(callout: Callout, issuer: string): Promise<Running> {
  const cwd = newFolder();
  writeFileSync(join(cwd, 'callout.creds'), callout.serviceCreds);
  writeFileSync(join(cwd, 'xkey.nk'), callout.xkey.getSeed());
  writeFileSync(join(cwd, 'callout.nk'), callout.answers.key.seed());
  writeFileSync(join(cwd, 'target.nk'), callout.users.key.seed());
  const env = {
    NATS_URL: callout.client,
    OIDC_ISSUER: issuer,
    OIDC_AUDIENCE: AUDIENCE,
    CALLOUT_ACCOUNT: callout.answers.account,
    TARGET_ACCOUNT: callout.users.account,
  };
  return start(exampleService(), [], { cwd, env });
}

/** Makes a second account, whose callout admits users to the tenant's first. `path` is the callout's in the REST API. */
export async function managedCallout(who: Tenant): Promise<Callout & { accountId: string; path: string }> {
  const { project_id: project } = await who.call<{ project_id: string }>('GET', `/accounts/${who.account}`);
  const { id } = await who.call<{ id: string }>('POST', `/projects/${project}/accounts`, {
    name: 'auth',
    limits: { connections: 5 },
  });
  const service = await who.call<{ creds: string; user: { id: string } }>('POST', `/accounts/${id}/credentials`, {
    name: 'callout',
  });
  const [answers, users] = await Promise.all([registerKey(who, UNSCOPED, id), registerKey(who, UNSCOPED)]);
  const xkey = createCurve();
  const path = `/accounts/${id}/auth-callout`;
  const { sentinel_jwt: sentinel } = await who.call<{ sentinel_jwt: string }>('PUT', path, {
    service_user_id: service.user.id,
    xkey: xkey.getPublicKey(),
    target_account_ids: [who.account],
  });
  await untilSynced(who, id);
  const { client, websocket } = addresses();
  return { client, websocket, sentinel, serviceCreds: service.creds, xkey, answers, users, accountId: id, path };
}

/** Starts a real nats-server with the same two accounts. */
export async function referenceCallout(): Promise<Callout & Running> {
  const [operator, service, xkey] = [new Key('Operator'), new Key('User'), createCurve()];
  const [system, auth, app] = [new Key('Account'), new Key('Account'), new Key('Account')];
  const answers = { key: new Key('Account'), account: auth.publicKey };
  const users = { key: new Key('Account'), account: app.publicKey };
  const limits = { ...UNLIMITED, conn: -1 };
  const authorization = {
    auth_users: [service.publicKey],
    allowed_accounts: [app.publicKey],
    xkey: xkey.getPublicKey(),
  };
  const [client, websocket] = (await freePorts(2)).map((port) => `127.0.0.1:${port}`);
  const file = join(newFolder(), 'server.conf');
  writeFileSync(
    file,
    `listen: "${client}"
    websocket { listen: "${websocket}", no_tls: true }
    authorization { timeout: 10 }
    operator: ${operator.issue(operator, {})}
    system_account: ${system.publicKey}
    resolver: MEMORY
    resolver_preload {
      ${system.publicKey}: ${operator.issue(system, { limits })}
      ${auth.publicKey}: ${operator.issue(auth, { limits, signing_keys: [answers.key.publicKey], authorization })}
      ${app.publicKey}: ${operator.issue(app, { limits, signing_keys: [users.key.publicKey] })}
    }`,
  );
  const nothing = { deny: ['>'] };
  return {
    ...(await start('nats-server', ['-c', file])),
    client: `nats://${client}`,
    websocket: `ws://${websocket}`,
    sentinel: auth.issue(new Key('User'), { ...UNLIMITED, bearer_token: true, pub: nothing, sub: nothing }),
    serviceCreds: auth.creds(service),
    xkey,
    answers,
    users,
  };
}
