import type { Page } from '@playwright/test';

/** Fills in the sign-in form of Penstock's realm, or of the company's. */
export async function submitSignIn(
  page: Page,
  realm: 'penstock' | 'company',
  name: string,
  password: string,
): Promise<void> {
  await page.waitForURL(new RegExp(`/realms/${realm}[^/]*/(protocol|login-actions)/`));
  await page.locator('input[name=username]').fill(name);
  await page.locator('input[name=password]').fill(password);
  await page.locator('#kc-login').click();
}
