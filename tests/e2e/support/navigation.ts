import type { Page } from '@playwright/test';

/** Clicks an entry of the account's navigation, and then one of its pages. */
export async function goThrough(page: Page, entry: string, inner?: string): Promise<void> {
  const nav = (name: string) => page.getByRole('navigation', { name, exact: true });
  await nav('Account').getByRole('link', { name: entry }).click();
  if (inner)
    await nav(entry === 'Organisation' ? entry : 'Related pages')
      .getByRole('link', { name: inner, exact: true })
      .click();
}
