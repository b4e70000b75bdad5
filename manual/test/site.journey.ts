// The built site in a browser. `./penstock test manual-browser` builds it first.
import { test as base, expect } from '@playwright/test';
import axe from 'axe-core';
import { serve } from '../src/server.ts';
import { BASE } from '../src/sources.ts';
import { QUESTIONS } from './questions.ts';

const test = base.extend<object, { site: string }>({
  site: [
    async ({}, provide) => {
      const [server, address] = await serve(0);
      await provide(address.slice(0, -1));
      server.close();
    },
    { scope: 'worker' },
  ],
  // Every test also fails for an error in the browser, and for a request that leaves the site.
  page: async ({ page, site }, provide) => {
    const faults: string[] = [];
    page.on('pageerror', (error) => faults.push(error.message));
    page.on('console', (message) => message.type() === 'error' && faults.push(message.text()));
    await page.route(
      (url) => !url.href.startsWith(site),
      (route) => {
        faults.push(`request to ${route.request().url()}`);
        return route.abort();
      },
    );
    await provide(page);
    expect(faults).toEqual([]);
  },
});

test("the search box has each question's page among its first three results", async ({ page, site }) => {
  await page.goto(site, { waitUntil: 'networkidle' });
  await page.getByRole('button', { name: 'Search' }).click();
  for (const [question, address] of Object.entries(QUESTIONS)) {
    await page.getByRole('searchbox').fill(question);
    const result = page.locator(`[role=option]:nth-child(-n+3) a[href^="${BASE}${address.slice(1)}#"]`);
    await expect(result.first(), question).toBeVisible();
    await page.getByRole('searchbox').clear();
    await expect(page.getByRole('option')).toHaveCount(0);
  }
});

test('the chosen language stays from page to page', async ({ page, site }) => {
  await page.goto(`${site}/guide/first-message`, { waitUntil: 'networkidle' });
  await page.getByRole('tab', { name: 'Python' }).first().click();
  await page.getByRole('main').getByRole('link', { name: 'write a worker' }).click();
  await expect(page.getByRole('tabpanel')).toContainText(['pull_subscribe_bind']);
});

test("the address in a REST problem's type opens its page", async ({ page, site }) => {
  await page.goto(`${site}/errors/plan_limit_exceeded`, { waitUntil: 'networkidle' });
  await expect(page.getByRole('heading', { level: 1 })).toHaveText('plan_limit_exceeded');
  await expect(page.getByRole('main').getByRole('link', { name: 'Plans and bills' })).toBeVisible();
});

for (const [width, colorScheme] of [
  [1440, 'light'],
  [390, 'dark'],
] as const) {
  test(`pages fit and are accessible at ${width} px in the ${colorScheme} scheme`, async ({ page, site }) => {
    await page.setViewportSize({ width, height: 900 });
    await page.emulateMedia({ colorScheme });
    for (const address of ['/', '/guide/concepts', '/guide/workers', '/reference/errors']) {
      await page.goto(site + address, { waitUntil: 'networkidle' });
      expect(await page.evaluate(() => document.documentElement.scrollWidth), address).toBeLessThanOrEqual(width);
      await page.evaluate(axe.source);
      const { violations } = await page.evaluate<axe.AxeResults>("axe.run({ runOnly: ['wcag2a', 'wcag2aa'] })");
      expect(
        violations.map(({ id, nodes }) => `${id}: ${nodes[0]?.html}`),
        address,
      ).toEqual([]);
    }
  });
}
