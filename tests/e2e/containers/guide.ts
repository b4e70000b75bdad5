import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from '@playwright/test';
import { guide, runExample } from '../support/guide.ts';

/** The one block of code in docs/guide/testing.md that has this language and contains this text. */
export function guideBlock(language: string, text = ''): string {
  const page = readFileSync(join(guide, 'testing.md'), 'utf8');
  const blocks = [...page.matchAll(/^```(\w+)\n(.*?)^```$/gms)]
    .filter(([, name, code = '']) => name === language && code.includes(text))
    .map(([, , code = '']) => code);
  expect(blocks).toHaveLength(1);
  return blocks.join('');
}

/** Runs the page's shell example that contains this text, as a reader without NATS contexts. */
export function runGuideExample(text: string, image: string, folder: string): Promise<void> {
  const env = { ...process.env, XDG_CONFIG_HOME: '/run/no-settings', NATS_TIMEOUT: '20s', PENSTOCK_IMAGE: image };
  return runExample(guideBlock('sh', text), folder, env);
}
