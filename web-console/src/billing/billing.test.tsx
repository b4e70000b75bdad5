import { fireEvent, screen, within } from '@testing-library/react';
import { expect, it } from 'vitest';
import { GOOD_STANDING } from '../../testing/billing-state';
import { freightState } from '../../testing/freight';
import { IDS } from '../../testing/ids';
import { renderApp } from '../../testing/render-app';
import { emptyState } from '../../testing/seed';
import { billingAway, downgrades, sixtyGbCost } from '../../testing/stated';

const A = `/accounts/${IDS.account}`;
const O = `/orgs/${IDS.org}`;
const B = `${O}/billing`;
const VIEWER = ['organization:read', 'projects:read', 'accounts:read', 'streams:read'];

const isBlocked = (name: string) =>
  screen.getByText(name, { selector: 'button' }).getAttribute('aria-disabled') === 'true';
const rowOf = (element: HTMLElement) => [...(element.closest('tr')?.cells ?? [])].map((cell) => cell.textContent);

it("shows the month on the overview in the currency's own minor unit", async () => {
  const state = freightState();
  state.billing.currency = 'JPY';
  renderApp(A, state);
  await screen.findByText('¥6,450');
  expect(screen.getByText('¥10,460 to ¥13,175')).toBeTruthy();
});

it('gives a viewer one banner, the worst, and no costs', async () => {
  const state = emptyState();
  state.access.permissions = VIEWER;
  state.access.account.state = 'deleted';
  state.billing.standing = { ...GOOD_STANDING, state: 'suspended', restriction: 'stop_all', reason: 'payment_overdue' };
  const { api } = renderApp(A, state);
  await screen.findByText(/Paying restores service by itself.*Ask an owner/);
  await screen.findByText('No stream yet');
  expect(document.querySelectorAll('.note')).toHaveLength(1);
  expect(screen.queryByText('Billing')).toBeNull();
  expect(api.calls.filter((call) => call.includes('/usage'))).toEqual([]);
});

it('says that billing is away, and stays live', async () => {
  const state = emptyState();
  const { api, user } = renderApp(B, state);
  billingAway(api);
  await screen.findByText('Billing is not available');
  expect(screen.queryByText('Reconnecting')).toBeNull();
  await user.click(screen.getByText('Limits'));
  await screen.findByText('Pool of the organisation');
});

it("leads from the arithmetic of a limit to the account's form, and from its refusal back", async () => {
  const { user, api, router } = renderApp(`${O}/limits`, freightState());
  const connections = await screen.findByText('Connections', { selector: 'td *, td' });
  expect(rowOf(connections).slice(1, 5)).toEqual(['3,000', '+ 1,000until 15 Jan 2027', '400', '3,600']);
  const detail = 'The plan allows 4,000 connections.';
  api.faults.push({ method: 'PATCH', path: /accounts/, status: 409, code: 'plan_limit_exceeded', detail });
  await user.click(screen.getByText('Change share'));
  const dialog = within(await screen.findByRole('dialog'));
  await dialog.findByText('3,600 left in the pool: up to 4,000 here.');
  // No key press: the dialog that navigation opened may still move the focus.
  fireEvent.change(dialog.getByLabelText('Connections'), { target: { value: '4001' } });
  await dialog.findByText(detail);
  await user.click(dialog.getByText('See the limits'));
  await expect.poll(() => router.state.location.pathname).toBe(`${O}/limits`);
});

it('prices a full stream with its replicas', async () => {
  const { api, user } = renderApp(`${A}/streams/~new`, freightState());
  sixtyGbCost(api);
  await user.click(await screen.findByLabelText('Maximum size'));
  await user.paste('20 GB');
  await screen.findByText('$15.00');
  expect(rowOf(screen.getByText("Reserves of the account's storage"))[1]).toBe('60 GB20 GB × 3 replicas');
  expect(screen.getByText(/^\$5\.00 if nothing else uses the 40 GB-month/)).toBeTruthy();
});

it("keeps the explorer's choices in the address and counts from billing's clock", async () => {
  const { user, router, api } = renderApp(`${B}/usage?meter=nonsense`, freightState());
  await screen.findByLabelText(/^Egress by day: highest .*, 1 estimated$/);
  await user.selectOptions(screen.getByLabelText('Range'), 'Last month');
  await user.click(screen.getByText('Account', { selector: 'button' }));
  await user.click(await screen.findByText('Table of freight-staging'));
  expect(router.state.location.search).toEqual({ range: 'last-month', group: 'account' });
  expect(api.calls.findLast((call) => call.includes('/usage?'))).toContain(
    'from=2026-11-01T00%3A00%3A00.000Z&to=2026-12-01',
  );
  expect(screen.getByLabelText('freight-staging by day').querySelectorAll('tbody tr')).toHaveLength(30);
});

it('does not send a downgrade that does not fit', async () => {
  const { api, user, state } = renderApp(`${B}/plan`, freightState());
  downgrades(api);
  await user.click(await screen.findByText('Cancel subscription'));
  await screen.findByText('Connections: 400 in use, the plan allows 150.');
  expect(screen.queryByText(/storage_bytes/)).toBeNull();
  await user.click(screen.getByText('Schedule change'));
  expect(isBlocked('Schedule change')).toBe(true);
  expect(state.billing.scheduled).toBeNull();
});

it('schedules a downgrade and withdraws it', async () => {
  const state = freightState();
  state.billing.plan = 'pro';
  const { api, user } = renderApp(`${B}/plan`, state);
  downgrades(api);
  await user.click(await screen.findByText('Change to Developer'));
  await user.click(await screen.findByText('Schedule change'));
  await screen.findByText('Changes to Developer on 1 Jan 2027');
  await user.click(screen.getByText('Stay on Pro'));
  await screen.findByText('You stay on Pro.');
  expect(state.billing).toMatchObject({ plan: 'pro', scheduled: null });
});

it('asks what 1,000 means before it saves a budget, and warns of one that acts at once', async () => {
  const { user, state } = renderApp(`${B}/budgets`, freightState());
  await user.click((await screen.findAllByText('Change'))[0] as HTMLElement);
  const amount = await screen.findByLabelText('Amount in USD');
  await user.clear(amount);
  await user.paste('1,000');
  expect(isBlocked('Change budget')).toBe(true);
  await user.click(screen.getByText('Stop all clients'));
  await user.click(screen.getByText('1', { selector: 'button' }));
  expect(screen.getByText('This amount is already spent.')).toBeTruthy();
  await user.clear(amount);
  await user.paste('$ 1.000,50');
  await user.click(screen.getByText('Change budget', { selector: 'button' }));
  await expect.poll(() => state.billing.budgets[0]).toMatchObject({ amount: 100_050, action: 'stop_all' });
});

it("lifts a project's budget, which takes the banner away", async () => {
  const state = freightState();
  Object.assign(state.billing.budgets[1] ?? {}, { enforced: true });
  state.billing.projectRestrictions = [
    { project_id: IDS.project, restriction: 'stop_publish', reason: 'budget_exceeded' },
  ];
  const { user } = renderApp(`${B}/budgets`, state);
  await screen.findByText('A budget of project production is used up.');
  await user.click(await screen.findByText('Lift for 24 hours'));
  await screen.findByText(/lifted until 19 Dec 2026 09:30 UTC/);
  await expect.poll(() => screen.queryByText('A budget of project production is used up.')).toBeNull();
});

it('opens a line of an invoice onto all its hours', async () => {
  const { user } = renderApp(`${B}/invoices/inv_11`, freightState());
  await user.click(await screen.findByText('Egress'));
  await user.click(await screen.findByText('More hours'));
  await expect.poll(() => screen.getByLabelText('Hours of Egress').querySelectorAll('td:first-child').length).toBe(130);
});

it('does not overwrite billing details that were changed meanwhile', async () => {
  const { user, state } = renderApp(`${B}/details`, freightState());
  await user.type(await screen.findByLabelText('City'), 'x');
  Object.assign(state.billing.profile, { city: 'Gdańsk', etag: '"v2"' });
  await user.click(screen.getByText('Save details'));
  await screen.findByText('It was changed meanwhile.');
  await user.click(screen.getByText('Discard changes'));
  await screen.findByDisplayValue('Gdańsk');
});
