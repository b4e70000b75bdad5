import { it } from 'vitest';
import { freightBilling, PLANS } from '../../testing/billing-state';
import { renderApp } from '../../testing/render-app';
import { emptyState, IDS } from '../../testing/seed';
import { closed, expectSent, fill, press, see, submit } from '../../testing/steps';

const TENANT = `/v1/staff/tenants/${IDS.org}`;

it('refunds a part of a payment, voids an open invoice, records a prepayment and assigns a plan', async () => {
  const billing = { ...freightBilling(), staff: true, outsider: true };
  const [open, paid] = billing.invoices;
  const { api } = renderApp(`/staff/tenants/${IDS.org}`, { ...emptyState(), billing });
  for (const method of ['POST', 'PUT']) api.answer(method, /staff/);
  api.answer('GET', /staff\/plans$/, { data: PLANS });
  await press(`Refund ${paid?.number}`);
  await fill(/^Amount to refund/, '12.34');
  await fill('Note', 'Twice');
  await submit('Refund payment');
  await expectSent(api, `POST ${TENANT}/invoices/${paid?.id}/actions/refund`, { amount: 1234, note: 'Twice' });
  await closed();
  await press(`Void ${open?.number}`);
  await fill('Note', 'Wrong');
  await submit('Void invoice');
  await expectSent(api, `POST ${TENANT}/invoices/${open?.id}/actions/void`, { note: 'Wrong' });
  await closed();
  await press('Record prepayment');
  await fill(/^Amount/, '50');
  await fill('Reference', 'Bank');
  await submit('Record prepayment');
  await expectSent(api, `POST ${TENANT}/credits`, { amount: 5000, reason: 'Bank', prepaid: true });
  await closed();
  await press('Assign plan');
  await see('a month', 'option');
  await fill('Plan', 'free');
  await fill('Note', 'Asked');
  await submit('Assign plan');
  await expectSent(api, `PUT ${TENANT}/plan`, { plan: 'free', note: 'Asked' });
});
