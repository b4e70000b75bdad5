import { fireEvent, screen } from '@testing-library/react';
import { expect, it } from 'vitest';
import { freightState } from '../../testing/freight';
import { IDS } from '../../testing/ids';
import { renderApp } from '../../testing/render-app';

const PLAN = `/orgs/${IDS.org}/billing/plan`;

it('returns from the billing details to an upgrade that says what is billed and included', async () => {
  const { api, user, state } = renderApp(PLAN);
  const allowances = [
    { meter: 'egress_bytes', included: '2.932' },
    { meter: 'storage_byte_seconds', included: '16.063' },
  ];
  api.amend('GET', /preview$/, { billed_later: true, allowances });
  api.amend('GET', /preview$/, { blockers: ['Details are needed.'] }, () => !state.billing.profile.complete);
  await user.click(await screen.findByText('Change to Developer'));
  await user.click(await screen.findByText('Enter billing details'));
  fireEvent.change(await screen.findByLabelText('Legal name'), { target: { value: 'Freight' } });
  await user.click(screen.getByText('Save and continue'));
  await screen.findByText(/^No invoice or charge comes now/);
  expect(screen.getByText(/^2\.932 of [\d,]+ GB$/)).toBeTruthy();
  expect(screen.getByText(/^16 of [\d,]+ GB-month$/)).toBeTruthy();
  expect(screen.queryByText(/You get an invoice/)).toBeNull();
});

it('offers a closed organisation no plan', async () => {
  const state = freightState();
  state.billing.scheduled = {
    plan: 'free',
    version: 1,
    name: 'Free',
    effective_at: '2027-01-01T00:00:00Z',
    excess: [],
  };
  renderApp(PLAN, state).api.amend('GET', /orgs\/[^/]+$/, { state: 'closed' });
  await screen.findByText(/ends on 1 Jan 2027\. A closed organisation/);
  expect(screen.queryByText(/^(Stay on|Change to)/)).toBeNull();
});

it('estimates with every replica, and shows no price for text that it cannot read', async () => {
  const { api } = renderApp('/prices');
  const line = { meter: 'storage_byte_seconds', amount: 230, over_limit: false };
  const data = [
    { plan: 'free', currency: 'USD', total: 0, lines: [{ ...line, over_limit: true }] },
    { plan: 'developer', currency: 'USD', total: 3130, lines: [line] },
  ];
  api.amend('GET', /estimates$/, { data }, ({ query }) => query.storage_bytes === '31500000000');
  const stored = await screen.findByLabelText('Stored data');
  fireEvent.change(stored, { target: { value: '10,5 gb' } });
  await screen.findByText('$31.30');
  expect(screen.getByText('Over the limit: storage')).toBeTruthy();
  fireEvent.change(stored, { target: { value: 'plenty' } });
  await screen.findByText(/plenty/);
  expect(screen.getAllByText('–')).toHaveLength(3);
});
