import { screen } from '@testing-library/react';
import { expect, it } from 'vitest';
import { renderApp } from '../../testing/render-app';
import { expectBlocked, press, see, submit } from '../../testing/steps';

const REVOKING = /\/(tokens|invitations)\/\w+$/;

it('revokes what is ticked after a reset, and nothing else', async () => {
  const { api, user } = renderApp('/after-reset');
  api.answer('DELETE', REVOKING);
  await see('Your password is reset');
  await expectBlocked('Revoke ticked');
  await user.click(screen.getByRole('checkbox', { name: /Personal token backdoor/ }));
  await press('Revoke ticked');
  await submit('Revoke');
  await see('Revoked one secret.');
  expect(api.calls.filter((call) => !call.startsWith('GET'))).toEqual([
    expect.stringMatching(/^DELETE \/v1\/me\/tokens\//),
  ]);
});

it('revokes the others when one is refused, and says why', async () => {
  const { api } = renderApp('/secrets');
  api.answer('DELETE', REVOKING);
  api.refuse('POST', /actions\/revoke$/, 403, 'permission_denied', 'You need credentials:write.');
  await press('Tick all 5');
  await press('Revoke ticked');
  await submit('Revoke');
  await see('Revoked 3 secrets.');
  await see('You need credentials:write');
});

it('goes straight on after a reset when the login has made nothing', async () => {
  const { api, router } = renderApp('/after-reset');
  api.answer('GET', /me\/secrets$/, { data: [] });
  await expect.poll(() => router.state.location.pathname).toMatch(/^\/accounts\//);
});
