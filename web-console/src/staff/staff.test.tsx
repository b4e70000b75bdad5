import { screen, within } from '@testing-library/react';
import { expect, it, vi } from 'vitest';
import { freightState } from '../../testing/freight';
import { IDS } from '../../testing/ids';
import { renderApp } from '../../testing/render-app';

function asStaff(path = `/staff/tenants/${IDS.org}`) {
  const state = freightState();
  Object.assign(state.billing, { staff: true, outsider: true });
  const app = renderApp(path, state);
  /** Replaces the text of the open dialog's fields, presses its button and waits for it to close. */
  const send = async (act: string, fields: Record<string, string>) => {
    const dialog = within(await screen.findByRole('dialog'));
    for (const [label, text] of Object.entries(fields)) {
      await app.user.clear(dialog.getByLabelText(new RegExp(`^${label}`)));
      await app.user.paste(text);
    }
    await app.user.click(dialog.getByText(act, { selector: 'button' }));
    await expect.poll(() => screen.queryByRole('dialog')).toBeNull();
  };
  return { ...app, billing: state.billing, send };
}

it('is closed to a tenant', async () => {
  const { api } = renderApp('/staff/tenants', freightState());
  await screen.findByText('This area is for staff');
  expect(api.calls.filter((call) => call.includes('/staff'))).toEqual([]);
});

it('is where a staff member lands, and searches tenants on the server', async () => {
  const { user, router } = asStaff('/');
  await screen.findByText('Meridian Freight');
  await user.type(screen.getByLabelText('Search tenants'), ' kanda');
  await expect.poll(() => screen.queryByText('Meridian Freight')).toBeNull();
  await screen.findByText('¥12,900');
  expect(router.state.location.href).toBe('/staff/tenants?q=kanda');
});

it("shows the balancer's plan, pauses it and drains a node", async () => {
  const { user, send } = asStaff('/staff/balancer');
  await screen.findByText('From eu-a-1 to eu-a-2 · node lost');
  screen.getByText(/has the only replica/);
  screen.getByText('The cluster has no metadata leader.');
  await user.click(screen.getByText('Pause'));
  await send('Pause balancer', { Note: 'Maintenance' });
  await screen.findByText('Resume');
  await user.click(screen.getByLabelText('Drain eu-b-1'));
  await send('Drain node', { Note: 'New disk' });
  await screen.findByLabelText('End drain of eu-b-1');
});

it('shows kept items with commands that are safe to paste, and the nodes that did not answer', async () => {
  asStaff('/staff/balancer');
  await screen.findByText("penstock-admin store restore eu-b-1 'damaged/2/$QUOTES' --region eu --as NEW_NAME");
  expect(screen.getAllByText(/store restore/)).toHaveLength(1);
  screen.getByText('penstock-admin store discard eu-c-1 damaged/1 --region eu');
  screen.getByText(/^Node eu-b-1 · 70 messages, .* · account ADQ4/);
  screen.getByText(/^Node eu-a-2 · size unknown/);
  expect(screen.getAllByText('urgent')).toHaveLength(2);
  screen.getByText(/No answer from eu-a-1\./);
  screen.getByText('None on us-a-1.');
  expect(screen.getByText('What to do').getAttribute('href')).toBe('/help/reference/admin#kept-items');
});

it('suspends with a reason and a note, and restores', async () => {
  const { user, billing, send } = asStaff();
  await user.click(await screen.findByText('Suspend tenant'));
  await user.click(await screen.findByText('Abuse'));
  expect(
    within(screen.getByRole('dialog'))
      .getByText('Suspend tenant', { selector: 'button' })
      .getAttribute('aria-disabled'),
  ).toBe('true');
  await send('Suspend tenant', { Note: 'Spam relay' });
  expect(billing.staffAudit[0]?.details).toEqual({ reason: 'abuse', note: 'Spam relay' });
  await user.click(await screen.findByText('Restore tenant'));
  await send('Restore tenant', { Note: 'Cleared' });
  expect(billing.standing.state).toBe('active');
});

it('sends typed sizes, times and amounts as exact values', async () => {
  const { user, billing, send } = asStaff();
  await user.click(await screen.findByLabelText('Override File storage'));
  await send('Set override', { 'File storage': '1,5 TiB', Expires: '13.01.2027 09:00', Note: 'Migration' });
  expect(billing.overrides.at(-1)).toMatchObject({
    limit: 'storage_bytes',
    value: 1.5 * 2 ** 40,
    expires_at: '2027-01-13T09:00:00Z',
  });
  await user.click(screen.getByText('Grant credit'));
  await send('Grant credit', { Amount: '1 000,10', Reason: 'Outage' });
  await user.click(await screen.findByLabelText('Approve $1,000.10'));
  await expect.poll(() => billing.credits[0]).toMatchObject({ amount: 100_010, state: 'granted', expires_at: null });
  await user.click(screen.getByLabelText('Mark paid PS-2026-001142'));
  await send('Mark paid', { Reference: 'Statement 48' });
  expect(billing.invoices[0]).toMatchObject({ status: 'paid', amount_paid: 10_209 });
});

it('repeats a grant under the same key after billing gave no answer', async () => {
  const { user, api } = asStaff();
  await user.click(await screen.findByText('Grant credit'));
  const dialog = within(await screen.findByRole('dialog'));
  await user.type(dialog.getByLabelText('Amount in USD'), '5');
  const handle = vi.spyOn(api, 'handle');
  api.refuse('POST', /credits$/, 503, 'unavailable', 'The billing service does not answer.');
  await user.type(dialog.getByLabelText('Reason'), 'x{Enter}');
  await dialog.findByText('The billing service does not answer.');
  api.faults = [];
  api.amend('POST', /credits$/, { state: 'granted' });
  await user.click(dialog.getByText('Grant credit', { selector: 'button' }));
  await screen.findByText('Credit of $5.00 granted.');
  const keys = handle.mock.calls.flatMap(([request]) => request.headers.get('idempotency-key') ?? []);
  expect(keys).toEqual([keys[0], keys[0]]);
});
