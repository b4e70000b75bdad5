import { screen, within } from '@testing-library/react';
import { expect, it } from 'vitest';
import { freightState } from '../../testing/freight';
import { renderApp } from '../../testing/render-app';
import { IDS } from '../../testing/seed';
import { NO_RATES, ratesPatch, toRateForm } from '../lib/rate-limits';
import { readRate } from '../lib/typed/rate';
import { problemOf, valueOf } from '../lib/typed/reading';

const A = `/accounts/${IDS.account}`;

it.each([
  ['2,500', false, 2500],
  [' 10K / s ', false, 10_000],
  ['200 msgs per second', false, 200],
  ['50 API calls a second', false, 50],
  ['10 MB/s', true, 10_000_000],
  ['10mb/sec', true, 10_000_000],
  ['1,5 MiB', true, 1_572_864],
  ['no limit', true, null],
])('reads the rate %s', (text, size, rate) => {
  const reading = readRate(text, size);
  expect([valueOf(reading), problemOf(reading)]).toEqual([rate, undefined]);
});

it.each([
  ['100/min', false, 'not a rate a second'],
  ['5 per hour', false, 'not a rate a second'],
  ['/s', false, 'not a rate a second'],
  ['0', false, 'more than zero'],
  ['1.5', false, 'not a whole number'],
  ['msgs', false, 'not a number'],
  ['10 Mb/s', true, 'bits'],
  ['10 Mbit/s', true, 'bits'],
  ['10 mbps', true, 'bits'],
  ['1.500 MB/s', true, 'mean'],
  ['2 TB/s', true, 'more than'],
])('refuses the rate %s with its cause', (text, size, cause) => {
  expect(problemOf(readRate(text, size))).toContain(cause);
});

it.each([1, 1023, 1024, 1_500_000, 52_428_800, 1e12])('does not change %d bytes that are left alone', (bytes) => {
  const limits = { ...NO_RATES, bytes, messages: bytes };
  expect(ratesPatch(limits, toRateForm(limits))).toEqual({});
});

it("sets an account's rates below the plan's, and says why one above is refused", async () => {
  const { api, state, user } = renderApp(`${A}/settings`, freightState());
  const detail = 'The plan allows 50,000 messages a second for each account on each node.';
  api.refuse('PATCH', /accounts/, 409, 'plan_limit_exceeded', detail, ({ body }) =>
    JSON.stringify(body).includes('"messages":60000'),
  );
  await user.click(await screen.findByRole('button', { name: 'Change rate limits' }));
  const dialog = within(await screen.findByRole('dialog'));
  const messages = dialog.getByLabelText('Messages published a second');
  await user.type(messages, '60k');
  await user.click(dialog.getByRole('button', { name: 'Change rate limits' }));
  expect(await dialog.findByText(/allows 50,000 messages a second/)).toBeTruthy();

  await user.clear(messages);
  await user.type(dialog.getByLabelText('Bytes published a second'), '2 MiB/s');
  await user.click(dialog.getByRole('button', { name: 'Change rate limits' }));
  expect((await screen.findByText('2 MiB/s')).closest('tr')?.textContent).toContain('this account');
  expect(screen.getByText('50,000/s').closest('tr')?.textContent).toContain('the plan');
  expect(state.access.account.rate_limits).toEqual({ ...NO_RATES, bytes: 2_097_152 });
});

it('gives a new user rates, and changes them later', async () => {
  const { state, user } = renderApp(`${A}/credentials?create=true`);
  const create = within(await screen.findByRole('dialog'));
  await user.type(create.getByRole('textbox', { name: 'Name' }), 'slow');
  await user.click(create.getByLabelText(/Limit its rates/));
  await user.type(create.getByLabelText('New connections a second'), '2');
  await user.click(create.getByRole('button', { name: 'Create credential' }));
  await user.click(await screen.findByLabelText('I have stored it'));
  await user.click(screen.getByRole('button', { name: 'Done' }));

  await user.click(await screen.findByRole('button', { name: 'slow' }));
  expect(await screen.findByText(/New connections: 2\/s/)).toBeTruthy();
  await user.click(screen.getByRole('button', { name: 'Change rate limits' }));
  const change = within(await screen.findByRole('dialog'));
  await user.clear(change.getByLabelText('New connections a second'));
  await user.type(change.getByLabelText('JetStream API calls a second'), '5/s');
  await user.click(change.getByRole('button', { name: 'Change rate limits' }));
  await expect.poll(() => state.users.at(-1)?.rate_limits).toEqual({ ...NO_RATES, api_calls: 5 });
});

it('says that a spent budget slows publishing down, until it is lifted', async () => {
  const state = freightState();
  Object.assign(state.billing.budgets[1] ?? {}, { action: 'throttle', enforced: true });
  const { api, user } = renderApp(`/orgs/${IDS.org}/billing/budgets`, state);
  const throttles = [{ project_id: IDS.project, messages_per_second: 100, bytes_per_second: 102_400 }];
  api.amend('GET', /limits$/, { throttles }, () => state.billing.budgets[1]?.enforced);
  await screen.findByText(/Publishing is slowed to 100 messages and 100 KiB a second/);
  await user.click(await screen.findByText('Lift for 24 hours'));
  await expect.poll(() => screen.queryByText(/Publishing is slowed/)).toBeNull();
});
