import { screen, within } from '@testing-library/react';
import { expect, it } from 'vitest';
import { freightState } from '../../testing/freight';
import { renderApp } from '../../testing/render-app';
import { IDS } from '../../testing/seed';
import { lostOrders } from '../../testing/stated';

const A = `/accounts/${IDS.account}`;

it('shows nodes by zone and the groups without a spare replica first', async () => {
  const { user } = renderApp(`${A}/cluster`, freightState());
  expect(await screen.findByText(/One more failure stops writes to 1 stream/)).toBeTruthy();
  const table = screen.getByRole('table', { name: 'Groups' });
  expect(within(table).getAllByRole('row')[1]?.textContent).toContain('CUSTOMS_DECL');
  await user.click(screen.getByRole('button', { name: 'At risk 1' }));
  expect(within(screen.getByRole('table', { name: 'Groups' })).getAllByRole('row')).toHaveLength(2);
  expect(screen.getByText('eu-b-1').closest('li')?.textContent).toContain('behind');
});

it('says what a lost quorum means, on the cluster page and on the stream', async () => {
  const { api, router } = renderApp(`${A}/cluster`, freightState());
  lostOrders(api);
  expect(await screen.findByText(/1 stream cannot be written/)).toBeTruthy();
  await router.navigate({ to: '/accounts/$account/streams/$stream', params: { account: IDS.account, stream: 'ORDERS' } });
  expect(await screen.findByText(/Writes go on once a majority of its nodes is back/)).toBeTruthy();
  expect(within(screen.getByRole('list', { name: 'Replicas' })).getAllByText('Gone')).toHaveLength(2);
});

it('lists a stream whose only node is gone as offline, without figures', async () => {
  const state = freightState();
  const orders = state.streams.get('ORDERS');
  if (!orders) throw new Error('the seed has ORDERS');
  orders.stream.num_replicas = 1;
  orders.stream.cluster = { name: 'eu-central-1', leader: null, raft_group: null, replicas: [{ name: 'eu-a-1', current: false, offline: true }] };
  const { api } = renderApp(`${A}/streams`, state);
  api.amend('GET', /stream-summaries$/, { totals: { messages: '0', bytes: 0, in_rate: 0, without_leader: 1 } });
  expect(await screen.findByText(/1 without a leader/)).toBeTruthy();
  const row = screen.getByRole('row', { name: /offline/ });
  expect(row.textContent).toContain('ORDERS');
  expect(row.textContent).not.toMatch(/\d\s?[KMG]?B/);
});

it('shows leader, zones and margin on the stream page', async () => {
  renderApp(`${A}/streams/ORDERS?tab=config`, freightState());
  const replicas = await screen.findByRole('list', { name: 'Replicas' });
  expect(within(replicas).getByText('eu-a-1').closest('li')?.textContent).toContain('Leader');
  expect(await within(replicas).findByText('c')).toBeTruthy();
  expect(screen.getByText('3/3 in sync', { selector: '.commit *' })).toBeTruthy();
});

it('shows an account without streams nothing of the cluster', async () => {
  renderApp(`${A}/cluster`);
  expect(await screen.findByText('No stream, so no node to show')).toBeTruthy();
});
