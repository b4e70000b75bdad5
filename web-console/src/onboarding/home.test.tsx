import { screen } from '@testing-library/react';
import { expect, it } from 'vitest';
import { IDS } from '../../testing/ids';
import { renderApp } from '../../testing/render-app';
import { emptyState } from '../../testing/seed';

it('leaves the audit log out of the overview of a viewer', async () => {
  const state = emptyState();
  state.access.permissions = ['organization:read', 'projects:read', 'accounts:read', 'streams:read'];
  const { api } = renderApp(`/accounts/${IDS.account}`, state);
  await screen.findByText('No stream yet');
  await expect.poll(() => screen.getAllByText('Create stream')[0]?.closest('[aria-disabled=true]')).toBeTruthy();
  expect(screen.queryByText('Latest changes')).toBeNull();
  expect(api.calls.filter((call) => call.includes('audit-events'))).toEqual([]);
});
