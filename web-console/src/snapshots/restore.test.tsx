import { it } from 'vitest';
import { idOf } from '../../testing/ids';
import { ACCOUNT_API, renderOrders } from '../../testing/render-app';
import { SNAPSHOT } from '../../testing/responses/snapshots';
import { expectBlocked, expectNeeds, expectSent, fill, press, see, submit, tick } from '../../testing/steps';

const SNAPSHOTS = `${ACCOUNT_API}/snapshots`;
const RESTORE = `POST ${SNAPSHOTS}/${SNAPSHOT.id}/actions/restore`;

it('takes, restores and deletes a snapshot', async () => {
  const app = renderOrders('/streams/ORDERS?tab=snapshots');
  const { api } = app;
  for (const method of ['POST', 'DELETE']) api.answer(method, /snapshots/);
  await expectNeeds(app, [
    ['Take snapshot', 'streams:write'],
    ['Schedule', 'streams:write'],
    [/^Download the/, 'messages:read'],
    [/^Restore the/, 'streams:write', 'consumers:write'],
    [/^Delete the snap/, 'streams:write'],
  ]);
  await press('Take snapshot');
  await fill('Description', ' Before ');
  await tick(/^Include consumers/);
  await submit('Take snapshot');
  await expectSent(api, `POST ${SNAPSHOTS}`, { stream: 'ORDERS', description: 'Before', include_consumers: false });
  await see('Snapshot of ORDERS started.');

  await press(/^Restore the/);
  await fill('Maximum size', `${SNAPSHOT.stream_bytes - 1} B`);
  await submit('Restore snapshot');
  await see('The snapshot needs at least');
  await fill('Maximum size', '30');
  await fill('Subjects for new messages', 'a, b');
  await tick(/^Keep all settings/);
  await submit('Restore snapshot');
  await expectSent(api, RESTORE, {
    name: 'ORDERS_RESTORED',
    max_bytes: SNAPSHOT.stream_bytes,
    subjects: ['a', 'b'],
    keep_settings: true,
  });
  await press(/^Delete the snap/);
  await submit('Delete snapshot');
  await expectSent(api, `DELETE ${SNAPSHOTS}/${SNAPSHOT.id}`);
});

it('restores a bucket under its own name, and changes and deletes a schedule', async () => {
  const { api, state } = renderOrders('/streams/~snapshots');
  const { account_id, created_at } = SNAPSHOT;
  const settings = { every: '24h', keep: 3, start_at: null, include_consumers: true };
  state.snapshotSchedules.push({
    ...settings,
    account_id,
    created_at,
    stream: 'ORDERS',
    next_at: created_at,
    last_snapshot: null,
    etag: '"s1"',
  });
  api.amend('GET', /snapshots$/, { data: [{ ...SNAPSHOT, stream: 'KV_settings' }] });
  for (const method of ['POST', 'PATCH', 'DELETE']) api.answer(method, /snapshot/);
  await press(/^Restore the/);
  await submit('Restore snapshot');
  await expectSent(api, RESTORE, { name: 'KV_settings' });
  await press('Edit the schedule of ORDERS');
  await fill('How often', '6h');
  await tick(/^Include consumers/);
  await submit('Save schedule');
  await expectSent(
    api,
    `PATCH ${ACCOUNT_API}/snapshot-schedules/ORDERS`,
    { ...settings, every: '6h', include_consumers: false },
    '"s1"',
  );
  await see('Schedule of ORDERS saved.');
  await press('Delete the schedule of ORDERS');
  await submit('Delete schedule');
  await expectSent(api, `DELETE ${ACCOUNT_API}/snapshot-schedules/ORDERS`);
});

it('allows twenty snapshots besides the scheduled ones, and nothing with one that is not ready', async () => {
  const { api, client } = renderOrders('/streams/ORDERS?tab=snapshots');
  const others = (scheduled: number) =>
    Array.from({ length: 19 }, (_, at) => ({
      ...SNAPSHOT,
      id: idOf('snap', `x${at}`),
      stream: 'OTHER',
      scheduled: at < scheduled,
    }));
  api.amend('GET', /snapshots$/, { data: [{ ...SNAPSHOT, state: 'creating' }, ...others(0)] });
  await see('Being taken');
  for (const button of ['Take snapshot', /^Download the/, /^Restore the/]) await expectBlocked(button);
  api.amend('GET', /snapshots$/, { data: [SNAPSHOT, ...others(1)] });
  await client.invalidateQueries({ queryKey: ['snapshots'] });
  await expectBlocked('Take snapshot', false);
});
