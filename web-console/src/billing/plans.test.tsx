import { fireEvent, screen, within } from '@testing-library/react';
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
  expect(screen.getByText(/next month's fee is invoiced early/)).toBeTruthy();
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

it('estimates from workloads, and shows no price for text that it cannot read', async () => {
  const { api } = renderApp('/prices');
  const line = { meter: 'storage_byte_seconds', amount: 230, over_limit: false };
  const data = [
    { plan: 'free', currency: 'USD', total: 0, lines: [{ ...line, over_limit: true }] },
    { plan: 'developer', currency: 'USD', total: 3130, lines: [line] },
  ];
  api.amend('GET', /estimates$/, { data }, ({ query }) => query.workload === 'rate=2000,size=1500,readers=2');
  fireEvent.click(await screen.findByRole('button', { name: 'Add a workload' }));
  const second = within(screen.getByRole('group', { name: 'Workload 2' }));
  const size = second.getByLabelText('Message size');
  fireEvent.change(second.getByLabelText('Messages a second'), { target: { value: '2k/s' } });
  fireEvent.change(size, { target: { value: '1,5 kb' } });
  fireEvent.change(second.getByLabelText('Kept for'), { target: { value: '' } });
  await screen.findByText('$31.30');
  expect(second.queryByLabelText('Replicas')).toBeNull();
  expect(screen.getByText(/10.69 GB of egress/)).toBeTruthy();
  expect(screen.getByText('Over the limit: storage')).toBeTruthy();
  fireEvent.change(size, { target: { value: 'plenty' } });
  await screen.findByText(/plenty/);
  expect(screen.getAllByText('–')).toHaveLength(3);
});
