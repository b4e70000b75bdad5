import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import type { Page } from '@playwright/test';
import type { Result, RunOptions } from 'axe-core';

const AXE = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');

/** Runs axe on the page or a part of it. Passed checks are slow to collect, so only violations are. */
export async function violationsOn(page: Page, rules: RunOptions, selector = 'html'): Promise<Result[]> {
  if (!(await page.evaluate(`'axe' in window`))) await page.evaluate(AXE);
  const options: RunOptions = { ...rules, resultTypes: ['violations'] };
  return page.evaluate(`axe.run(...${JSON.stringify([selector, options])}).then((results) => results.violations)`);
}
