import { defineConfig } from '@playwright/test';
import bench from '../bench/playwright.config.ts';

const launch = bench.use?.launchOptions;

export default defineConfig({
  ...bench,
  testMatch: 'manual.ts',
  expect: { timeout: 300_000 },
  // With hinting, the headless browser spaces words unevenly.
  use: { ...bench.use, launchOptions: { ...launch, args: [...(launch?.args ?? []), '--font-render-hinting=none'] } },
});
