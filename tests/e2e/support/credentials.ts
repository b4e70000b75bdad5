import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, type Page } from '@playwright/test';
import { addresses } from './stack.ts';

/** Presses "Create credential" and stores the file. */
export async function downloadCredential(on: Page, accountId: string, name: string): Promise<string> {
  await on.goto(`${addresses().console}/accounts/${accountId}/credentials?create=true`);
  const dialog = on.getByRole('dialog');
  await dialog.getByLabel('Name').fill(name);
  await dialog.getByRole('button', { name: 'Create credential' }).click();
  const ready = on.getByRole('dialog', { name: /is ready/ });
  await expect(ready).toBeVisible();
  const download = on.waitForEvent('download');
  await ready.getByRole('button', { name: 'Download' }).click();
  const path = join(mkdtempSync(join(tmpdir(), 'penstock-creds-')), `${name}.creds`);
  await (await download).saveAs(path);
  await ready.getByLabel('I have stored it').check();
  await ready.getByRole('button', { name: 'Done' }).click();
  return path;
}
