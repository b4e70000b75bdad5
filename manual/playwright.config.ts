import { existsSync } from 'node:fs';
import { defineConfig } from '@playwright/test';

const executablePath = [
  process.env.CHROMIUM,
  ...['chromium-headless-shell', 'chromium', 'chromium-browser', 'google-chrome'].map((name) => `/usr/bin/${name}`),
].find((path) => path && existsSync(path));

export default defineConfig({
  testDir: 'test',
  workers: 1,
  timeout: 180_000,
  expect: { timeout: 45_000 },
  reporter: 'list',
  forbidOnly: true,
  use: { launchOptions: { executablePath, args: ['--no-sandbox', '--disable-gpu'] }, reducedMotion: 'reduce' },
  projects: [
    { name: 'pages', testMatch: '*.test.ts' },
    { name: 'browser', testMatch: '*.journey.ts' },
  ],
});
