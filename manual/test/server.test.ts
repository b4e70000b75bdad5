import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { expect, test } from '@playwright/test';
import { serve } from '../src/server.ts';

test('the server listens on loopback, and finds pages as GitHub Pages does', async ({}, info) => {
  for (const name of ['index', '404', 'guide/index', 'guide/workers']) {
    const file = info.outputPath(`${name}.html`);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, name);
  }
  const [server, site] = await serve(0, info.outputDir);
  try {
    expect(server.address()).toMatchObject({ address: '127.0.0.1' });
    const answers = ['', 'guide', 'guide/', 'guide/workers?a=b', 'gone'].map(async (path) => {
      const answer = await fetch(site + path);
      return `${answer.status} ${await answer.text()}`;
    });
    expect(await Promise.all(answers)).toEqual([
      '200 index',
      '200 guide/index',
      '200 guide/index',
      '200 guide/workers',
      '404 404',
    ]);
  } finally {
    server.close();
  }
});
