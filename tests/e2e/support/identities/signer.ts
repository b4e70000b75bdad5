import { type Authenticator, connect, type NatsConnection } from '@nats-io/transport-node';
import { expect } from '@playwright/test';
import { addresses } from '../stack.ts';
import type { Tenant } from '../tenants.ts';
import { Key } from './keys.ts';

const OWN_SUBJECTS = { allow: ['users.{{tag(id)}}.>'] };
export const PER_USER = { template: { publish: OWN_SUBJECTS, subscribe: OWN_SUBJECTS } };
export const UNSCOPED = { unscoped: true };

/** A signing key and the public key of its account. */
export interface Signer {
  key: Key;
  account: string;
}

export async function untilSynced(who: Tenant, account = who.account): Promise<void> {
  await expect.poll(() => who.call('GET', `/accounts/${account}`)).toMatchObject({ sync: { state: 'synced' } });
}

/** Registers a new tenant-held key, and waits until the broker has it. */
export async function registerKey(
  who: Tenant,
  scope: object,
  account = who.account,
): Promise<Signer & { group: string }> {
  const key = new Key('Account');
  const group = { name: key.publicKey.slice(0, 12).toLowerCase(), public_key: key.publicKey, ...scope };
  const { id } = await who.call<{ id: string }>('POST', `/accounts/${account}/signing-key-groups`, group);
  await untilSynced(who, account);
  return {
    key,
    group: id,
    account: (await who.call<{ public_key: string }>('GET', `/accounts/${account}`)).public_key,
  };
}

/** A new user whose name is also its tag `id`. */
export function signedUser(
  { key, account }: Signer,
  name: string,
  nats: object = {},
  claims: object = {},
): Authenticator {
  const user = new Key('User');
  const jwt = key.issue(user, { issuer_account: account, tags: [`id:${name}`], ...nats }, { name, ...claims });
  return (nonce = '') => ({ jwt, sig: user.sign(Buffer.from(nonce)).toString('base64url') });
}

/** One attempt at one server. */
export function logIn(authenticator: Authenticator, server = addresses().client): Promise<NatsConnection> {
  const servers = server.replace('localhost', '127.0.0.1');
  return connect({ servers, authenticator, reconnect: false, ignoreClusterUpdates: true, timeout: 30_000 });
}

/** Expects that a user receives what it publishes on its own subject. */
export async function expectEcho(client: NatsConnection, user: string, text = 'hello'): Promise<void> {
  const received: string[] = [];
  const subscription = client.subscribe(`users.${user}.echo`, { max: 1, timeout: 30_000 });
  client.publish(`users.${user}.echo`, text);
  for await (const message of subscription) received.push(message.string());
  expect(received).toEqual([text]);
}
