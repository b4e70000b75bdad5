import { freightState } from '../testing/freight';
import { expect, test } from './console';
import { A } from './pictured/shot';

test('the longest navigation is one column that fits 1366 by 680', async ({ page, url }) => {
  await page.setViewportSize({ width: 1366, height: 680 });
  await page.goto(url + A);
  const nav = page.getByRole('navigation', { name: 'Account' });
  await expect(nav.getByRole('link', { name: 'Get started' })).toBeVisible();
  await expect(nav.locator('.nav-foot')).toBeInViewport({ ratio: 1 });
  const last = await nav.getByRole('link', { name: 'Organisation' }).evaluate((link) => link.getBoundingClientRect());
  const foot = await nav.locator('.nav-foot').evaluate((part) => part.getBoundingClientRect());
  expect(foot.top).toBeGreaterThanOrEqual(last.bottom);
  const lefts = await nav
    .locator('.nav-link')
    .evaluateAll((links) => links.map((link) => link.getBoundingClientRect().left));
  expect(lefts).toEqual(Array(13).fill(last.left));
  expect(await nav.locator('.nav-body').evaluate((body) => body.scrollHeight)).toBe(680);
});

test.describe('on a phone', () => {
  test.use({ state: freightState(), viewport: { width: 390, height: 844 } });

  test('a stream shows a message on the first screen', async ({ page, url }) => {
    await page.goto(`${url}${A}/streams/ORDERS`);
    await expect(page.getByRole('tabpanel').getByRole('row').nth(1)).toBeInViewport({ ratio: 1 });
  });
});
