import type { Page } from '@playwright/test';
import type { TestingApi } from '../../testing/api';
import { IDS } from '../../testing/ids';
import { PERSON } from '../../testing/responses/desk';
import { opens, type Shot } from './shot';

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

/** The support desk of the staff area. */
export const DESK: readonly Shot[] = [
  { name: 'desk-search', path: '/staff/tenants?q=meridian&sort=traffic', before: asStaff, act: shows(PERSON.name) },
  { name: 'desk-held', path: TENANT, before: held, act: shows('On hold since') },
  { name: 'desk-throttle', path: TENANT, before: asStaff, act: opens('Throttle') },
  { name: 'desk-person', path: `/staff/people/${PERSON.id}`, before: asStaff, act: shows('Last sign-in') },
  { name: 'desk-approvals', path: '/staff/approvals', before: asStaff, act: shows('Delete tenant') },
  { name: 'desk-restored-approvals', path: '/staff/approvals', before: restored, act: shows('Prepayment of') },
  { name: 'desk-restored-invoices', path: '/staff/invoices', before: restored, act: shows('PS-2026-001142') },
  { name: 'desk-restored-release', path: '/staff/invoices', before: restored, act: opens('Release billing') },
];
