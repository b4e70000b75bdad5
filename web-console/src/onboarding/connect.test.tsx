import { screen, within } from '@testing-library/react';
import { expect, it } from 'vitest';
import { freightState } from '../../testing/freight';
import { renderApp } from '../../testing/render-app';
import { idOf, IDS } from '../../testing/ids';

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
