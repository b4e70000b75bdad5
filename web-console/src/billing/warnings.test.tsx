import { screen } from '@testing-library/react';
import { expect, it } from 'vitest';
import { freightState } from '../../testing/freight';
import { IDS } from '../../testing/ids';
import { renderApp } from '../../testing/render-app';

const B = `/orgs/${IDS.org}/billing`;

/** Opens a page whose API adds fields to the answers of one route. */
function renderWith(path: string, call: RegExp, fields: object) {
  const app = renderApp(path, freightState());
  app.api.amend('GET', call, fields);
  return app;
}

it("warns of a restricting budget up to the plan's full fee", async () => {
  const { user } = renderApp(`${B}/budgets`, freightState());
  await user.click((await screen.findAllByText('Change'))[0] as HTMLElement);
  await user.clear(await screen.findByLabelText('Amount in USD'));
  await user.paste('29');
  await user.click(screen.getByText('Stop all clients'));
  await screen.findByText("The plan's fee alone uses up this budget.");
  await user.type(screen.getByLabelText('Amount in USD'), '.01');
  expect(screen.queryByText("The plan's fee alone uses up this budget.")).toBeNull();
});

it("shows the present plan's allowance and the use that counts against it", async () => {
  const use = { quantity: '42', included: '51.75', plan_quantity: '2', plan_included: '11.75' };
  renderWith(B, /usage\/summary/, { meters: [{ meter: 'egress_bytes', unit: 'GB', amount: 0, ...use }] });
  await screen.findByText('2 of 11.75 GB included (prorated), 42 GB counting earlier plans');
});

it.each(['', '/plan'])('shows the caps before a first payment on billing%s, and opens the invoice', async (page) => {
  const caps = [{ meter: 'egress_bytes', used: '81.5', cap: '100' }];
  const { user } = renderWith(B + page, /usage\/summary/, { first_payment: { missing: 2900, caps } });
  await screen.findByText('Egress: 81.5 of 100 GB');
  await user.click(screen.getByText('Pay now'));
  await screen.findByText('How to pay');
});

it("offers the bank's page for an upgrade that needs authentication", async () => {
  const { user, api } = renderApp(`${B}/plan`, freightState());
  const more = { params: { authentication_url: 'https://bank.example' } };
  api.faults.push({
    method: 'PUT',
    path: /subscription/,
    status: 402,
    code: 'payment_failed',
    detail: 'Not yet.',
    more,
  });
  await user.click(await screen.findByText('Change to Pro'));
  await screen.findByText('Subtotal');
  await user.click(screen.getByText('Change plan'));
  await screen.findByText('Go to your bank');
});

it('finishes the upgrade after the return from the bank, and shows its warnings', async () => {
  const { user } = renderWith(`${B}/plan?finish=pro`, /preview/, { warnings: ['The fee uses up a budget.'] });
  await screen.findByText('One step is left.');
  screen.getByText('The fee uses up a budget.');
  await user.click(screen.getByText('Change plan'));
  await screen.findByText('You are on Pro now.');
});
