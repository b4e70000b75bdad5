import { screen, within } from '@testing-library/react';
import { expect, it } from 'vitest';
import { renderApp } from '../../testing/render-app';
import { emptyState, IDS, makeStream, region, type TestingState } from '../../testing/seed';

const A = `/accounts/${IDS.account}`;

function twoRegions(open: string[], west: 'up' | 'down' = 'up'): TestingState {
  const all = [region('east', 4222), region('west', 4223, west)];
  return { ...emptyState(), regions: { all, open, pending: west === 'down' ? ['west'] : [] } };
}

it('opens an account to another region', async () => {
  const { state, user } = renderApp(`${A}/settings`, twoRegions(['east']));
  await user.click(await screen.findByLabelText('Open: region west'));
  await user.click(within(await screen.findByRole('dialog')).getByText('Open'));
  await screen.findByLabelText('Close: region west');
  expect(state.regions.open).toEqual(['east', 'west']);
});

it('gives the addresses of the chosen region, and says that it is unreachable and behind', async () => {
  const { user } = renderApp(`${A}/connect`, twoRegions(['east', 'west'], 'down'));
  await user.click(await screen.findByText('west', { selector: 'button' }));
  expect(screen.getByRole('tabpanel').textContent).toContain('nats://127.0.0.1:4223');
  await screen.findByText('Region west is unreachable.');
  expect(screen.getByText(/does not have the latest settings and revocations/)).toBeTruthy();
});

it('asks for a planned promotion unless the user accepts a loss, also when the lag is unknown', async () => {
  const state = twoRegions(['east', 'west']);
  const failover = { consumers: 0, copied_at: null, error: null, failed: [], exact: true };
  state.streams.set('COPY', makeStream('COPY', [], { region: 'west', mirror: { name: 'ORDERS' }, failover }));
  const { api, user } = renderApp(`${A}/streams/COPY`, state);
  api.refuse('GET', /origin$/, 409, 'state_conflict', 'The origin was not asked.');
  api.refuse('POST', /promote$/, 409, 'state_conflict', 'Asked with planned.', ({ body }) => body.planned);
  api.refuse('POST', /promote$/, 409, 'state_conflict', 'Asked without.');
  await screen.findByText('Stored in');
  await user.click(await screen.findByText('Promote mirror'));
  const dialog = within(await screen.findByRole('dialog'));
  await dialog.findByText('The origin was not asked.');
  await user.type(dialog.getByLabelText(/to go on/), 'COPY{Enter}');
  await dialog.findByText('Asked with planned.');
  await user.click(dialog.getByLabelText(/Promote even if/));
  await user.type(dialog.getByLabelText(/to go on/), '{Enter}');
  await dialog.findByText('Asked without.');
});
