import { it } from 'vitest';
import { freightAccess } from '../../testing/access-state';
import { ACCOUNT_KEY, idOf, stamps } from '../../testing/ids';
import { ACCOUNT_API, renderOrders } from '../../testing/render-app';
import { emptyState, IDS } from '../../testing/seed';
import { confirm, expectNeeds, expectSent, fill, press, see, submit, tick } from '../../testing/steps';

const OTHER = idOf('acct', 'analytics');
const SHARE = {
  id: idOf('sshr', '1'),
  account_id: IDS.account,
  external: { api: 'a', deliver: 'd' },
  expires_at: null,
  ...stamps(0),
};
const withOther = () => ({ ...emptyState(), otherAccounts: [{ name: 'analytics', project_id: IDS.project }] });

it('shares a stream with a mirror in an account of its own, and for a time with a foreign key', async () => {
  const app = renderOrders('/streams/ORDERS?tab=sharing', {}, withOther());
  const { api } = app;
  api.answer('POST', /stream-shares$/);
  await expectNeeds(app, [['Share for mirroring', 'sharing:write']]);
  await press('Share for mirroring');
  await fill('Account', OTHER);
  await fill('Name of the mirror', 'COPY');
  await submit('Share stream');
  await expectSent(api, `POST ${ACCOUNT_API}/stream-shares`, {
    stream: 'ORDERS',
    target_account_id: OTHER,
    auto_accept: true,
    mirror: { name: 'COPY' },
  });
  await see('its mirror COPY is made');
  await press('Share for mirroring');
  await submit('An account of another organisation');
  await fill('Public key of the account', ACCOUNT_KEY);
  await tick('It ends by itself');
  await fill('Expires after', '2');
  await submit('Share stream');
  await expectSent(api, `POST ${ACCOUNT_API}/stream-shares`, {
    stream: 'ORDERS',
    target_public_key: ACCOUNT_KEY,
    expires_in: '48h',
  });
});

it('revokes a share whatever its version, and declines and accepts an offered bucket', async () => {
  const state = withOther();
  state.streamShares.push({
    ...SHARE,
    stream: 'ORDERS',
    state: 'accepted',
    target_account_id: OTHER,
    target_public_key: ACCOUNT_KEY,
    expires_in: null,
    decided_at: null,
  });
  state.streamOffers.push({
    ...SHARE,
    stream: 'KV_rates',
    state: 'offered',
    exporter_account_id: null,
    exporter_name: 'Harbour',
    exporter_public_key: ACCOUNT_KEY,
  });
  const app = renderOrders('/sharing?tab=streams', {}, state);
  const { api } = app;
  for (const method of ['POST', 'DELETE']) api.answer(method, /stream-/);
  const revoke = 'Revoke share of ORDERS with analytics';
  await expectNeeds(app, [
    [revoke, 'sharing:write'],
    ['Accept KV_rates', 'sharing:write'],
    ['Decline KV_rates', 'sharing:write'],
  ]);
  await press(revoke);
  await confirm('ORDERS');
  await expectSent(api, `DELETE /v1/stream-shares/${SHARE.id}`, undefined, '*');
  const actions = `POST ${ACCOUNT_API}/stream-offers/${SHARE.id}/actions`;
  await press('Decline KV_rates');
  await submit('Decline stream');
  await expectSent(api, `${actions}/decline`);
  await see('KV_rates declined.');
  await press('Accept KV_rates');
  await submit('Create mirror');
  await expectSent(api, `${actions}/accept`, { mirror: { name: 'rates' } });
});

it('carries an ended share over to the new stream', async () => {
  const state = withOther();
  state.streamShares.push({
    ...SHARE,
    stream: 'ORDERS',
    state: 'ended',
    target_account_id: OTHER,
    target_public_key: ACCOUNT_KEY,
    expires_in: null,
    decided_at: null,
  });
  const { api } = renderOrders('/sharing?tab=streams', {}, state);
  api.answer('POST', /carry-over$/);
  await see('stream deleted');
  await press('Carry over share of ORDERS with analytics');
  await submit('Carry share over');
  await expectSent(api, `POST /v1/stream-shares/${SHARE.id}/actions/carry-over`);
  await see('Share of ORDERS carried over.');
});

it('revokes the share of an export, and deletes the export', async () => {
  const state = withOther();
  state.access = freightAccess(Date.now(), state.person);
  const { api } = renderOrders('/sharing', {}, state);
  api.answer('DELETE', /shares|exports/);
  await press('order-events');
  await press('Revoke share with analytics');
  await confirm('analytics');
  await expectSent(api, `DELETE /v1/shares/${state.access.shares[0]?.id}`, undefined, '"v1"');
  await press('Delete export');
  await confirm('order-events');
  await expectSent(api, `DELETE /v1/exports/${state.access.exports[0]?.id}`, undefined, '"v1"');
});
