import { freightState } from '../testing/freight';
import { expect, test } from './console';
import { A } from './pictured/shot';

test('the longest navigation is one column that fits 1366 by 680', async ({ page, url }) => {
  await page.setViewportSize({ width: 1366, height: 680 });
  await page.goto(`${url}${A}/streams`);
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

const withData = test.extend({ state: async ({}, use) => use(freightState()) });

for (const { rows, ...viewport } of [
  { width: 1366, height: 680, rows: 8 },
  { width: 390, height: 844, rows: 3 },
]) {
  withData(`a stream shows ${rows} messages at ${viewport.width} by ${viewport.height}`, async ({ page, api, url }) => {
    api.amend('GET', /streams\/ORDERS$/, { description: 'Orders of all shops, from checkout to delivery. '.repeat(4) });
    await page.setViewportSize(viewport);
    await page.goto(`${url}${A}/streams/ORDERS`);
    await expect(page.getByRole('group', { name: 'Findings' })).toBeVisible();
    await expect(page.getByText('3/3 in sync')).toBeVisible();
    await expect(page.getByRole('tabpanel').getByRole('row').nth(rows)).toBeInViewport({ ratio: 0.99 });
    await expect(page.getByText(/Discarded|Rejected|pg-01/)).toHaveCount(0);
  });
}

withData('the dialog of a long selection keeps its buttons in view', async ({ page, url }) => {
  await page.setViewportSize({ width: 1366, height: 400 });
  await page.goto(`${url}${A}/streams`);
  await expect(page.getByRole('checkbox', { name: 'Select ORDERS', exact: true })).toBeVisible();
  await page.getByRole('checkbox', { name: /^Select all/ }).check();
  await page.getByRole('button', { name: 'Delete', exact: true }).click();
  const dialog = page.getByRole('dialog');
  await expect(dialog.getByRole('textbox')).toBeVisible();
  await dialog.getByRole('heading').scrollIntoViewIfNeeded();
  await expect(dialog.getByRole('listitem').last()).not.toBeInViewport();
  await expect(dialog.getByRole('button', { name: /^Delete \d/ })).toBeInViewport({ ratio: 0.99 });
});

withData('a stream has seven tabs, and the address of a former tab opens its view', async ({ page, url }) => {
  for (const [view, tab] of Object.entries({ Schemas: 'Config', History: 'Config', Sharing: 'Relations' })) {
    await page.goto(`${url}${A}/streams/ORDERS?tab=${view.toLowerCase()}`);
    await expect(
      page.getByRole('tabpanel', { name: tab }).getByRole('button', { name: view, pressed: true }),
    ).toBeVisible();
  }
  await expect(page.getByRole('tab')).toHaveCount(7);
  await page.getByRole('tab', { name: 'Config' }).click();
  await page.getByRole('button', { name: 'History' }).click();
  await expect(page).toHaveURL(/tab=history/);
});

for (const [path, counted] of Object.entries({
  sharing: /\/(exports|imports|offers)$/,
  credentials: /\/(users|signing-key-groups)$/,
  alerts: /\/(alert-rules|notification-channels)$/,
  mqtt: /\/mqtt$/,
})) {
  withData(`the tabs of ${path} stay in place when their counts arrive`, async ({ page, url }) => {
    let answer = () => {};
    const released = new Promise<void>((resolve) => (answer = resolve));
    await page.route(
      ({ pathname }) => pathname.startsWith('/v1/') && counted.test(pathname),
      async (route) => released.then(() => route.continue()),
    );
    await page.goto(`${url}${A}/${path}`);
    const tabs = page.getByRole('tab');
    const lefts = () => tabs.evaluateAll((all) => all.map((tab) => tab.getBoundingClientRect().left));
    await expect(tabs.first()).toBeVisible();
    await page.evaluate(() => document.fonts.ready);
    await expect(tabs.filter({ hasText: /\d/ })).toHaveCount(0);
    const before = await lefts();
    answer();
    await expect(tabs.filter({ hasText: /\d/ }).nth(1)).toBeVisible();
    expect(await lefts()).toEqual(before);
  });
}
