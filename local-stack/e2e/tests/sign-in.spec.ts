import { expect, test, type Browser, type Page } from '@playwright/test';
import { createHmac } from 'node:crypto';
import { join } from 'node:path';
import { seriousFindings } from '../support/axe.ts';
import { companyProvider, type CompanyProvider } from '../support/company-provider.ts';
import { addresses } from '../support/stack.ts';
import { tenant, type Tenant } from '../support/tenants.ts';

interface Me {
  organizations: { id: string }[];
  sign_in: { sso_organization_id: string | null; second_factor: string };
}

test.describe.configure({ mode: 'serial' });

let owner: Tenant;
let org: string;
let provider: CompanyProvider | undefined;
const opened: Page[] = [];

test.beforeAll(async ({ browser }) => {
  owner = await tenant(browser, 'sign-in');
  org = (await me(owner.page)).organizations[0]?.id ?? '';
});

test.afterAll(async () => {
  provider?.stop();
  for (const page of [owner.page, ...opened]) await page.context().close();
});

async function me(page: Page): Promise<Me> {
  return (await (await page.request.get(`${addresses().api}/me`)).json()) as Me;
}

async function statusOf(page: Page, path: string): Promise<number> {
  return (await page.request.get(`${addresses().api}${path}`)).status();
}

async function newBrowser(browser: Browser, path: string): Promise<Page> {
  const page = await (await browser.newContext()).newPage();
  opened.push(page);
  await page.goto(`${addresses().console}${path}`);
  return page;
}

/** Fills in the sign-in form of Penstock's realm, or of the company's. */
async function submit(page: Page, realm: 'penstock' | 'company', name: string, password: string): Promise<void> {
  await page.waitForURL(new RegExp(`/realms/${realm}[^/]*/(protocol|login-actions)/`));
  await page.locator('input[name=username]').fill(name);
  await page.locator('input[name=password]').fill(password);
  await page.locator('#kc-login').click();
}

/** Checks the page with axe. With PENSTOCK_SHOTS, also saves pictures of it in that folder. */
async function look(page: Page, name: string): Promise<void> {
  expect(await seriousFindings(page)).toEqual([]);
  const folder = process.env.PENSTOCK_SHOTS;
  if (!folder) return;
  for (const width of [390, 1440]) {
    for (const colorScheme of ['dark', 'light'] as const) {
      await page.setViewportSize({ width, height: 900 });
      await page.emulateMedia({ colorScheme });
      await page.screenshot({
        path: join(folder, `${name}-${String(width)}-${colorScheme}.png`),
        animations: 'disabled',
      });
    }
  }
}

/** What an authenticator app shows, by RFC 6238. */
function appCode(secret: string): string {
  const bits = secret
    .replace(/\s/g, '')
    .replace(/./g, (letter) => 'ABCDEFGHIJKLMNOPQRSTUVWXYZ234567'.indexOf(letter).toString(2).padStart(5, '0'));
  const key = Buffer.from((bits.match(/.{8}/g) ?? []).map((byte) => parseInt(byte, 2)));
  const step = Buffer.alloc(8);
  step.writeBigUInt64BE(BigInt(Math.floor(Date.now() / 30_000)));
  const mac = createHmac('sha1', key).update(step).digest();
  return String((mac.readUInt32BE(mac.readUInt8(19) & 15) & 0x7fffffff) % 1_000_000).padStart(6, '0');
}

test('an organisation signs in through its own provider, and requires it', async ({ browser }) => {
  const { page, who } = owner;
  const other = await owner.call<{ id: string }>('POST', '/orgs', { name: 'Another' });
  const sso = await owner.call<{ redirect_uri: string }>('GET', `/orgs/${org}/sso`);
  const company = await companyProvider(sso.redirect_uri, { member: 'member@company.example', impostor: who.email });
  provider = company;

  await page.goto(`${addresses().console}/orgs/${org}/sign-in`);
  await page.getByLabel('Issuer').fill(` ${company.issuer}/ `);
  await page.getByLabel('Client ID').fill(company.clientId);
  await page.getByRole('textbox', { name: 'Client secret' }).fill(company.secret);
  await page.getByRole('button', { name: 'Save provider' }).click();
  await expect(page.getByRole('button', { name: 'Remove provider' })).toBeVisible();
  await look(page, 'sign-in-settings');
  // Keycloak must keep the secret when it is left out.
  await owner.call('PUT', `/orgs/${org}/sso`, { issuer: company.issuer, client_id: company.clientId });

  await test.step('an address that the provider claims opens nothing without the password', async () => {
    const impostor = await newBrowser(browser, `/sso/${org}`);
    await submit(impostor, 'company', 'impostor', company.password);
    await submit(impostor, 'penstock', who.email, 'not the password');
    await expect(impostor.getByText('This e-mail and password do not go together.')).toBeVisible();
    expect(await statusOf(impostor, '/me')).toBe(401);
  });

  await test.step('the first sign-in links by the password', async () => {
    const first = await newBrowser(browser, `/sso/${org}`);
    await submit(first, 'company', 'member', company.password);
    await expect(first.getByText('Enter your Penstock e-mail and password once')).toBeVisible();
    await look(first, 'link');
    await submit(first, 'penstock', who.email, who.password);
    await first.waitForURL((url) => url.origin === addresses().console && !url.pathname.startsWith('/auth/'));
    expect((await me(first)).sign_in.sso_organization_id).toBe(org);
    expect(await statusOf(first, `/accounts/${owner.account}`)).toBe(200);
    expect(await statusOf(first, `/orgs/${other.id}`)).toBe(404);

    await first.goto(`${addresses().console}/orgs/${org}/sign-in`);
    await first.getByRole('switch', { name: 'Require single sign-on' }).check();
    await first.getByRole('button', { name: 'Save requirements' }).click();
    await expect.poll(() => statusOf(page, `/accounts/${owner.account}`)).toBe(403);
    expect(await statusOf(page, `/orgs/${other.id}`)).toBe(200);
  });

  await test.step('a session by password is led to the provider, and needs no password again', async () => {
    const later = await newBrowser(browser, `/auth/login?redirect=/orgs/${org}/sign-in`);
    await submit(later, 'penstock', who.email, who.password);
    await expect(later.getByRole('heading', { name: 'requires single sign-on' })).toBeVisible();
    await look(later, 'sso-required');
    await later.getByRole('button', { name: 'Sign in with single sign-on' }).click();
    await submit(later, 'company', 'member', company.password);
    await expect(later.getByRole('button', { name: 'Remove provider' })).toBeVisible();
    expect(await statusOf(later, `/orgs/${other.id}`)).toBe(404);
  });
});

test('an owner sets up a second factor, requires it, and gets in with a recovery code', async ({ browser }) => {
  const { page, who } = owner;
  await page.goto(`${addresses().console}/second-factor`);
  await page.getByRole('button', { name: 'Set up an app' }).click();
  const secret = await page.getByTestId('totp-secret').innerText();
  await look(page, 'second-factor');
  await page.getByRole('textbox', { name: 'Code' }).fill(appCode(secret));
  await page.getByRole('button', { name: 'Turn on' }).click();
  const codes = (await page.getByTestId('recovery-codes').innerText()).match(/[A-Z2-7]{4}(-[A-Z2-7]{4}){3}/g) ?? [];
  expect(codes).toHaveLength(10);
  await look(page, 'recovery-codes');
  await owner.call('PUT', `/orgs/${org}/sign-in-policy`, { require_sso: false, require_second_factor: true });

  const next = await newBrowser(browser, `/auth/login?redirect=/orgs/${org}/sign-in`);
  await submit(next, 'penstock', who.email, who.password);
  await expect(next.getByRole('heading', { name: 'Enter your code' })).toBeVisible();
  await look(next, 'enter-code');
  expect(await statusOf(next, `/accounts/${owner.account}`)).toBe(403);
  await next.getByRole('textbox', { name: 'Code' }).fill(codes[0] ?? '');
  await next.getByRole('button', { name: 'Verify' }).click();
  await next.getByRole('button', { name: 'Remove provider' }).click();
  await next.getByRole('dialog').getByRole('button', { name: 'Remove provider' }).click();
  await expect
    .poll(async () => (await owner.call<{ configured: boolean }>('GET', `/orgs/${org}/sso`)).configured)
    .toBe(false);
});
