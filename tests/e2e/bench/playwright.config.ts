import { defineConfig } from '@playwright/test';
import journeys from '../playwright.config.ts';

export default defineConfig({
  testDir: '.',
  testMatch: /.*\.bench\.ts/,
  outputDir: '../test-results',
  globalSetup: '../support/start-stack.ts',
  globalTeardown: '../support/stop-stack.ts',
  workers: 1,
  timeout: 3_600_000,
  expect: { timeout: 120_000 },
  reporter: [['list']],
  // Tracing would slow the page that is measured.
  use: { ...journeys.use, trace: 'off' },
});
