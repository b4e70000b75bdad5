import { execFileSync } from 'node:child_process';
import { expect, test } from '../support/tenants.ts';

test("a bucket's snapshot is restored by the console, and its download by the nats CLI", async ({ owner }) => {
  await owner.must('kv', 'add', 'snapped');
  await owner.must('kv', 'put', 'snapped', 'rate', 'before');
  await owner.call('POST', `/accounts/${owner.account}/snapshots`, { stream: 'KV_snapped' });
  const page = await owner.goto('/streams/~snapshots');
  await expect(page.getByRole('cell', { name: 'Ready', exact: true })).toBeVisible();
  const deleteBucket = () => owner.must('kv', 'del', 'snapped', '--force');
  const value = () => owner.must('kv', 'get', 'snapped', 'rate', '--raw');

  await deleteBucket();
  await page.getByRole('button', { name: /^Restore the snapshot/ }).click();
  await page.getByRole('button', { name: 'Restore snapshot' }).click();
  await expect(page.getByRole('link', { name: 'KV_snapped' })).toBeVisible();
  expect(await value()).toContain('before');

  await deleteBucket();
  await page.getByRole('button', { name: /^Download the snapshot/ }).click();
  const download = page.waitForEvent('download');
  await page.getByRole('link', { name: 'Download ZIP file' }).click();
  const folder = test.info().outputPath('snapshot');
  execFileSync('python3', ['-m', 'zipfile', '-e', await (await download).path(), folder]);
  await owner.must('backup', 'restore', 'stream', folder, '--no-progress');
  expect(await value()).toContain('before');

  await deleteBucket();
  await page.keyboard.press('Escape');
  await page.getByRole('button', { name: /^Delete the snapshot/ }).click();
  await page.getByRole('button', { name: 'Delete snapshot' }).click();
  await expect(page.getByText('No snapshot yet')).toBeVisible();
});
