import { screen, within } from '@testing-library/react';
import { expect, it } from 'vitest';
import { renderApp } from '../../testing/render-app';
import { emptyState, IDS } from '../../testing/seed';
import { addCopies } from '../../testing/troubled';

it('restores a snapshot under another name, and refuses a name that no stream can have', async () => {
  const { user } = renderApp(`/accounts/${IDS.account}/streams/~snapshots`, addCopies(emptyState()));
  await user.click(await screen.findByLabelText(/^Restore the snapshot/));
  const name = within(await screen.findByRole('dialog')).getByLabelText('Name of the new stream');
  await user.type(name, '.{Enter}');
  expect(name.getAttribute('aria-invalid')).toBe('true');
  await user.type(name, '{Backspace}2{Enter}');
  expect((await screen.findByText('ORDERS_RESTORED2')).getAttribute('href')).toMatch(/streams\/ORDERS_RESTORED2$/);
});
