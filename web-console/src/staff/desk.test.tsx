import { screen } from '@testing-library/react';
import { expect, it } from 'vitest';
import { PLANS } from '../../testing/billing-state';
import { freightState } from '../../testing/freight';
import { ACCOUNT_KEY, idOf, IDS } from '../../testing/ids';
import { renderApp } from '../../testing/render-app';
import { PERSON, REQUEST } from '../../testing/responses/desk';
import { closed, expectBlocked, expectSent, fill, press, see, submit } from '../../testing/steps';

const TENANT = `/v1/staff/tenants/${IDS.org}`;

function asStaff(path = `/staff/tenants/${IDS.org}`) {
  const state = freightState();
  Object.assign(state.billing, { staff: true, outsider: true });
  return renderApp(path, state);
}

it("leads from the alert's link to a throttle", async () => {
  const { api } = asStaff(`/staff/tenants?q=${ACCOUNT_KEY}`);
  await press('Meridian Freight');
  await press('Throttle');
  await fill('Note', 'Alert');
  await submit('Throttle tenant');
  await expectSent(api, `POST ${TENANT}/actions/throttle`, {
    messages_per_second: 100,
    bytes_per_second: 102_400,
    expires_at: null,
    note: 'Alert',
  });
  await see('Throttled');
});

it('finds a person with the same search, blocks them and asks for a reset', async () => {
  const { api } = asStaff('/staff/tenants?q=dispatch');
  api.answer('POST', /staff/);
  await press(PERSON.name);
  await press('Block person');
  await fill('Note', 'Stolen');
  await submit('Block person');
  await expectSent(api, `POST /v1/staff/people/${PERSON.id}/actions/block`, { note: 'Stolen' });
  await closed();
  await press('Reset second factor');
  await fill('Note', 'Lost');
  await submit('Ask for approval');
  await expectSent(api, 'POST /v1/staff/requests', { action: 'reset_second_factor', person: PERSON.id, note: 'Lost' });
});

it('asks for an owner by address, and holds a tenant', async () => {
  const { api } = asStaff();
  api.answer('POST', /staff/);
  await press(/^More actions/);
  await press('Appoint owner');
  await fill('Note', 'Left');
  await expectBlocked('Ask for approval');
  await fill('Address of the new owner', PERSON.email);
  await submit('Ask for approval');
  await expectSent(api, 'POST /v1/staff/requests', {
    action: 'appoint_owner',
    tenant_id: IDS.org,
    person: PERSON.email,
    note: 'Left',
  });
  await closed();
  await press(/^More actions/);
  await press('Hold tenant');
  await fill('Note', 'Order');
  await submit('Hold tenant');
  await expectSent(api, `POST ${TENANT}/actions/hold`, { reason: 'legal', note: 'Order' });
});

it("approves another's request after showing what it does, but not one's own", async () => {
  const { api } = asStaff('/staff/approvals');
  api.answer('POST', /staff/);
  await expectBlocked(/^Approve Appoint owner/);
  await press('Approve Delete tenant: Kanda Robotics');
  await see('This cannot be undone.', '[role=dialog]');
  await submit('Delete tenant');
  await expectSent(api, `POST /v1/staff/requests/${idOf('sreq', 'delete')}/actions/approve`);
});

it('shows a closed tenant as closed', async () => {
  asStaff('/staff/tenants?state=closed');
  await see('Closed', 'td');
});

it('says why a paid plan cannot be assigned without a billing profile', async () => {
  const { api, state } = asStaff();
  state.billing.profile.country = null;
  api.answer('GET', /staff\/plans$/, { data: PLANS });
  await press('Assign plan');
  await see('a month', 'option');
  await fill('Plan', 'pro');
  await fill('Note', 'Deal');
  await expectBlocked('Assign plan');
  await see('Ask an owner to fill it in.');
  await fill('Plan', 'free');
  await expectBlocked('Assign plan', false);
});

it("shows a deletion that waits for approval on its tenant's page alone", async () => {
  const { api } = asStaff();
  const owner = { ...REQUEST, id: idOf('sreq', 'owner'), action: 'appoint_owner' };
  api.amend('GET', /requests$/, { data: [{ ...REQUEST, tenant_id: IDS.org }, owner] });
  await see('Its deletion waits for approval.');
  expect(screen.queryByText('A new owner waits for approval.')).toBeNull();
});

it('says that a suspension stops the fee', async () => {
  asStaff();
  await press('Suspend tenant');
  await see('Its fee stops');
});
