import type { Page } from '@playwright/test';
import type { TestingApi } from '../../testing/api';
import { PLANS } from '../../testing/billing-state';
import { IDS } from '../../testing/ids';
import { PERSON, REQUEST } from '../../testing/responses/desk';
import { A, opens, type Shot } from './shot';

const TENANT = `/staff/tenants/${IDS.org}`;

const asStaff = ({ state }: TestingApi) => Object.assign(state.billing, { staff: true, outsider: true });
const shows = (text: string) => (page: Page) => page.getByText(text).first().waitFor();

function held(api: TestingApi): void {
  asStaff(api);
  api.state.billing.standing = {
    ...api.state.billing.standing,
    state: 'suspended',
    restriction: 'stop_all',
    reason: 'legal',
  };
  api.amend('GET', /organization$/, { held_since: '2026-12-10T09:00:00Z' });
}

function restored(api: TestingApi): void {
  asStaff(api);
  const { credits, invoices } = api.state.billing;
  for (const credit of credits) Object.assign(credit, { origin: 'prepayment', state: 'pending_approval' });
  for (const invoice of invoices) invoice.due_at = '2026-11-20T00:00:00Z';
  api.amend('GET', /billing-hold$/, { state: 'held' });
}

function toBeDeleted(api: TestingApi): void {
  asStaff(api);
  api.amend('GET', /requests$/, { data: [{ ...REQUEST, tenant_id: IDS.org }] });
}

function withoutProfile(api: TestingApi): void {
  asStaff(api);
  api.state.billing.profile.country = null;
  api.answer('GET', /staff\/plans$/, { data: PLANS });
}

async function assignsPro(page: Page): Promise<void> {
  await opens('Assign plan')(page);
  await page.getByRole('dialog').getByLabel('Plan', { exact: true }).selectOption('pro');
}

function throttled({ state }: TestingApi): void {
  const until = { expires_at: '2026-12-20T10:00:00Z', note: 'Alert' };
  state.billing.overrides = [
    { limit: 'messages_per_second', value: 5, ...until },
    { limit: 'bytes_per_second', value: 102_400, ...until },
    { limit: 'egress_bytes_per_second', value: 102_400, ...until },
  ];
  state.billing.standing = { ...state.billing.standing, state: 'past_due', reason: 'payment_overdue' };
}

function closed(api: TestingApi): void {
  api.amend('GET', new RegExp(`orgs/${IDS.org}$`), { state: 'closed' });
  api.amend('GET', /usage\/summary/, { invoice_expected: false });
}

/** The support desk of the staff area, and what its tenants see. */
export const DESK: readonly Shot[] = [
  { name: 'desk-search', path: '/staff/tenants?q=meridian&sort=traffic', before: asStaff, act: shows(PERSON.name) },
  { name: 'desk-held', path: TENANT, before: held, act: shows('On hold since') },
  { name: 'desk-throttle', path: TENANT, before: asStaff, act: opens('Throttle') },
  { name: 'desk-deletion', path: TENANT, before: toBeDeleted, act: shows('waits for approval') },
  { name: 'desk-suspend', path: TENANT, before: asStaff, act: opens('Suspend tenant') },
  { name: 'desk-plan', path: TENANT, before: withoutProfile, act: assignsPro },
  { name: 'tenant-throttled', path: A, before: throttled, act: shows('Staff have throttled') },
  { name: 'tenant-held', path: A, before: (api) => api.amend('GET', /limits$/, { held: true }), act: shows('on hold') },
  { name: 'tenant-closed', path: `/orgs/${IDS.org}/billing`, before: closed, act: shows('Next invoice') },
  { name: 'desk-person', path: `/staff/people/${PERSON.id}`, before: asStaff, act: shows('Last sign-in') },
  { name: 'desk-approvals', path: '/staff/approvals', before: asStaff, act: shows('Delete tenant') },
  { name: 'desk-restored-approvals', path: '/staff/approvals', before: restored, act: shows('Prepayment of') },
  { name: 'desk-restored-invoices', path: '/staff/invoices', before: restored, act: shows('PS-2026-001142') },
  { name: 'desk-restored-release', path: '/staff/invoices', before: restored, act: opens('Release billing') },
];
