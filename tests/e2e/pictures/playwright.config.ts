import { defineConfig } from '@playwright/test';
import bench from '../bench/playwright.config.ts';

export default defineConfig({ ...bench, testMatch: 'manual.ts', expect: { timeout: 300_000 } });
