import { expect, it } from 'vitest';
import { ACCOUNT_API, renderOrders } from '../../testing/render-app';
import { FINDING } from '../../testing/responses/advisor';
import { confirm, expectNeeds, expectSent, fill, press, see, submit } from '../../testing/steps';

const ACTIONS = `${ACCOUNT_API}/findings/${FINDING.id}/actions`;

it('applies a fix, dismisses a finding, and saves only the thresholds that were changed', async () => {
  const app = renderOrders('/advisor');
  const { api } = app;
  api.answer('POST', /findings/);
  api.answer('PATCH', /settings$/);
  await expectNeeds(app, [
    ['Raise ack_wait to 2 min', 'consumers:write'],
    ['Dismiss', 'consumers:write'],
    ['Thresholds', 'accounts:write'],
  ]);
  await press('Raise ack_wait to 2 min');
  await expectSent(api, `POST ${ACTIONS}/fix`, { fix: 'raise_ack_wait' }, FINDING.etag);
  await press('Dismiss');
  await fill('Reason', 'Known');
  await submit('Dismiss finding');
  await expectSent(api, `POST ${ACTIONS}/dismiss`, { reason: 'Known' });
  await press('Thresholds');
  await fill('Evaluation window', '30');
  await fill('Redelivery threshold', '');
  await fill('A consumer is abandoned after', '2');
  await fill('A credential is unused after', '2');
  await submit('Save thresholds');
  await expectSent(api, `PATCH ${ACCOUNT_API}/advisor/settings`, {
    window: '30m',
    storm_redeliveries: null,
    abandoned_after: '2h',
    unused_after: '48h',
  });
});

it('counts what a fix removes and asks for the name, takes another size, and shows a finding again', async () => {
  const { api } = renderOrders('/advisor?tab=dismissed');
  const [fix] = FINDING.fixes;
  const fixes = [
    { ...fix, label: 'Drop', confirm: 'ORDERS' },
    { ...fix, id: 'set_max_bytes', max_bytes: 2 ** 20 },
  ];
  const dismissal = { by: 'Ruben', at: FINDING.since, reason: 'Known' };
  api.amend(
    'GET',
    /findings$/,
    { data: [{ ...FINDING, fixes, dismissal }] },
    ({ query }) => query['filter[state]'] === 'dismissed',
  );
  api.answer('POST', /findings/);
  api.answer('POST', /fix$/, { removes: { messages: '4321', bytes: 1, exact: true } });
  await press('Drop');
  await see('Messages that are removed4,321');
  expect(api.writes).toEqual([]);
  await confirm('ORDERS');
  await expectSent(api, `POST ${ACTIONS}/fix`, { fix: 'raise_ack_wait', confirm: 'ORDERS' }, FINDING.etag);
  await press('Other size');
  await fill('Size of billing-worker', '3');
  await submit('Set limit');
  await expectSent(api, `POST ${ACTIONS}/fix`, { fix: 'set_max_bytes', max_bytes: 3 * 2 ** 20 }, FINDING.etag);
  await press('Show again');
  await expectSent(api, `POST ${ACTIONS}/restore-finding`);
});
