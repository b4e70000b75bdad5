import { defineConfig } from '@playwright/test';
import journeys from '../playwright.config.ts';

// One file for each subject. They run in tests/containers/sandbox.sh: ./penstock test containers.
export default defineConfig({
  testDir: '.',
  testMatch: /.*\.containers\.ts/,
  workers: 1,
  forbidOnly: true,
  timeout: 900_000,
  expect: journeys.expect,
  reporter: 'list',
  use: journeys.use,
});
