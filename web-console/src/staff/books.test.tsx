import { expect, it } from 'vitest';
import { freightBilling } from '../../testing/billing-state';
import { renderApp } from '../../testing/render-app';
import { emptyState, IDS } from '../../testing/seed';
import { closed, downloads, expectBlocked, expectSent, fill, press, see, submit } from '../../testing/steps';

const TENANT = `/staff/tenants/${IDS.org}`;

function asStaff(path: string, origin: 'goodwill' | 'prepayment' = 'goodwill') {
  const billing = { ...freightBilling(), staff: true, outsider: true };
  billing.credits = billing.credits.map((credit) => ({ ...credit, origin }));
  return renderApp(path, { ...emptyState(), billing });
}

async function act(button: string, dialog: string) {
  await press(button);
  await fill('Note', 'Typo');
  await submit(dialog);
  await closed();
}

it('opens an invoice from the list of all, and downloads it', async () => {
  const saved = downloads();
  asStaff('/staff/invoices');
  await press('PS-2026-001142');
  await see('Billed to');
  await see('Egress');
  await press('Download PDF');
  await expect.poll(() => saved[0]?.name).toBe('PS-2026-001142.pdf');
});

it('exports the chosen days with the last one, and joins the parts', async () => {
  const saved = downloads();
  asStaff('/staff/books');
  await see('$19,860.00');
  await fill('Last day', '2026-10-31');
  await expectBlocked('Show period');
  await fill('First day', '2026-01-01');
  await press('Show period');
  await see('1 Jan 2026 to 31 Oct 2026');
  await press('Receivables');
  await expect.poll(() => saved[0]?.name).toBe('receivables-USD-2026-01-01-to-2026-10-31.csv');
  expect(await saved[0]?.data.text()).toBe('from,to\r\n2026-01-01T00:00:00Z,2026-11-01T00:00:00Z\r\n');
});

it('saves no file when a later part fails', async () => {
  const saved = downloads();
  const { api } = asStaff('/staff/books');
  api.refuse('GET', /export$/, 503, 'unavailable', 'Billing is away.', ({ query }) => query.after);
  await press('Ledger');
  await see('Billing is away.');
  expect(saved).toEqual([]);
});

it('applies credit, and reverses a payment and a credit', async () => {
  const { api } = asStaff(TENANT);
  await act('Apply credit PS-2026-001142', 'Apply credit');
  await expectSent(api, `POST /v1${TENANT}/invoices/inv_11/actions/apply-credit`, { note: 'Typo' });
  await see('$77.09 of PS-2026-001142 is still open.');
  await act('Reverse $102.09 for PS-2026-001042', 'Reverse payment');
  await expectSent(api, `POST /v1${TENANT}/payments/pay_2/actions/reverse`, { note: 'Typo' });
  await act('Reverse $25.00', 'Reverse credit');
  await see('Reversed', 'td');
});

it('refunds what is left of a prepayment', async () => {
  const { api } = asStaff(TENANT, 'prepayment');
  await act('Refund $25.00', 'Refund credit');
  await expectSent(api, `POST /v1${TENANT}/credits/crd_1/actions/refund`, { amount: 2500, note: 'Typo' });
});

it('refunds credit to the card if staff choose that', async () => {
  const { api } = asStaff(TENANT, 'prepayment');
  await press('Refund $25.00');
  await submit('To the card');
  await fill('Note', 'Typo');
  await submit('Refund credit');
  const form = { amount: 2500, note: 'Typo', to_card: true };
  await expectSent(api, `POST /v1${TENANT}/credits/crd_1/actions/refund`, form);
});

function withLateInvoiceAndPrepayment(path: string) {
  const billing = { ...freightBilling(), staff: true, outsider: true };
  billing.invoices = billing.invoices.map((row) => ({ ...row, due_at: '2026-01-02T00:00:00Z' }));
  billing.credits = billing.credits.map((row) => ({ ...row, origin: 'prepayment', state: 'pending_approval' }));
  return renderApp(path, { ...emptyState(), billing });
}

it.each(['/staff/invoices', TENANT])('marks an overdue invoice and says what is left to pay on %s', async (path) => {
  withLateInvoiceAndPrepayment(path);
  await see('Overdue since 2 Jan 2026');
  await see('$102.09 to pay', '.only-phone');
});

it('lists only overdue invoices on request', async () => {
  asStaff('/staff/invoices');
  await see('PS-2026-001142');
  await fill('Show', 'Overdue invoices');
  await see('There is no such document.');
});

it('approves a waiting prepayment under Approvals', async () => {
  const { api } = withLateInvoiceAndPrepayment('/staff/approvals');
  await press('Approve Prepayment of $25.00 for Meridian Freight');
  await expectSent(api, `POST /v1${TENANT}/credits/crd_1/actions/approve`);
  await see('No payment or credit waits for approval.');
});

it('says that billing is held, and releases it', async () => {
  const { api } = asStaff('/staff/books');
  api.amend('GET', /billing-hold$/, { state: 'held' });
  await see('Billing is held after a restore.');
  await act('Release billing', 'Release billing');
  await expectSent(api, 'POST /v1/staff/billing-hold/actions/release', { note: 'Typo' });
});
