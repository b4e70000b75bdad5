import { screen, within } from '@testing-library/react';
import { expect, it, vi } from 'vitest';
import { renderApp } from '../../testing/render-app';
import { emptyState, IDS } from '../../testing/seed';
import { confirm, expectBlocked, expectSent, fill, press, see, submit } from '../../testing/steps';

const ACTIONS = 'POST /v1/me/actions';

it('changes the name, and the address with the password and a mailed code', async () => {
  const { api } = renderApp('/profile');
  api.answer('POST', /me\/actions/);
  await press('Change name');
  await fill('Name', 'Ines O.');
  await submit('Save name');
  await expectSent(api, `${ACTIONS}/change-name`, { name: 'Ines O.' });
  await see('Your name is saved.');
  await press('Change address');
  await fill('New address', 'i@example.com');
  await fill('Current password', 'the old one');
  await submit('Send code');
  const body = { email: 'i@example.com', current_password: 'the old one' };
  await expectSent(api, `${ACTIONS}/change-email`, body);
  await fill('Six-digit code', '123456');
  await submit('Confirm address');
  await expectSent(api, `${ACTIONS}/confirm-email`, { ...body, code: '123456' });
});

it('sets a password of twelve characters, and leads to the sign-in', async () => {
  const { api } = renderApp('/profile');
  const leave = vi.spyOn(window.location, 'assign').mockReturnValue();
  api.answer('POST', /change-password$/);
  await press('Change password');
  await fill('Current password', 'the old one');
  await fill('New password', 'eleven char');
  await expectBlocked('Set password');
  await fill('New password', 'twelve chars');
  await submit('Set password');
  await expectSent(api, `${ACTIONS}/change-password`, { current_password: 'the old one', password: 'twelve chars' });
  await expect.poll(() => leave.mock.lastCall?.[0]).toMatch(/^\/auth\/login\?.*login_hint=ines%40/);
});

it('names the organisation that keeps a login from being deleted', async () => {
  const { api, state } = renderApp('/profile');
  const more = { params: { organizations: [IDS.org] } };
  api.faults.push({ method: 'POST', path: /delete$/, status: 409, code: 'state_conflict', detail: 'No.', more });
  await press('Delete login');
  await confirm(state.person.email);
  await expectSent(api, `${ACTIONS}/delete`, { email: state.person.email });
  await see('Close or hand over first: Meridian Freight');
});

it('asks what becomes of the secrets before it deletes a login', async () => {
  const { api, state, user } = renderApp('/profile');
  const more = { params: { secrets: 2, names: ['worker', 'deploy'] } };
  api.faults.push({ method: 'POST', path: /delete$/, status: 409, code: 'secrets_undecided', detail: 'No.', more });
  await press('Delete login');
  await confirm(state.person.email);
  await expectSent(api, `${ACTIONS}/delete`, { email: state.person.email });
  await see('worker, deploy');
  await user.click(screen.getByRole('radio', { name: 'Revoke all' }));
  await user.click(within(screen.getByRole('dialog')).getByRole('button', { name: 'Delete login' }));
  await expectSent(api, `${ACTIONS}/delete`, { email: state.person.email, secrets: 'revoke' });
});

it('offers a session by single sign-on no change', async () => {
  const state = emptyState();
  state.signIn.bySso = true;
  renderApp('/profile', state);
  await see('You came through single sign-on.');
  expect(document.body.textContent).not.toMatch(/Change (name|address|password)|Delete login/);
});
