import { freightState } from '../testing/freight';
import { IDS } from '../testing/seed';
import { expect, test as base } from './console';

const A = `/accounts/${IDS.account}`;
const test = base.extend({ state: async ({}, use) => use(freightState()) });

test('a stream is created from input as people type it', async ({ page, state, url }) => {
  await page.goto(`${url}${A}/streams/~new`);
  await page.getByLabel('Name').pressSequentially(' Aufträge ');
  await page.getByLabel('Subjects').fill('jobs.#,');
  await page.getByRole('button', { name: 'Use jobs.>' }).click();
  await page.getByLabel('Maximum size', { exact: true }).pressSequentially('10 GB');
  await expect(page.getByText('Read as')).toHaveCount(0);
  await page.getByLabel('Maximum age', { exact: true }).fill('0,5');
  await expect(page.getByText('Read as 12 hours')).toBeVisible();

  await page.getByLabel('Maximum messages', { exact: true }).fill('10.000');
  await expect(page.getByText('Does 10.000 mean 10,000 or 10?')).toBeVisible();
  await page.getByLabel('Maximum messages', { exact: true }).press('Enter');
  await expect(page.getByText('1 field to fix').first()).toBeVisible();
  expect(state.streams.has('Aufträge')).toBe(false);
  await page.getByRole('button', { name: '10,000', exact: true }).click();

  await page.getByRole('button', { name: 'Create stream' }).click();
  await expect(page.getByRole('heading', { level: 1, name: 'Aufträge', exact: true })).toBeVisible();
  expect(state.streams.get('Aufträge')?.stream).toMatchObject({
    subjects: ['jobs.>'],
    max_bytes: 10_000_000_000,
    max_age: '12h',
    max_msgs: 10_000,
    num_replicas: 3,
  });
});

test('the form offers what can work, and shows the refusal of the dry run', async ({ page, api, url }) => {
  const detail = 'The account may not store that much.';
  const more = { invalid_parameters: [{ field: 'max_bytes', rule: 'broker', reason: detail, source: 'body' }] };
  api.faults.push({
    method: 'POST',
    path: /streams$/,
    status: 422,
    code: 'broker_rejected',
    detail,
    more,
    when: ({ body }) => body.max_bytes === 15e12,
  });
  await page.goto(`${url}${A}/streams/~new`);
  await expect(page.getByRole('radiogroup', { name: 'Replicas' }).getByRole('radio')).toHaveText([
    '1',
    '3, one per zone',
  ]);
  await page.getByLabel('Name').fill('BIG');
  await page.getByLabel('Subjects').fill('big.>,');
  await page.getByLabel('Maximum size', { exact: true }).fill('15 TB');
  await expect(page.getByText('dry run: refused')).toBeVisible();
  await expect(page.getByText(detail)).toBeVisible();
  await page.getByRole('button', { name: 'Create stream' }).click();
  await expect(page.getByLabel('Maximum size', { exact: true })).toHaveAccessibleDescription(new RegExp(detail));
  await expect(page.getByRole('button', { name: 'Create stream' })).toBeEnabled();
});

test('a pause asks which of two days is meant', async ({ page, state, url }) => {
  await page.goto(`${url}${A}/streams/ORDERS/consumers/fulfilment`);
  await expect(page.getByText('nats consumer info ORDERS fulfilment')).toBeVisible();
  await expect(page.getByText(/consumer next/)).toHaveCount(0);
  await page.getByRole('button', { name: 'Pause' }).click();
  const dialog = page.getByRole('dialog');
  await dialog.getByRole('radio', { name: 'Until' }).click();
  await dialog.getByLabel('Time').fill('02.01.2127 09:00');
  await expect(dialog.getByRole('button', { name: 'Pause consumer' })).toHaveAttribute('aria-disabled', 'true');
  await dialog.getByRole('button', { name: '2 January 2127 09:00' }).click();
  await expect(dialog.getByText('Read as 2127-01-02 09:00:00 UTC')).toBeVisible();
  await dialog.getByRole('button', { name: 'Pause consumer' }).click();
  await expect(dialog).toBeHidden();
  expect(state.streams.get('ORDERS')?.consumers.get('fulfilment')?.pause_until).toBe('2127-01-02T09:00:00Z');
});

test('settings take a decimal comma and a percent sign', async ({ page, state, url }) => {
  await page.goto(`${url}${A}/settings`);
  await page.getByRole('button', { name: 'Change limits' }).click();
  const dialog = page.getByRole('dialog');
  await expect(dialog.getByLabel('Maximum message size', { exact: true })).toHaveValue('1');
  await dialog.getByLabel('Memory storage', { exact: true }).fill('1,5');
  await dialog.getByRole('button', { name: 'Change limits' }).click();
  await expect(page.getByRole('row', { name: /Memory storage/ })).toContainText('1.5 GB');
  await expect(dialog).toBeHidden();

  await page.getByRole('button', { name: 'Add mapping' }).click();
  await dialog.getByLabel('Published on').fill(' trial.* ');
  await dialog.getByLabel('Arrives on').fill('trial.v2.$1');
  await dialog.getByLabel('Percent').fill('50%');
  await dialog.getByRole('button', { name: 'Save mapping' }).click();
  await expect(dialog).toBeHidden();
  expect(state.access.account.mappings.at(-1)).toEqual({
    subject: 'trial.*',
    destinations: [{ subject: 'trial.v2.$1', weight: 50 }],
  });
});
