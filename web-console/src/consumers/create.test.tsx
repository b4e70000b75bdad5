import { expect, it } from 'vitest';
import { ACCOUNT_API, renderOrders } from '../../testing/render-app';
import { emptyState, makeConsumer, makeStream } from '../../testing/seed';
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

it('leads from the list of all consumers to the form of the chosen stream', async () => {
  const state = emptyState();
  state.streams.set('AUDIT', makeStream('AUDIT', ['audit.>']));
  renderOrders('/consumers', {}, state);
  await press('Create consumer');
  await fill('Stream', 'ORDERS');
  await press('Continue');
  await see('Create consumer of ORDERS');
});

it('shows the code of a worker while a consumer has had none', async () => {
  const { state } = renderOrders('/streams/ORDERS/consumers/packer');
  state.streams.get('ORDERS')?.consumers.set('packer', makeConsumer('ORDERS', 'packer'));
  await see('nats consumer next --ack ORDERS packer');
  expect(document.body.textContent).not.toContain('consumer add');
});
