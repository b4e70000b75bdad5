import { expect, type Page } from '@playwright/test';
import { codeTo, linkTo } from './mail.ts';
import { addresses } from './stack.ts';

export interface Person {
  email: string;
  password: string;
  organisation: string;
}

interface Bootstrap {
  state: string;
  account_id: string;
}

export function person(name: string): Person {
  const unique = `${Date.now().toString(36)}${Math.floor(Math.random() * 1e6).toString(36)}`;
  return { email: `${name}-${unique}@example.com`, password: `correct horse ${unique}`, organisation: `${name} ${unique}` };
}

/** Signs up, confirms the address by code or by link, and waits until the account is there. Answers its id. */
export async function signUp(page: Page, who: Person, way: 'code' | 'link'): Promise<string> {
  await page.goto(`${addresses().console}/signup`);
  await page.getByLabel('Work e-mail').fill(who.email);
  await page.getByLabel('Organisation').fill(who.organisation);
  await page.locator('button[type=submit]').click();
  await expect(page.getByRole('heading', { name: 'Check your mail' })).toBeVisible();
  if (way === 'code') {
    await page.getByLabel('Six-digit code').fill(await codeTo(who.email));
    await page.getByLabel('Password', { exact: true }).fill(who.password);
    await page.getByRole('button', { name: 'Confirm' }).click();
  } else {
    await page.goto(await linkTo(who.email));
    await page.getByLabel('Password', { exact: true }).fill(who.password);
    await page.getByRole('button', { name: 'Confirm my address' }).click();
  }
  return landedIn(page);
}

/** Signs up and in with the page's cookies, without loading the console. Returns the account's id. */
export async function signUpByApi({ request }: Page, who: Person): Promise<string> {
  const { api, console: origin } = addresses();
  const post = async <T>(path: string, data: object): Promise<T> => {
    const answer = await request.post(`${api}${path}`, { data, headers: { Origin: origin } });
    await expect(answer).toBeOK();
    return (await answer.json()) as T;
  };
  const { signup_id: id } = await post<{ signup_id: string }>('/signup', { email: who.email, organization_name: who.organisation });
  const code = await codeTo(who.email);
  const { login_url: login } = await post<{ login_url: string }>(`/signup/${id}/verify`, { code, password: who.password, sign_in: true });
  await expect(await request.get(new URL(login, origin).href)).toBeOK();
  const bootstrap = async (): Promise<Bootstrap | undefined> =>
    ((await (await request.get(`${api}/me`)).json()) as { onboarding: { bootstrap?: Bootstrap } }).onboarding.bootstrap;
  await expect.poll(bootstrap, { timeout: 90_000 }).toMatchObject({ state: 'ready' });
  return (await bootstrap())?.account_id ?? '';
}

/** Fills in the identity provider's page, which the console leads to. */
export async function signIn(page: Page, who: Person): Promise<string> {
  const password = page.locator('input[type=password]');
  await expect(password).toBeVisible({ timeout: 60_000 });
  const name = page.locator('input[name=username]');
  if (await name.isEditable().catch(() => false)) await name.fill(who.email);
  await password.fill(who.password);
  await page.locator('button[type=submit], input[type=submit]').first().click();
  return landedIn(page);
}

/** The account that the console opens by itself. */
export async function landedIn(page: Page): Promise<string> {
  await page.waitForURL(/\/accounts\/acct_[^/]+/, { timeout: 90_000 });
  const account = /\/accounts\/(acct_[^/?]+)/.exec(page.url())?.[1];
  if (!account) throw new Error(`no account in ${page.url()}`);
  return account;
}
