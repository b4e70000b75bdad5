import { fileURLToPath } from 'node:url';
import { defineConfig } from '@playwright/test';

const browser = {
  launchOptions: {
    executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium',
    args: ['--no-sandbox', '--disable-gpu', '--disable-quic', '--disable-background-networking', '--disable-component-update', '--disable-sync'],
  },
};

// Recording a trace slows every step, and CI keeps no files.
const trace = process.env.CI ? 'off' : ({ mode: 'retain-on-failure', screenshots: false, sources: false } as const);

export default defineConfig({
  testDir: './tests',
  outputDir: './test-results',
  globalSetup: ['./support/strict-nodes.ts', './support/start-stack.ts'],
  globalTeardown: './support/stop-stack.ts',
  // The tests share one stack of six processes on a small machine.
  workers: 1,
  fullyParallel: false,
  forbidOnly: true,
  timeout: 400_000,
  expect: { timeout: 60_000 },
  reporter: [[fileURLToPath(new URL('support/node-logs.ts', import.meta.url))], ['list']],
  use: { ...browser, actionTimeout: 60_000, navigationTimeout: 120_000, trace, screenshot: 'only-on-failure', viewport: { width: 1440, height: 900 } },
  projects: [
    // Without a GPU, each open page that animates a flow keeps drawing on the processor.
    { name: 'journeys', testMatch: /.*\.spec\.ts/, use: { reducedMotion: 'reduce' } },
    // Needs a stack with two regions: npm run regions.
    { name: 'regions', testMatch: /.*\.regions\.ts/ },
    { name: 'workers', testMatch: /.*\.workers\.ts/ },
    { name: 'applications', testMatch: /.*\.applications\.ts/ },
    { name: 'snippets', testMatch: /.*\.snippets\.ts/ },
    { name: 'shots', testMatch: /.*\.shots\.ts/ },
  ],
});
