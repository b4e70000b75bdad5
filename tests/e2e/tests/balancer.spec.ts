import { execFileSync } from 'node:child_process';
import { expect, test } from '@playwright/test';
import { seriousFindings } from '../support/axe.ts';
import { staffPage } from '../support/billing.ts';
import { home, penstock } from '../support/stack.ts';

function cluster(...args: string[]): string {
  return execFileSync(penstock, ['admin', 'cluster', ...args, '--home', home()], { encoding: 'utf8', stdio: 'pipe' });
}

test('staff pause the balancer, and an operator sees that and resumes it', async ({ browser }) => {
  const page = await staffPage(browser);
  await page.getByRole('link', { name: 'Balancer' }).click();
  await expect(page.getByRole('button', { name: 'Drain node-c' })).toBeVisible();
  expect(await seriousFindings(page)).toEqual([]);

  await page.getByRole('button', { name: 'Pause', exact: true }).click();
  await page.getByRole('dialog').getByLabel('Note').fill('Maintenance');
  await page.getByRole('button', { name: 'Pause balancer' }).click();
  await expect(page.getByRole('button', { name: 'Resume', exact: true })).toBeVisible();

  expect(cluster('status')).toMatch(/Region local: paused[^]*node-b +az:b/);
  expect(() => cluster('drain', 'node-x')).toThrow('has no node named "node-x"');
  cluster('resume');
  await expect(page.getByRole('button', { name: 'Pause', exact: true })).toBeVisible();
  await page.context().close();
});
