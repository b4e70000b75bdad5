import { freightState } from '../testing/freight';
import { expect, test } from './console';
import { A } from './pictured/shot';

test.use({ state: async ({}, use) => use(freightState()), viewport: { width: 1440, height: 900 } });

test('a visitor reads prices, terms, the guide and the API reference', async ({ page, url, state }) => {
  state.session = false;
  await page.goto(`${url}/signup`);
  await expect(page.getByText(/A month, before tax/)).toContainText(/Developer \$\d+/);
  await expect(page.getByRole('link', { name: 'terms of service', exact: true })).toHaveAttribute(
    'href',
    'https://example.com/terms',
  );
  await expect(page.getByRole('link', { name: 'Service status' })).toHaveCount(0);

  await page.goto(`${url}/help/reference/errors#rest-problems`);
  await expect(page.getByRole('heading', { name: 'REST problems' })).toBeInViewport();
  await page.getByLabel('Search the manual').fill('first MESSAGE');
  await page.getByRole('main').getByRole('link', { name: 'First message' }).click();
  await page.getByRole('main').getByRole('link', { name: 'concepts' }).click();
  await expect(page.getByRole('heading', { level: 1 })).toHaveText('Concepts');

  await page.getByRole('link', { name: 'API', exact: true }).click();
  await page.getByLabel('Search the API').fill('post streams');
  await page.getByText('Create a stream', { exact: true }).click();
  await page.getByText('Fields of body').click();
  await expect(page.getByText('max_bytes', { exact: true }).first()).toBeVisible();

  await page.getByRole('link', { name: 'Prices' }).click();
  await expect(page.getByRole('table', { name: 'Plans compared' })).toContainText('included');
});

test('errors, pages and the palette lead to help', async ({ page, url, api }) => {
  api.faults.push({ method: 'GET', path: /connect-info/, status: 403, code: 'permission_denied', detail: 'No.' });
  await page.goto(`${url}${A}/connect`);
  await expect(page.getByRole('link', { name: 'Read the manual' })).toHaveAttribute(
    'href',
    '/help/guide/people-and-roles',
  );
  await expect(page.getByRole('link', { name: 'Contact support' })).toBeVisible();
  await page.getByRole('button', { name: 'Help' }).click();
  await expect(page.getByRole('menuitem', { name: 'Help with this page' })).toHaveAttribute(
    'href',
    '/help/guide/first-message',
  );
  await page.keyboard.press('Escape');
  await page.getByRole('button', { name: /Open command palette/ }).click();
  for (const [typed, name] of Object.entries({
    docs: 'Guide',
    help: 'Guide',
    api: 'API reference',
    support: 'Contact support',
  })) {
    await page.getByRole('combobox').fill(typed);
    await expect(page.getByRole('option', { name })).toBeVisible();
  }
});
