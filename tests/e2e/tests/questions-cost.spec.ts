import { ask, expect, test } from '../support/questions.ts';

test('what will this cost', async ({ shop }) => {
  const { page, answered } = await ask(shop);
  await expect(page.getByRole('main')).toContainText(/Forecast\s*\$0\.00/);
  await page.getByRole('link', { name: 'All costs' }).click();
  await expect(page.getByRole('main')).toContainText(/Month to date\s*\$0\.00/);
  await page.getByRole('link', { name: 'Plan', exact: true }).click();
  await expect(page.getByRole('main')).toContainText(/\$[1-9]\d*/);
  await answered();
});
