import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { expect, type Page } from '@playwright/test';
import type { Result } from 'axe-core';

const AXE = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');
// Passed checks and selectors are slow to collect, and nothing reads them.
const RUN = `axe.run({ resultTypes: ['violations'], selectors: false }).then((results) => results.violations)`;

/** The serious and critical findings of axe on the page as it is now. */
export async function seriousFindings(page: Page): Promise<string[]> {
  // A dialog that still fades in has too little contrast.
  const still = `document.getAnimations().every((one) => one.playState !== 'running' || one.effect.getTiming().iterations === Infinity)`;
  await expect.poll(() => page.evaluate(still)).toBe(true);
  if (!(await page.evaluate(`'axe' in window`))) await page.evaluate(AXE);
  const violations = await page.evaluate<Result[]>(RUN);
  return violations
    .filter((violation) => violation.impact === 'serious' || violation.impact === 'critical')
    .flatMap((violation) => violation.nodes.map((node) => `${violation.id}: ${node.html.slice(0, 200)}`));
}
