import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { NatsConnection } from '@nats-io/transport-node';
import type { Browser, Page } from '@playwright/test';
import { staffPage } from '../../support/billing.ts';
import { home } from '../../support/stack.ts';
import { expect, type Tenant, tenant } from '../../support/tenants.ts';
import { assignPro, connector, nodePorts, times } from '../load.ts';
import { call, failed, say } from './calls.ts';

/** As many as the Pro plan allows. */
const ACCOUNTS_PER_ORGANIZATION = 50;
const AT_ONCE = 8;

export interface Account {
  id: string;
  token: string;
  /** When its stream and consumer were there, in milliseconds since the epoch. */
  made: number;
  /** Kept only for active accounts. */
  creds?: string;
}

interface Organization {
  token: string;
  project: string;
  firstAccount: string;
}
interface Bootstrap {
  state: string;
  project_id: string;
  account_id: string;
}
interface Identified {
  id: string;
}

const file = () => join(home(), 'bench-accounts.jsonl');

/** The accounts that this run and earlier ones have made in the home. */
export function population(): Account[] {
  if (!existsSync(file())) return [];
  return readFileSync(file(), 'utf8')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as Account);
}

/** Successive values of `turn` go through the nodes. */
export function connect(creds: string, turn: number): Promise<NatsConnection> {
  const nodes = nodePorts().map(({ client }) => `nats://127.0.0.1:${client}`);
  return connector(creds, nodes[turn % nodes.length])();
}

/** Adds accounts through the public API, each with a stream of three replicas, a consumer and a message. */
export async function grow(browser: Browser, size: number): Promise<void> {
  const before = population().length;
  if (before >= size) return;
  const owner = await tenant(browser, 'tenants');
  const staff = await staffPage(browser);
  await Promise.all([owner.page.goto('about:blank'), staff.goto('about:blank')]);
  const organizations: Organization[] = [];
  for (let n = before; n < size; n += ACCOUNTS_PER_ORGANIZATION) {
    organizations.push(await organization(owner, staff, `tenant ${n}`));
  }
  await Promise.all([owner.context.close(), staff.context().close()]);
  say(`${organizations.length} new organisations`);
  const places = organizations.flatMap((org) =>
    Array.from({ length: ACCOUNTS_PER_ORGANIZATION }, (_, place) => ({ org, place })),
  );
  await times(size - before, AT_ONCE, async (n) => {
    const next = places[n];
    if (next) await addAccount(next.org, next.place, before + n).catch(failed);
    if ((before + n + 1) % 250 === 0) say(`${before + n + 1} of ${size} accounts`);
  });
}

async function organization(owner: Tenant, staff: Page, name: string): Promise<Organization> {
  const { id } = await owner.call<Identified>('POST', '/orgs', { name });
  await assignPro(staff, owner, id);
  const robot = await owner.call<Identified>('POST', `/orgs/${id}/service-accounts`, { name: 'bench' });
  await owner.call('POST', `/orgs/${id}/role-assignments`, { principal_id: robot.id, role: 'owner' });
  const { secret: token } = await owner.call<{ secret: string }>('POST', `/service-accounts/${robot.id}/tokens`, {
    name: 'bench',
    scopes: ['*'],
  });
  const { project_id, account_id } = await bootstrapped(owner);
  return { token, project: project_id, firstAccount: account_id };
}

/** Waits for the first project and account of the owner's newest organisation, which are made in the background. */
export async function bootstrapped(owner: Tenant): Promise<Bootstrap> {
  const setUp = async () =>
    (await owner.call<{ onboarding: { bootstrap: Bootstrap } }>('GET', '/me')).onboarding.bootstrap;
  await expect.poll(async () => (await setUp()).state, { intervals: [50] }).toBe('ready');
  return setUp();
}

/** A tenth of the accounts make their first request through the REST API, and the others with a client, on each node in turn. */
async function addAccount({ token, project, firstAccount }: Organization, place: number, n: number): Promise<void> {
  const id =
    place === 0
      ? firstAccount
      : (await call<Identified>(token, `/projects/${project}/accounts`, { name: `account-${n}` })).id;
  const stream = { name: 'S', subjects: ['s'], num_replicas: 3 };
  const account: Account = { id, token, made: 0 };
  if (n % 10 === 4) {
    await call(token, `/accounts/${id}/streams`, stream);
    await call(token, `/accounts/${id}/streams/S/consumers`, { name: 'C', ack_policy: 'explicit' });
    await call(token, `/accounts/${id}/messages`, { subject: 's', payload: 'first' });
  } else {
    const { creds } = await call<{ creds: string }>(token, `/accounts/${id}/credentials`, { name: 'client' });
    if (n % 10 === 9) account.creds = creds;
    const client = await connect(creds, n);
    try {
      await ask(client, '$JS.API.STREAM.CREATE.S', stream);
      await ask(client, '$JS.API.CONSUMER.CREATE.S.C', {
        stream_name: 'S',
        config: { durable_name: 'C', ack_policy: 'explicit' },
      });
      await ask(client, 's', { text: 'first' });
    } finally {
      await client.close();
    }
  }
  account.made = Date.now();
  appendFileSync(file(), `${JSON.stringify(account)}\n`, { mode: 0o600 });
}

/** One JetStream request with the clients' usual time-out, and without their retries. */
export async function ask(client: NatsConnection, subject: string, body: object): Promise<void> {
  const answer = await client.request(subject, JSON.stringify(body), { timeout: 5000 });
  if (answer.json<{ error?: object }>().error) throw new Error(`${subject}: ${answer.string()}`);
}
