import { screen, within } from '@testing-library/react';
import { expect, it } from 'vitest';
import { freightState } from '../../testing/freight';
import { renderApp, renderOrders } from '../../testing/render-app';
import { idOf, IDS } from '../../testing/ids';
import { makeConsumer } from '../../testing/seed';
import { fill, press, see } from '../../testing/steps';
import type { Consumer, Stream } from '../api/types';

it('offers no user that admits only leaf nodes, although it is the newest', async () => {
  const state = freightState();
  const [group] = state.groups;
  const [user] = state.users;
  if (!group || !user) throw new Error('the seed has a group and a user');
  state.groups.push({ ...group, id: idOf('skg', 'edge'), template: { connection_types: ['LEAFNODE'] } });
  state.users = [
    { ...user, name: 'worker' },
    {
      ...user,
      id: idOf('usr', 'edge'),
      name: 'edge-shop',
      signing_key_group_id: idOf('skg', 'edge'),
      last_issued_at: '2099-01-01T00:00:00Z',
    },
  ];
  renderApp(`/accounts/${IDS.account}/connect`, state);
  await within(await screen.findByLabelText('As user')).findByText('worker');
  expect(document.body.textContent).toContain('worker.creds');
  expect(document.body.textContent).not.toContain('edge-shop');
});

/** Opens the page on ORDERS, which has these consumers. */
async function open(act: string, stream: Partial<Stream>, ...consumers: Consumer[]): Promise<void> {
  const { state } = renderOrders('/connect', stream);
  for (const consumer of consumers) state.streams.get('ORDERS')?.consumers.set(consumer.name, consumer);
  await see('ORDERS', 'option');
  await fill('Stream', 'ORDERS');
  await press(act);
}

it('never declares a consumer that exists', async () => {
  await open('Consume', {}, makeConsumer('ORDERS', 'worker', { filter_subject: 'orders.eu' }));
  await see('--select nats consumer next --ack ORDERS worker');
  await fill('Consumer', '');
  await see('--defaults ORDERS worker-2 nats consumer next --ack ORDERS worker-2');
});

it('offers no second consumer of a work queue', async () => {
  await open('Consume', { retention: 'workqueue' }, makeConsumer('ORDERS', 'packer'));
  await see('--select nats consumer next --ack ORDERS packer');
  expect(document.body.textContent).not.toContain('a new one');
});

it.each<[Partial<Stream>, string]>([
  [{ subjects: ['orders.*.>', 'returns'] }, 'nats pub --jetstream orders.one.new'],
  [{ no_ack: true }, 'nats pub orders.new'],
  [{ subjects: [], sources: [{ name: 'EU' }] }, 'only copies other streams'],
  [{ sealed: true }, 'is sealed'],
  [{ allow_msg_counter: true }, 'needs a Nats-Incr header'],
])('publishes only as a stream with %j accepts it', async (stream, text) => {
  await open('Publish', stream);
  await see(text);
});

it.each<[Partial<Consumer>, string]>([
  [{ priority_groups: ['jobs'] }, 'has a priority group'],
  [{ max_expires: '1s' }, 'refuses pulls that wait 5 s'],
  [{ type: 'push', deliver_subject: 'work' }, 'Its clients subscribe to work.'],
])('says why it has no worker for a consumer with %j', async (consumer, text) => {
  await open('Consume', { retention: 'workqueue' }, makeConsumer('ORDERS', 'packer', consumer));
  await see(text);
});
