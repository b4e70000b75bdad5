import { expect, test } from '../support/tenants.ts';

interface Stream {
  archive_after?: string;
  state: { bytes: number; archived_bytes?: number };
}

test('a stream made in the console archives, and a client and a snapshot read it back', async ({ owner }) => {
  const account = `/accounts/${owner.account}`;
  const read = (name: string) => owner.call<Stream>('GET', `${account}/streams/${name}`);
  const page = await owner.goto('/streams/~new');
  await page.getByLabel('Name', { exact: true }).fill('YEARS');
  await page.getByLabel('Subjects', { exact: true }).fill('years.>');
  await page.keyboard.press('Enter');
  await page.getByLabel('Archive after', { exact: true }).fill('1 s');
  await page.getByRole('button', { name: 'Create stream' }).click();
  await expect(page.getByText('messages older than 1 second', { exact: true })).toBeVisible();

  await owner.store('years.first', 'kept for long');
  const { bytes } = (await read('YEARS')).state;
  await expect.poll(async () => (await read('YEARS')).state.archived_bytes, { timeout: 90_000 }).toBe(bytes);
  await page.reload();
  await expect(page.getByText(`${String(bytes)} B in object storage`)).toBeVisible();
  expect(await owner.must('stream', 'get', 'YEARS', '1')).toContain('kept for long');

  const { id } = await owner.call<{ id: string }>('POST', `${account}/snapshots`, { stream: 'YEARS' });
  const snapshot = `${account}/snapshots/${id}`;
  await expect.poll(() => owner.call('GET', snapshot)).toMatchObject({ state: 'ready' });
  await owner.call('POST', `${snapshot}/actions/restore`, { name: 'YEARS_AGAIN' });
  await expect.poll(() => owner.call('GET', snapshot)).toMatchObject({ restore: { state: 'done' } });
  expect(await read('YEARS_AGAIN')).toMatchObject({ archive_after: '1s', state: { bytes } });

  // Later journeys share this account.
  await owner.goto('/streams/~snapshots');
  await page.getByRole('button', { name: /^Delete the snapshot/ }).click();
  await page.getByRole('button', { name: 'Delete snapshot' }).click();
  await expect(page.getByText('No snapshot yet')).toBeVisible();
  for (const name of ['YEARS', 'YEARS_AGAIN']) await owner.must('stream', 'rm', name, '--force');
});
