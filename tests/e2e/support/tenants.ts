import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect, credsAuthenticator, type NatsConnection } from '@nats-io/transport-node';
import { type APIResponse, type Browser, type BrowserContext, expect, type Page, test as base } from '@playwright/test';
import { nats, type Outcome, store } from './nats.ts';
import { person, type Person, signUp, signUpByApi } from './person.ts';
import { addresses } from './stack.ts';

/** Somebody signed in, with the account the sign-up made and a credential for the broker. */
export class Tenant {
  constructor(
    readonly who: Person,
    readonly context: BrowserContext,
    readonly page: Page,
    readonly account: string,
    private csrf: string,
    readonly creds: string,
  ) {}

  /** An address of the account in the console. */
  url(path: string): string {
    return `${addresses().console}/accounts/${this.account}${path}`;
  }

  async goto(path: string): Promise<Page> {
    await this.page.goto(this.url(path));
    return this.page;
  }

  /** Opens a page of the account's organisation. */
  async gotoOrg(path: string): Promise<Page> {
    const { organization_id: org } = await this.call<{ organization_id: string }>('GET', `/accounts/${this.account}`);
    await this.page.goto(`${addresses().console}/orgs/${org}${path}`);
    return this.page;
  }

  /** A call of the API as this person, for what a test only needs to be there. */
  async call<T>(method: 'GET' | 'POST' | 'PATCH' | 'PUT', path: string, data?: object): Promise<T> {
    const answer = await this.page.request.fetch(`${addresses().api}${path}`, {
      method,
      headers: { 'X-CSRF-Token': this.csrf, Origin: addresses().console, ...(method === 'POST' ? { 'Idempotency-Key': crypto.randomUUID() } : {}) },
      ...(data ? { data } : {}),
    });
    return read<T>(answer);
  }

  /** Changes an object, whatever its version. */
  async change(path: string, data: object): Promise<void> {
    const headers = { 'X-CSRF-Token': this.csrf, Origin: addresses().console, 'If-Match': '*' };
    await expect(await this.page.request.patch(`${addresses().api}${path}`, { headers, data })).toBeOK();
  }

  async delete(path: string): Promise<void> {
    const headers = { 'X-CSRF-Token': this.csrf, Origin: addresses().console, 'If-Match': '*' };
    await expect(await this.page.request.delete(`${addresses().api}${path}`, { headers })).toBeOK();
  }

  async renewCsrfToken(): Promise<void> {
    this.csrf = (await this.call<{ csrf_token: string }>('GET', '/me')).csrf_token;
  }

  /** A connection to the broker with this tenant's credential. */
  connect(): Promise<NatsConnection> {
    return connect({ servers: addresses().client, authenticator: credsAuthenticator(readFileSync(this.creds)), timeout: 10_000 });
  }

  /** The nats CLI with this tenant's credential. */
  nats(...args: string[]): Promise<Outcome> {
    return nats(addresses().client, this.creds, ...args);
  }

  /** Publishes one message to a stream. */
  store(subject: string, text: string): Promise<void> {
    return store(addresses().client, this.creds, subject, text);
  }

  /** The nats CLI; fails when the command does. */
  async must(...args: string[]): Promise<string> {
    const { code, output } = await this.nats(...args);
    expect(code, output).toBe(0);
    return output;
  }
}

async function read<T>(answer: APIResponse): Promise<T> {
  const text = await answer.text();
  expect(answer.ok(), text).toBe(true);
  return JSON.parse(text) as T;
}

/** A tenant who signed up in the console and has the account open there. */
export function tenant(browser: Browser, name: string): Promise<Tenant> {
  return newTenant(browser, name, (page, who) => signUp(page, who, 'code'));
}

/** A tenant who signed up through the API, which is cheaper. The page is signed in and blank. */
export function apiTenant(browser: Browser, name: string): Promise<Tenant> {
  return newTenant(browser, name, signUpByApi);
}

async function newTenant(browser: Browser, name: string, register: (page: Page, who: Person) => Promise<string>): Promise<Tenant> {
  const context = await browser.newContext({ viewport: { width: 1440, height: 900 } });
  context.setDefaultTimeout(60_000);
  const page = await context.newPage();
  const who = person(name);
  const account = await register(page, who);
  const me = await read<{ csrf_token: string }>(await page.request.get(`${addresses().api}/me`));
  const file = join(mkdtempSync(join(tmpdir(), 'penstock-tenant-')), `${name}.creds`);
  const made = new Tenant(who, context, page, account, me.csrf_token, file);
  const issued = await made.call<{ creds: string }>('POST', `/accounts/${account}/credentials`, { name: 'tests' });
  writeFileSync(file, issued.creds, { mode: 0o600 });
  return made;
}

/** What arrives on a subject, as "subject payload"; the broker knows of the subscription when this answers. */
export async function listen(client: NatsConnection, subject: string): Promise<string[]> {
  const seen: string[] = [];
  client.subscribe(subject, {
    callback: (error, message) => {
      seen.push(error ? String(error) : `${message.subject} ${message.string()}`);
    },
  });
  await client.flush();
  return seen;
}

interface Tenants {
  /** Owns the organisation the tests are about. */
  owner: Tenant;
  /** Of another organisation; becomes a member, and imports. */
  guest: Tenant;
  /** Has nothing to do with either. */
  stranger: Tenant;
}

// Made once for all files, when the first test asks.
export const test = base.extend<{ blankPages: undefined }, Tenants>({
  // An open console page would keep polling and drawing during later tests. A failed test keeps its pages for the screenshots.
  blankPages: [
    async ({ browser }, use, info) => {
      await use(undefined);
      if (info.status !== 'passed') return;
      for (const page of browser.contexts().flatMap((context) => context.pages())) await page.goto('about:blank');
    },
    { auto: true },
  ],
  owner: [
    async ({ browser }, use) => {
      const made = await apiTenant(browser, 'owner');
      await use(made);
      await made.context.close();
    },
    { scope: 'worker', timeout: 300_000 },
  ],
  guest: [
    async ({ browser }, use) => {
      const made = await apiTenant(browser, 'guest');
      await use(made);
      await made.context.close();
    },
    { scope: 'worker', timeout: 300_000 },
  ],
  stranger: [
    async ({ browser }, use) => {
      const made = await apiTenant(browser, 'stranger');
      await use(made);
      await made.context.close();
    },
    { scope: 'worker', timeout: 300_000 },
  ],
});

export { expect };

/** Types the name that a destructive act asks for, and confirms it. */
export async function confirmByName(page: Page, act: string, name: string): Promise<void> {
  const dialog = page.getByRole('dialog');
  const button = dialog.getByRole('button', { name: act });
  await expect(button).toHaveAttribute('aria-disabled', 'true');
  await dialog.getByLabel(/to go on/).fill(name);
  await expect(button).not.toHaveAttribute('aria-disabled');
  await button.click();
  await expect(dialog).toBeHidden();
}
