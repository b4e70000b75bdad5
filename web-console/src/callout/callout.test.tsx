import { screen, within } from '@testing-library/react';
import { expect, it } from 'vitest';
import { found } from '../../testing/call';
import { freightState } from '../../testing/freight';
import { idOf } from '../../testing/ids';
import { renderApp } from '../../testing/render-app';
import { setCallout, XKEY } from '../../testing/responses/credentials';
import { emptyState, IDS, makeUser } from '../../testing/seed';

const PAGE = `/accounts/${IDS.account}/auth-callout`;
const button = (name: string) => screen.findByRole('button', { name });

function withServiceUser() {
  const state = emptyState();
  state.users.push(makeUser('login-service', found(state.groups[0]), state.now()));
  return state;
}

it('points to another account when this one has several users', async () => {
  renderApp(PAGE, freightState());
  const link = await screen.findByRole('link', { name: 'Create another account' });
  expect(link.getAttribute('href')).toBe(`/orgs/${IDS.org}/projects`);
});

it('sends nothing after a pasted seed, and sets up with the public key', async () => {
  const { user, state, api } = renderApp(PAGE, withServiceUser());
  await user.click(await button('Set up auth callout'));
  await screen.findByRole('option', { name: 'login-service' });
  await user.click(screen.getByLabelText(/Encrypt login requests/));
  const field = screen.getByLabelText<HTMLInputElement>('Public xkey');
  await user.click(field);
  await user.paste(`SXA${'NOTAREALKEY'.repeat(5)}`);
  expect(field.value).toBe('');
  expect(screen.getByText(/That was a seed/)).toBeTruthy();
  await user.keyboard('{Enter}');
  await user.paste(XKEY);
  await user.click(await button('Turn on auth callout'));
  await screen.findByText('not connected: logins fail');
  await screen.findByRole('link', { name: 'Add a key' });
  expect(api.calls.filter((call) => call.startsWith('PUT'))).toHaveLength(1);
  expect(state.access.callout?.xkey).toBe(XKEY);
});

it('keeps a target that the person cannot see', async () => {
  const state = withServiceUser();
  const target_account_ids = [idOf('acct', 'hidden')];
  setCallout(state, { xkey: XKEY, target_account_ids });
  const { user } = renderApp(PAGE, state);
  await user.click(await button('Edit'));
  const dialog = within(await screen.findByRole('dialog'));
  await dialog.findByRole('option', { name: 'login-service' });
  await user.click(dialog.getByLabelText(/Encrypt login requests/));
  await user.click(await button('Save auth callout'));
  await screen.findByText('Auth callout changed.');
  expect(state.access.callout).toMatchObject({ xkey: null, target_account_ids });
});

it('does not offer or save a target on which the person lacks the permission', async () => {
  const state = withServiceUser();
  state.otherAccounts = ['saved', 'other'].map((name) => ({ name, project_id: IDS.project }));
  setCallout(state, { target_account_ids: [idOf('acct', 'saved')] });
  const { user, client } = renderApp(PAGE, state);
  await user.click(await button('Edit'));
  const other = await screen.findByLabelText<HTMLInputElement>(/^other, /);
  state.access.permissions = ['signing_keys:read'];
  await client.invalidateQueries({ queryKey: ['principal'] });
  await screen.findByText(/does not include signing_keys:write/, { selector: '.help' });
  await user.click(other);
  expect(other.checked).toBe(false);
  expect((await button('Save auth callout')).getAttribute('aria-disabled')).toBe('true');
});

it('does not call a callout off that could not be read', async () => {
  renderApp(PAGE).api.refuse('GET', /auth-callout/, 403, 'permission_denied', 'Not allowed.');
  await screen.findByText(/The auth callout could not be read/);
  expect(screen.queryByRole('button', { name: 'Set up auth callout' })).toBeNull();
});
