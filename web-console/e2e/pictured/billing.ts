import type { Page } from '@playwright/test';
import type { TestingApi } from '../../testing/api';
import { GOOD_STANDING } from '../../testing/billing-state';
import { IDS } from '../../testing/ids';
import { A, opens, type Shot } from './shot';
import { billingAway, downgrades, sixtyGbCost } from '../../testing/stated';

export const O = `/orgs/${IDS.org}`;
export const B = `${O}/billing`;
const TENANT = `/staff/tenants/${IDS.org}`;

const asStaff = ({ state }: TestingApi) => Object.assign(state.billing, { staff: true, outsider: true });

function overdue({ state }: TestingApi): void {
  const next = { next_state: 'suspended', next_state_at: '2026-12-25T00:00:00Z' } as const;
  state.billing.standing = {
    ...GOOD_STANDING,
    state: 'restricted',
    restriction: 'block_growth',
    reason: 'payment_overdue',
    ...next,
  };
}

function overBudget({ state }: TestingApi): void {
  Object.assign(state.billing.budgets[1] ?? {}, { enforced: true, spent: 3610, fired: [50, 80, 100] });
  state.billing.projectRestrictions = [
    { project_id: IDS.project, restriction: 'stop_publish', reason: 'budget_exceeded' },
  ];
}

const previewOf = (button: string) => async (page: Page) => {
  await opens(button)(page);
  await page
    .getByRole('dialog')
    .getByText(/^(Total|Nothing is charged.*)$/)
    .waitFor();
};

async function read(page: Page): Promise<void> {
  await page.locator('#main h1').waitFor({ state: 'attached' });
  await page.locator('[aria-busy=true]').last().waitFor({ state: 'detached' });
}

const PAGES: readonly Shot[] = [
  { name: 'org', path: O, state: 'fresh' },
  { name: 'limits', path: `${O}/limits` },
  { name: 'limits-form', path: `${A}/settings?edit=limits` },
  {
    name: 'stream-cost',
    before: sixtyGbCost,
    path: `${A}/streams/~new`,
    act: async (page) => {
      await page.getByLabel('Maximum size', { exact: true }).fill('20 GB');
      await page.getByText('$15.00').waitFor();
    },
  },
  { name: 'billing', path: B },
  { name: 'billing-free', path: B, state: 'fresh' },
  {
    name: 'billing-away',
    path: B,
    before: billingAway,
    act: (page) => page.getByText('Billing is not available').waitFor(),
  },
  { name: 'usage', path: `${B}/usage` },
  {
    name: 'usage-grouped',
    path: `${B}/usage?meter=storage_byte_seconds&from=2026-12-07&to=2026-12-13&granularity=hour&group=account`,
    act: (page) => page.getByText('Table of freight-staging').click(),
  },
  { name: 'plan', path: `${B}/plan` },
  {
    name: 'plan-first-payment',
    path: `${B}/plan`,
    before: (api) => {
      const caps = ['egress_bytes', 'ingress_bytes', 'write_bytes'].map((meter) => ({
        meter,
        used: '81.5',
        cap: '100',
      }));
      api.amend('GET', /usage\/summary/, { balance_due: 0, first_payment: { missing: 1450, caps } });
    },
  },
  { name: 'plan-upgrade', path: `${B}/plan`, act: previewOf('Change to Pro') },
  { name: 'plan-cancel', before: downgrades, path: `${B}/plan`, act: previewOf('Cancel subscription') },
  { name: 'budgets', path: `${B}/budgets`, before: overBudget },
  {
    name: 'budget-form',
    path: `${B}/budgets`,
    act: async (page) => {
      await opens('Create budget')(page);
      await page.getByLabel('Amount in USD').fill('1,000');
    },
  },
  { name: 'invoices', path: `${B}/invoices`, before: overdue },
  {
    name: 'invoice',
    path: `${B}/invoices/inv_11`,
    act: async (page) => {
      await page.getByRole('button', { name: 'Egress' }).click();
      await page.getByText('estimated').waitFor();
    },
  },
  { name: 'billing-details', path: `${B}/details` },
  { name: 'staff', path: '/staff', before: asStaff },
  { name: 'staff-no-match', path: '/staff/tenants?q=zzz', before: asStaff },
  { name: 'staff-tenant', path: TENANT, before: asStaff },
  { name: 'staff-override', path: TENANT, before: asStaff, act: opens('Override File storage') },
  { name: 'staff-books', path: '/staff/books', before: asStaff },
  { name: 'staff-invoices', path: '/staff/invoices', before: asStaff },
  { name: 'staff-invoice', path: `${TENANT}/invoices/inv_11`, before: asStaff },
  { name: 'staff-balancer', path: '/staff/balancer', before: asStaff },
  { name: 'staff-capacity', path: '/staff/capacity', before: asStaff },
  { name: 'staff-reconciliation', path: '/staff/reconciliation', before: asStaff },
  { name: 'staff-audit', path: '/staff/audit', before: asStaff },
];

/** Limits, billing and the staff area. */
export const BILLING: readonly Shot[] = PAGES.map((shot) => ({ act: read, ...shot }));
