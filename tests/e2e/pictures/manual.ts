import { join } from 'node:path';
import { expect, test } from '@playwright/test';
import { openDemo, startDemo } from '../support/demo.ts';
import { root } from '../support/stack.ts';

const SEARCH = encodeURIComponent('json.total > 300 && subject == "orders.eu.paid"');

/** Each picture is taken once its page shows the text. */
const PICTURES = [
  { name: 'advisor', path: '/advisor', text: 'Messages keep coming back' },
  { name: 'overview', path: '', text: /\d min behind/ },
  { name: 'search', path: `/streams/ORDERS?cel=true&q=${SEARCH}`, text: /"product"/ },
];

test('takes the pictures of the README and the manual from the demo', async ({ page }) => {
  const account = await openDemo(page, startDemo());
  for (const { name, path, text } of PICTURES) {
    await page.goto(account + path);
    await expect(page.getByText(text).first()).toBeVisible();
    await expect(page.locator('[aria-busy="true"]')).toHaveCount(0);
    await page.screenshot({ path: join(root, 'docs', 'images', `${name}.png`), animations: 'disabled' });
  }
});
