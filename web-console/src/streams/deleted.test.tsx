import { fireEvent, screen } from '@testing-library/react';
import { expect, it } from 'vitest';
import { renderApp } from '../../testing/render-app';
import { emptyState, IDS, makeStream } from '../../testing/seed';

it('says in the form that a deleted stream keeps the name, and frees it there', async () => {
  const state = emptyState();
  state.deletedStreams.set('ORDERS', { entry: makeStream('ORDERS', ['orders.>']), at: state.now() });
  const { user, api } = renderApp(`/accounts/${IDS.account}/streams/~new`, state);
  await user.type(await screen.findByLabelText('Name'), 'ORDERS');
  await screen.findByText(/ORDERS was deleted, and keeps its name/);
  expect(screen.queryByText('Free in this account')).toBeNull();

  await user.click(screen.getByText('Delete for good'));
  const typed = await screen.findByLabelText(/to go on/);
  fireEvent.change(typed, { target: { value: 'ORDERS' } });
  fireEvent.submit(typed);
  await screen.findByText('Free in this account');
  expect(state.deletedStreams.size).toBe(0);
  expect(api.calls.filter((call) => /^POST(?!.*dry_run)/.test(call))).toEqual([]);
});
