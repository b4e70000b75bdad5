import { expect, test, type Browser, type Page } from '@playwright/test';
import { join } from 'node:path';
import { appCode } from '../support/authenticator.ts';
import { seriousFindings } from '../support/axe.ts';
import { certifiedProvider, type CertifiedProvider } from '../support/certified-provider.ts';
import { companyProvider } from '../support/company-provider.ts';
import { codeTo, mailTo } from '../support/mail.ts';
import { submitSignIn } from '../support/sign-in-form.ts';
import { addresses } from '../support/stack.ts';
import { apiTenant, type Tenant } from '../support/tenants.ts';

interface Me {
  organizations: { id: string }[];
  sign_in: { sso_organization_id: string | null; second_factor: string };
}

test.describe.configure({ mode: 'serial' });

let owner: Tenant;
let org: string;
const providers: { stop: () => void }[] = [];
const opened: Page[] = [];

test.beforeAll(async ({ browser }) => {
  owner = await apiTenant(browser, 'sign-in');
  org = (await me(owner.page)).organizations[0]?.id ?? '';
});

test.afterAll(async () => {
  for (const provider of providers) provider.stop();
  await owner.context.close();
});

test.afterEach(async () => {
  for (const page of opened.splice(0)) await page.context().close();
  await owner.page.goto('about:blank');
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

async function inConsole(page: Page): Promise<void> {
  await page.waitForURL((url) => url.origin === addresses().console && !/^\/(auth|sso)\//.test(url.pathname));
}

async function removeProvider(page: Page): Promise<void> {
  await page.getByRole('button', { name: 'Remove provider' }).click();
  await page.getByRole('dialog').getByRole('button', { name: 'Remove provider' }).click();
  await expect(page.getByRole('dialog')).toBeHidden();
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

test('an owner renames the organisation and invites a pasted address', async () => {
  const { page, who } = owner;
  const dialog = page.getByRole('dialog');
  await page.goto(`${addresses().console}/orgs/${org}/projects`);
  await page.getByRole('button', { name: 'Rename organisation' }).click();
  await dialog.getByLabel('Name').fill(' Freight (EU) ');
  await look(page, 'rename');
  await dialog.getByRole('button', { name: 'Save name' }).click();
  await expect(page.getByRole('banner')).toContainText('Freight (EU)');

  await page.goto(`${addresses().console}/orgs/${org}/members`);
  await page.getByRole('button', { name: 'Invite member' }).click();
  await dialog.getByLabel('E-mail address').fill(`Müller, Inès (Ops) <guest-${who.email}>`);
  await dialog.getByRole('button', { name: 'Invite member' }).click();
  expect((await mailTo(`guest-${who.email}`)).text).toContain('Freight (EU)');
});

test('an organisation signs in through its own provider, and requires it', async ({ browser }) => {
  const { page, who } = owner;
  const other = await owner.call<{ id: string }>('POST', '/orgs', { name: 'Another' });
  const sso = await owner.call<{ redirect_uri: string }>('GET', `/orgs/${org}/sso`);
  const company = await companyProvider(sso.redirect_uri, { member: 'member@company.example', impostor: who.email });
  providers.push(company);

  await page.goto(`${addresses().console}/orgs/${org}/sign-in`);
  await page.getByLabel('Issuer').fill(` ${company.issuer}/ `);
  await page.getByLabel('Client ID').fill(company.clientId);
  await page.getByRole('textbox', { name: 'Client secret' }).fill('not the secret');
  await page.getByRole('button', { name: 'Save provider' }).click();
  await expect(page.getByText('Invalid client or Invalid client credentials')).toBeVisible();
  expect(await owner.call('GET', `/orgs/${org}/sso`)).toMatchObject({ configured: false });
  await look(page, 'sso-refused');
  await page.getByRole('textbox', { name: 'Client secret' }).fill(company.secret);
  await page.getByRole('button', { name: 'Test connection' }).click();
  await expect(page.getByText('The provider accepts the client ID and secret.')).toBeVisible();
  await page.getByRole('button', { name: 'Save provider' }).click();
  await expect(page.getByRole('button', { name: 'Remove provider' })).toBeVisible();
  await look(page, 'sign-in-settings');
  // Keycloak must keep the secret when it is left out.
  await owner.call('PUT', `/orgs/${org}/sso`, { issuer: company.issuer, client_id: company.clientId });

  await test.step('an address that the provider claims opens nothing without the password', async () => {
    const impostor = await newBrowser(browser, `/sso/${org}`);
    await submitSignIn(impostor, 'company', 'impostor', company.password);
    await submitSignIn(impostor, 'penstock', who.email, 'not the password');
    await expect(impostor.getByText('This e-mail and password do not go together.')).toBeVisible();
    expect(await statusOf(impostor, '/me')).toBe(401);
  });

  await test.step('the first sign-in links by the password', async () => {
    const first = await newBrowser(browser, '/auth/login');
    await look(first, 'password');
    await first.getByRole('link', { name: 'Use single sign-on' }).click();
    await first.getByLabel('Work e-mail').fill(`Inès (Ops) <${who.email}>`);
    await first.getByRole('button', { name: 'Send link' }).click();
    const link = /http\S+\/sso\/\S+/;
    const mail = await mailTo(who.email, link);
    await look(first, 'sso-find');
    await first.goto(link.exec(mail.text)?.[0] ?? '');
    await submitSignIn(first, 'company', 'member', company.password);
    await expect(first.getByText('Enter your Penstock e-mail and password once')).toBeVisible();
    await expect(first.getByRole('link', { name: 'Use single sign-on' })).toBeHidden();
    await look(first, 'link');
    await submitSignIn(first, 'penstock', who.email, who.password);
    await expect(first).toHaveURL(new RegExp(`/accounts/${owner.account}`));
    await first.goto(`${addresses().console}/sso`);
    await first.getByRole('link', { name: 'Continue with your last organisation' }).click();
    await expect(first).toHaveURL(new RegExp(`/accounts/${owner.account}`));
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
    await submitSignIn(later, 'penstock', who.email, who.password);
    await expect(later.getByRole('heading', { name: 'requires single sign-on' })).toBeVisible();
    await look(later, 'sso-required');
    await later.getByRole('button', { name: 'Sign in with single sign-on' }).click();
    await submitSignIn(later, 'company', 'member', company.password);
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
  await submitSignIn(next, 'penstock', who.email, who.password);
  await expect(next.getByRole('heading', { name: 'Enter your code' })).toBeVisible();
  await look(next, 'enter-code');
  expect(await statusOf(next, `/accounts/${owner.account}`)).toBe(403);
  await next.getByRole('textbox', { name: 'Code' }).fill(codes[0] ?? '');
  await next.getByRole('button', { name: 'Verify' }).click();
  await removeProvider(next);
  await expect
    .poll(async () => (await owner.call<{ configured: boolean }>('GET', `/orgs/${org}/sso`)).configured)
    .toBe(false);
});

test('a person changes name, address and password, and the audit log holds it', async ({ browser }) => {
  const mover = await apiTenant(browser, 'profile');
  const { page, who } = mover;
  opened.push(page);
  const [email, password] = [`new-${who.email}`, `new ${who.password}`];
  const dialog = page.getByRole('dialog');
  await page.goto(`${addresses().console}/profile`);
  await page.getByRole('button', { name: 'Change name' }).click();
  await dialog.getByLabel('Name').fill("Inès O'Neill (R&D) <b>");
  await dialog.getByRole('button', { name: 'Save name' }).click();

  await page.getByRole('button', { name: 'Change address' }).click();
  await dialog.getByLabel('New address').fill(`Inès <${email}>`);
  await dialog.getByLabel('Current password').fill('not the password');
  await dialog.getByRole('button', { name: 'Send code' }).click();
  await expect(dialog).toContainText('not your password');
  await look(page, 'profile-address');
  await dialog.getByLabel('Current password').fill(who.password);
  await dialog.getByRole('button', { name: 'Send code' }).click();
  await dialog.getByLabel('Six-digit code').fill(await codeTo(email));
  await dialog.getByRole('button', { name: 'Confirm address' }).click();
  expect((await mailTo(who.email, /now has the address/)).text.replaceAll('[.]', '.')).toContain(email);

  await page.getByRole('button', { name: 'Change password' }).click();
  await dialog.getByLabel('Current password').fill(who.password);
  await dialog.getByLabel('New password').fill(password);
  await dialog.getByRole('button', { name: 'Set password' }).click();
  await submitSignIn(page, 'penstock', who.email, password);
  await expect(page.getByText('This e-mail and password do not go together.')).toBeVisible();
  await submitSignIn(page, 'penstock', email, password);
  await expect(page.getByRole('main').getByText("Inès O'Neill (R&D) <b>")).toBeVisible();
  await look(page, 'profile');

  await mover.gotoOrg('/audit');
  await expect(page.getByRole('table')).toContainText('password changed');
  await page.getByRole('button', { name: 'Verify log' }).click();
  await expect(dialog).toContainText('The log is intact');
  await look(page, 'audit-verified');
});

test('with a provider other than Keycloak, a link ends with its issuer or its password', async ({ browser }) => {
  const member = await apiTenant(browser, 'linked');
  opened.push(member.page);
  const id = (await me(member.page)).organizations[0]?.id ?? '';
  const { redirect_uri: redirect } = await member.call<{ redirect_uri: string }>('GET', `/orgs/${id}/sso`);
  const basic = await certifiedProvider(redirect, 'client_secret_basic');
  const post = await certifiedProvider(redirect, 'client_secret_post');
  providers.push(basic, post);
  const use = ({ issuer, clientId, secret }: CertifiedProvider, domain?: string) =>
    member.call('PUT', `/orgs/${id}/sso`, {
      issuer,
      client_id: clientId,
      client_secret: secret,
      required_domain: domain,
    });

  /** The second sign-in needs no password. It also puts the link into Keycloak's cache. */
  async function mustLink(password: string): Promise<void> {
    const first = await newBrowser(browser, `/sso/${id}`);
    await expect(first.getByText('Enter your Penstock e-mail and password once')).toBeVisible();
    await submitSignIn(first, 'penstock', member.who.email, password);
    await inConsole(first);
    const later = await newBrowser(browser, `/sso/${id}`);
    await inConsole(later);
    expect((await me(later)).sign_in.sso_organization_id).toBe(id);
  }

  for (const { issuer, clientId, secret } of [basic, post]) {
    const tested = (typed: string) =>
      member.call('POST', `/orgs/${id}/sso/actions/test`, { issuer, client_id: clientId, client_secret: typed });
    expect([await tested(secret), await tested('wrong')]).toMatchObject([
      { result: 'accepted' },
      { result: 'refused' },
    ]);
  }

  await use(basic);
  await mustLink(member.who.password);

  await test.step('another issuer names the same subject', async () => {
    await use(post);
    await mustLink(member.who.password);
  });

  await test.step('the provider is removed and added again', async () => {
    await member.page.goto(`${addresses().console}/orgs/${id}/sign-in`);
    await removeProvider(member.page);
    await use(post, 'company.example');
    await mustLink(member.who.password);
  });

  await test.step('the password is reset', async () => {
    const { request } = await newBrowser(browser, '/forgot-password');
    const send = (path: string, data: object) =>
      request.post(`${addresses().api}${path}`, { data, headers: { Origin: addresses().console } });
    await expect(await send('/password-reset', { email: member.who.email })).toBeOK();
    const link = /reset\S*token=([\w.-]+)/;
    const token = link.exec((await mailTo(member.who.email, link)).text)?.[1];
    const password = `another ${member.who.password}`;
    await expect(await send('/password-reset/confirm', { token, password })).toBeOK();
    await mustLink(password);
  });

  await test.step('an identity of another domain is refused until the domain is lifted', async () => {
    const admin = await newBrowser(browser, `/auth/login?redirect=/orgs/${id}/sign-in`);
    await submitSignIn(admin, 'penstock', member.who.email, `another ${member.who.password}`);
    for (const [domain, words] of [
      ['other.example', 'not of the domain that your organisation requires'],
      ['', 'Enter your Penstock e-mail and password once'],
    ] as const) {
      await admin.getByLabel('Required domain').fill(domain);
      await admin.getByRole('button', { name: 'Save provider' }).click();
      await expect(admin.getByRole('button', { name: 'Discard changes' })).toBeHidden();
      await expect((await newBrowser(browser, `/sso/${id}`)).getByText(words)).toBeVisible();
    }
  });
});
