import { expect, it } from 'vitest';
import { freightBilling } from '../../testing/billing-state';
import { render } from './render';

const organization_id = 'org_1';

it.each([
  ['USD', '35.00 USD'],
  ['JPY', '3500 JPY'],
  ['KWD', '3.500 KWD'],
])("writes a budget in %s as the provider's text", (currency, amount) => {
  const made = render('budget', { ...freightBilling().budgets[1], organization_id, currency });
  expect(made.resource).toContain(`= "${amount}"`);
  expect(made.importId).toBe('org_1/bud_2');
});

it('writes a scheduled plan, which the provider counts as chosen', () => {
  const made = render('subscription', { organization_id, plan: { key: 'pro' }, scheduled: { plan: 'free' } });
  expect(made.resource).toMatch(/plan += "free"/);
});
