import { screen, within } from '@testing-library/react';
import { expect, it } from 'vitest';
import { renderApp } from '../../testing/render-app';
import { emptyState, IDS, makeStream } from '../../testing/seed';

const A = `/accounts/${IDS.account}`;

function open(path: string) {
  const state = emptyState();
  state.streams.set('ORDERS', makeStream('ORDERS', ['orders.>']));
  return renderApp(path, state);
}

it('offers the names of streams, and warns of one that does not exist', async () => {
  const { user } = open(`${A}/alerts?tab=rules`);
  await screen.findByText('orders-lag');
  await user.click(screen.getByRole('button', { name: 'Create rule' }));
  const stream = await within(await screen.findByRole('dialog')).findByLabelText<HTMLInputElement>(/^Stream/);
  await user.type(stream, 'orders');
  await screen.findByText(/there is no stream orders. Did you mean ORDERS/);
  expect(stream.list?.querySelector('[value=ORDERS]')).toBeTruthy();
});

it('names the target of a finding in the overview', async () => {
  open(A);
  const cell = await screen.findByText(/^ack_wait is shorter than the work takes:/);
  expect(cell.querySelector('a')?.textContent).toBe('ORDERS / billing-worker');
});
