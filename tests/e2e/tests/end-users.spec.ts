import { readFileSync } from 'node:fs';
import { AckPolicy, jetstream, jetstreamManager } from '@nats-io/jetstream';
import { type Authenticator, type NatsConnection, wsconnect } from '@nats-io/nats-core';
import { Objm } from '@nats-io/obj';
import { expect, test } from '@playwright/test';
import { UNLIMITED } from '../support/identities/keys.ts';
import { logIn, registerKey, type Signer, signedUser, UNSCOPED, untilSynced } from '../support/identities/signer.ts';
import { addresses } from '../support/stack.ts';
import { apiTenant, type Tenant } from '../support/tenants.ts';

const PRESETS = [
  { kind: 'inbox' },
  { kind: 'subscribe', subjects: ['users.{{tag(id)}}.>'] },
  { kind: 'consume', stream: 'EVENTS' },
  { kind: 'read_objects', bucket: 'pictures' },
];

type Open = (servers: string, id: string, authenticator: Authenticator) => Promise<NatsConnection>;

type Follow = (
  connection: NatsConnection,
  id: string,
  seen: number,
  show: (text: string, seq: number) => void,
) => Promise<void>;

let shop: Tenant;
let users: Signer & { group: string };
let backend: NatsConnection;
const open: NatsConnection[] = [];

/** A function that the guide prints. */
function fromGuide(name: string): unknown {
  const guide = readFileSync(new URL('../../../docs/guide/end-users.md', import.meta.url), 'utf8');
  const code = new RegExp(`^(async )?function ${name}[^]*?^}`, 'm').exec(guide)?.[0] ?? '';
  const define = new Function('jetstream', 'wsconnect', `return ${code}`) as (...imports: unknown[]) => unknown;
  return define(jetstream, wsconnect);
}

async function tab(id: string): Promise<NatsConnection> {
  const connection = await (fromGuide('open') as Open)(addresses().websocket, id, signedUser(users, id));
  open.push(connection);
  return connection;
}

const publish = (id: string, text: string) => jetstream(backend).publish(`users.${id}.events`, text);

test.beforeAll(async ({ browser }) => {
  shop = await apiTenant(browser, 'end-users');
  backend = await logIn(signedUser(await registerKey(shop, UNSCOPED), 'backend', UNLIMITED));
  users = await registerKey(shop, { template: { presets: PRESETS } });
  const manager = await jetstreamManager(backend);
  await manager.streams.add({ name: 'EVENTS', subjects: ['users.>'] });
  await manager.consumers.add('EVENTS', { durable_name: 'backend', ack_policy: AckPolicy.Explicit });
});

test.afterEach(() => Promise.all(open.splice(0).map((connection) => connection.close())));

test.afterAll(async () => {
  await backend.close();
  await shop.context.close();
});

test('a page gets each of its events once, across a reconnect and a reload', async () => {
  const shown: string[] = [];
  let seen = 0;
  const follow = (connection: NatsConnection): void => {
    (fromGuide('follow') as Follow)(connection, 'alice', seen, (text, seq) => {
      shown.push(text);
      seen = seq;
    }).catch((error: unknown) => connection.isClosed() || shown.push(String(error)));
  };
  await publish('alice', 'before');
  await publish('bob', 'secret');
  const first = await tab('alice');
  follow(first);
  await expect.poll(() => shown).toEqual(['before']);

  await first.reconnect();
  await publish('alice', 'while away');
  await expect.poll(() => shown).toEqual(['before', 'while away']);

  await first.close();
  await publish('alice', 'while closed');
  follow(await tab('alice'));
  await publish('alice', 'live');
  await expect.poll(() => shown).toEqual(['before', 'while away', 'while closed', 'live']);
});

test("a user reaches neither another's events nor the backend's consumer, and cannot take all consumers", async () => {
  await publish('bob', 'secret');
  const connection = await tab('carol');
  const { consumers } = jetstream(connection);
  await expect(consumers.get('EVENTS', { filter_subjects: 'users.bob.>' })).rejects.toThrow(/may subscribe to/);
  await expect(consumers.get('EVENTS')).rejects.toThrow(/may subscribe to/);
  await expect(consumers.get('EVENTS', 'backend')).rejects.toThrow(/consumer not found/);
  const pulled = await connection.request('$JS.API.CONSUMER.MSG.NEXT.EVENTS.backend').catch(() => null);
  expect(pulled?.string() ?? '').toBe('');
  expect(await (await jetstreamManager(backend)).consumers.info('EVENTS', 'backend')).toMatchObject({
    delivered: { consumer_seq: 0 },
  });

  const burst = await Promise.allSettled(
    Array.from({ length: 40 }, () => consumers.get('EVENTS', { filter_subjects: 'users.carol.>' })),
  );
  expect(burst.filter((one) => one.status === 'fulfilled')).toHaveLength(20);
  expect(String(burst.find((one) => one.status === 'rejected')?.reason)).toContain('this user may have 20');
  await jetstream(await tab('bob')).consumers.get('EVENTS', { filter_subjects: 'users.bob.>' });
});

test('a page reads more objects than its user may have watchers, in turn and at once', async () => {
  await (await new Objm(backend).create('pictures')).putBlob({ name: 'logo' }, Buffer.from('picture'));
  const pictures = await new Objm(await tab('frank')).open('pictures');
  const read = async () => Buffer.from((await pictures.getBlob('logo')) ?? []).toString();
  for (let i = 0; i < 30; i++) expect(await read()).toBe('picture');
  expect(new Set(await Promise.all(Array.from({ length: 30 }, read)))).toEqual(new Set(['picture']));
});

test('a user has ten connections by default, the tenant sees the refusal, and a lower bound applies at once', async () => {
  const tabs = await Promise.all(Array.from({ length: 10 }, () => tab('dave')));
  await expect(tab('dave')).rejects.toThrow(/maximum user connections exceeded/);
  await tab('erin');
  await expect
    .poll(async () => JSON.stringify(await shop.call('GET', `/accounts/${shop.account}/connection-events`)))
    .toContain('its signing-key group allows 10');
  await Promise.all(tabs.map((connection) => connection.flush()));

  await shop.change(`/signing-key-groups/${users.group}`, { template: { presets: PRESETS, connections: 3 } });
  await untilSynced(shop);
  await expect
    .poll(async () => {
      const page = await shop.call<{ data: { credential: { user_name: string } }[] }>(
        'GET',
        `/accounts/${shop.account}/connections`,
      );
      return page.data.filter((one) => one.credential.user_name === 'dave').length;
    })
    .toBe(3);
});
