import { expect, it } from 'vitest';
import { ACCOUNT_API, renderOrders } from '../../testing/render-app';
import { makeConsumer } from '../../testing/seed';
import { expectBlocked, fill, press, see } from '../../testing/steps';

it('creates the consumer that the form shows, under a name that is free', async () => {
  const { api, state } = renderOrders('/streams/ORDERS/consumers/~new');
  state.streams.get('ORDERS')?.consumers.set('taken', makeConsumer('ORDERS', 'taken'));
  api.answer('POST', /consumers$/);
  await fill('Name', 'taken');
  await expectBlocked('Create consumer');
  await fill('Name', 'worker');
  await fill(/^Maximum deliveries/, '5');
  await press('Create consumer');
  await see('Consumer worker created.');
  const body = { name: 'worker', ack_policy: 'explicit', ack_wait: '30s', max_deliver: 5 };
  expect(api.writes).toMatchObject([{ method: 'POST', address: `${ACCOUNT_API}/streams/ORDERS/consumers`, body }]);
});
