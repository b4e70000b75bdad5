import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Browser, Locator, Page } from '@playwright/test';
import { expect } from '../support/tenants.ts';

const missed: string[] = [];

/** Prints a figure. One that is not below its target fails the run at the end. */
export function report(what: string, value: number, unit: string, target?: number): void {
  const met = target === undefined || value < target;
  const verdict = target === undefined ? '' : `  target < ${target}  ${met ? 'met' : 'MISSED'}`;
  const figure = value.toLocaleString('en', { maximumFractionDigits: value < 100 ? 2 : 0 });
  process.stdout.write(`${what.padEnd(72)} ${figure.padStart(10)} ${unit.padEnd(2)}${verdict}\n`);
  if (!met) missed.push(what);
}

export const missedTargets = (): readonly string[] => missed;

export function percentile(values: readonly number[], share: number): number {
  return [...values].sort((a, b) => a - b)[Math.ceil(values.length * share) - 1] ?? NaN;
}

export async function timed(work: () => Promise<unknown>): Promise<number> {
  const began = performance.now();
  await work();
  return performance.now() - began;
}

/** The times of `probe`, which is repeated for as long as `work` runs. */
export async function probing(
  probe: () => Promise<unknown>,
  gapMs: number,
  work: () => Promise<unknown>,
): Promise<number[]> {
  const samples: number[] = [];
  const state = { done: false };
  const sample = async () => {
    while (!state.done) {
      samples.push(await timed(probe));
      await sleep(gapMs);
    }
  };
  await Promise.all([sample(), work().finally(() => (state.done = true))]);
  return samples;
}

/** Milliseconds from opening an address until the row is there, by the page's own clock. */
export async function untilRow(page: Page, url: string, row: Locator): Promise<number> {
  await page.goto('about:blank');
  await page.goto(url, { waitUntil: 'commit' });
  // The content security policy refuses waitForFunction with a string.
  const elapsed = await page.evaluate<number>(`new Promise((found) => {
    const look = () => document.querySelector('main tbody tr[id^="row-"]') ? found(performance.now()) : setTimeout(look, 10);
    look();
  })`);
  await expect(row).toBeVisible();
  return elapsed;
}

/** The slowest of five loads, after one that fills the browser's cache. */
export async function firstRow(what: string, page: Page, url: string, row: Locator): Promise<void> {
  const loads: number[] = [];
  for (let n = 0; n < 6; n++) loads.push(await untilRow(page, url, row));
  report(`${what}: first row, first load`, loads[0] ?? NaN, 'ms');
  report(`${what}: first row, slowest of 5 more`, Math.max(...loads.slice(1)), 'ms', 1000);
}

/** The proportional set size of the largest page process, in MB. Linux only. */
export async function tabMegabytes(browser: Browser): Promise<number> {
  const session = await browser.newBrowserCDPSession();
  const { processInfo } = await session.send('SystemInfo.getProcessInfo');
  await session.detach();
  const sizes = processInfo
    .filter(({ type }) => type === 'renderer')
    .map(({ id }) => Number(/^Pss: +(\d+)/m.exec(readFileSync(`/proc/${id}/smaps_rollup`, 'utf8'))?.[1]) * 1024);
  return Math.max(...sizes) / 1e6;
}
