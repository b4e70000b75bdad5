import type { Page } from '@playwright/test';

const counts = new WeakMap<Page, { clicks: number }>();

/** Counts a person's clicks on this page from its next load on. A choice in a `select` takes two. */
export async function countClicks(page: Page): Promise<() => number> {
  let count = counts.get(page);
  if (!count) {
    const own = (count = { clicks: 0 });
    counts.set(page, own);
    await page.exposeFunction('clicked', (times: number) => (own.clicks += times));
    await page.addInitScript(`
      addEventListener('pointerdown', () => clicked(1), true);
      addEventListener('change', (event) => event.target instanceof HTMLSelectElement && clicked(2), true);
    `);
  }
  const shared = count;
  const before = shared.clicks;
  return () => shared.clicks - before;
}
