import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Browser } from '@playwright/test';
import { Key, UNLIMITED } from '../support/identities/keys.ts';
import { newFolder, start } from '../support/identities/programs.ts';
import { freePorts } from '../support/ports.ts';
import { addresses, nodeUrls } from '../support/stack.ts';
import { apiTenant, type Tenant } from '../support/tenants.ts';

export interface Account {
  login: { NATS_URL: string; NATS_CREDS: string };
  /** The address of each node. */
  nodes: string[];
  close(): Promise<void>;
}

/** Signs up, and changes nothing. */
export async function freeAccount(browser: Browser): Promise<Account & { tenant: Tenant }> {
  const tenant = await apiTenant(browser, 'applications');
  const login = { NATS_URL: addresses().client, NATS_CREDS: tenant.creds };
  return { login, nodes: nodeUrls(), tenant, close: () => tenant.context.close() };
}

/** The same with a credential from presets, whose reply subjects get aliases. They allow all that the applications do. */
export async function presetAccount(browser: Browser): Promise<Account> {
  const account = await freeAccount(browser);
  const { tenant } = account;
  const presets = [
    { kind: 'publish', subjects: ['>', '$JS.>', '$KV.>', '$O.>'] },
    { kind: 'subscribe', subjects: ['>'] },
  ];
  const path = `/accounts/${tenant.account}`;
  const group = await tenant.call<{ id: string }>('POST', `${path}/signing-key-groups`, {
    name: 'presets',
    template: { presets },
  });
  const { creds } = await tenant.call<{ creds: string }>('POST', `${path}/credentials`, {
    name: 'presets',
    signing_key_group_id: group.id,
  });
  writeFileSync(account.login.NATS_CREDS, creds);
  return account;
}

/** Starts one nats-server with an account and its credentials file. */
export async function referenceAccount(): Promise<Account> {
  const [operator, system, account] = [new Key('Operator'), new Key('Account'), new Key('Account')];
  const limits = { ...UNLIMITED, conn: -1 };
  const jetStream = { mem_storage: -1, disk_storage: -1 };
  const [port] = await freePorts(1);
  const cwd = newFolder();
  const login = { NATS_URL: `nats://127.0.0.1:${port}`, NATS_CREDS: join(cwd, 'user.creds') };
  writeFileSync(login.NATS_CREDS, account.creds());
  writeFileSync(
    join(cwd, 'server.conf'),
    `listen: "127.0.0.1:${port}"
    jetstream { store_dir: store }
    operator: ${operator.issue(operator, {})}
    system_account: ${system.publicKey}
    resolver: MEMORY
    resolver_preload {
      ${system.publicKey}: ${operator.issue(system, { limits })}
      ${account.publicKey}: ${operator.issue(account, { limits: { ...limits, ...jetStream } })}
    }`,
  );
  const server = await start('nats-server', ['-c', 'server.conf'], { cwd });
  return { login, nodes: [login.NATS_URL], close: server.stop };
}
