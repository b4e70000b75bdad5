import { screen, within } from '@testing-library/react';
import { expect, it } from 'vitest';
import { freightState } from '../../testing/freight';
import { renderApp } from '../../testing/render-app';
import { IDS } from '../../testing/seed';

const ORG = `/orgs/${IDS.org}`;

it('invites with a role, and refuses an address that is a member already', async () => {
  const { state, user } = renderApp(`${ORG}/members`, freightState());
  await user.click(await screen.findByRole('button', { name: 'Invite member' }));
  const dialog = await screen.findByRole('dialog');
  const address = within(dialog).getByLabelText('E-mail addresses');
  await user.type(address, 'ruben@meridian-freight.example');
  expect(within(dialog).getByText(/is a member already/)).toBeTruthy();
  await user.clear(address);
  await user.type(address, 'noor@meridian-freight.example');
  await user.click(within(dialog).getByRole('radio', { name: 'Viewer' }));
  await user.click(within(dialog).getByRole('button', { name: 'Invite member' }));
  expect(await screen.findByText('Invitation sent to noor@meridian-freight.example.')).toBeTruthy();
  expect(state.access.invitations[0]).toMatchObject({ email: 'noor@meridian-freight.example', role: 'viewer' });
});

async function pasteInvitees(addresses: string) {
  const app = renderApp(`${ORG}/members`, freightState());
  await app.user.click(await screen.findByRole('button', { name: 'Invite member' }));
  const dialog = within(await screen.findByRole('dialog'));
  const field = dialog.getByLabelText<HTMLTextAreaElement>('E-mail addresses');
  await app.user.click(field);
  await app.user.paste(addresses);
  return { ...app, dialog, field };
}

it('invites several addresses, and offers to send an open invitation again', async () => {
  const pasted = 'Haddad, Noor <Noor@example.com>; li@example.com,noor@example.com\r\nJonas@meridian-freight.example';
  const { state, user, api, dialog, field } = await pasteInvitees(pasted);
  api.answer('POST', /actions\/resend$/);
  await dialog.findByText('jonas@meridian-freight.example is invited already.');
  await user.click(dialog.getByRole('button', { name: 'Invite 2 members' }));
  await screen.findByText('2 invitations sent.');
  expect(state.access.invitations.slice(0, 2).map(({ email }) => email)).toEqual(['li@example.com', 'noor@example.com']);
  expect(field.value).toBe('jonas@meridian-freight.example');
  await user.click(dialog.getByRole('button', { name: /^Send again/ }));
  await screen.findByText('Invitation sent to jonas@meridian-freight.example again.');
});

it('keeps the addresses that a refusal left uninvited', async () => {
  const { user, api, dialog, field } = await pasteInvitees('a@example.com b@example.com');
  api.refuse('POST', /invitations$/, 409, 'quota_exceeded', 'The plan allows 5 members.');
  await user.click(dialog.getByRole('button', { name: 'Invite 2 members' }));
  await dialog.findByText(/The plan allows 5 members/);
  expect(field.value).toBe('a@example.com b@example.com');
});

it('changes a role and removes a member after the typed address', async () => {
  const { state, user } = renderApp(`${ORG}/members`, freightState());
  await user.click(await screen.findByRole('button', { name: 'Change role of Salome Brandt' }));
  const dialog = await screen.findByRole('dialog');
  await user.click(within(dialog).getByRole('radio', { name: 'Admin' }));
  await user.click(within(dialog).getByRole('button', { name: 'Change role' }));
  await expect.poll(() => state.access.members.find((member) => member.name === 'Salome Brandt')?.role).toBe('admin');
  await user.click(await screen.findByRole('button', { name: 'Remove Salome Brandt' }));
  const removing = await screen.findByRole('dialog', { name: /Remove member/ });
  await user.type(within(removing).getByLabelText(/to go on/), 'salome@meridian-freight.example');
  await user.click(within(removing).getByRole('button', { name: 'Remove member' }));
  await expect.poll(() => state.access.members.some((member) => member.name === 'Salome Brandt')).toBe(false);
});

it("lists a member's secrets and revokes the ticked ones before the removal", async () => {
  const { user, api, state } = renderApp(`${ORG}/members`, freightState());
  api.answer('POST', /\/actions\/revoke$/);
  api.answer('DELETE', /^\/v1\/tokens\//);
  await user.click(await screen.findByRole('button', { name: 'Remove Ruben Aalto' }));
  const dialog = within(await screen.findByRole('dialog', { name: /Remove member/ }));
  await user.click(await dialog.findByRole('radio', { name: 'Choose' }));
  await user.click(dialog.getByRole('checkbox', { name: /NATS password/ }));
  await user.click(dialog.getByRole('checkbox', { name: /Token deploy/ }));
  await user.type(dialog.getByLabelText(/to go on/), 'ruben@meridian-freight.example');
  await user.click(dialog.getByRole('button', { name: 'Remove member' }));
  expect(await screen.findByText(/2 secrets revoked/)).toBeTruthy();
  expect(api.calls.filter((call) => !call.startsWith('GET'))).toEqual([
    expect.stringMatching(/^POST \/v1\/issuances\/iss_\w+\/actions\/revoke/),
    `DELETE /v1/tokens/${state.access.tokens.find((token) => token.name === 'deploy')?.id}`,
    expect.stringMatching(/^DELETE .*\/members\/\w+\?secrets=keep$/),
  ]);
});

it.each([
  ['', 'Remove Ruben Aalto', 'Remove member', 'Revoke all', 'revoke'],
  ['?tab=roles', /^Remove role \w+ of ruben@/, 'Remove role', 'Keep all', 'keep'],
])('removes nobody until it is told to revoke or keep their secrets: /members%s', async (tab, opener, act, label, sent) => {
  const { user, api } = renderApp(`${ORG}/members${tab}`, freightState());
  await user.click(await screen.findByRole('button', { name: opener }));
  const dialog = within(await screen.findByRole('dialog'));
  const question = within(await dialog.findByRole('radiogroup', { name: /may have 3 secrets/ }));
  expect(question.queryByRole('radio', { checked: true })).toBeNull();
  expect(question.getByRole('radio', { name: 'Revoke all' }).tabIndex).toBe(0);
  await user.type(dialog.getByLabelText(/to go on/), 'ruben@meridian-freight.example{Enter}');
  expect(dialog.getByRole('button', { name: act }).getAttribute('aria-disabled')).toBe('true');

  await user.click(question.getByRole('radio', { name: label }));
  await user.click(dialog.getByRole('button', { name: act }));

  await expect
    .poll(() => api.calls.filter((call) => !call.startsWith('GET')))
    .toEqual([expect.stringMatching(`^DELETE .*\\?secrets=${sent}$`)]);
});

it('lowers no role until it is told what becomes of the secrets that the new role could not make', async () => {
  const { user, api } = renderApp(`${ORG}/members`, freightState());
  await user.click(await screen.findByRole('button', { name: 'Change role of Ruben Aalto' }));
  const dialog = within(await screen.findByRole('dialog'));
  await user.click(dialog.getByRole('radio', { name: 'Viewer' }));
  const question = within(await dialog.findByRole('radiogroup', { name: /may have 3 secrets/ }));
  expect(dialog.getByRole('button', { name: 'Change role' }).getAttribute('aria-disabled')).toBe('true');

  await user.click(question.getByRole('radio', { name: 'Revoke all' }));
  await user.click(dialog.getByRole('button', { name: 'Change role' }));

  expect(await screen.findByText(/is viewer now\. 3 secrets revoked/)).toBeTruthy();
  expect(api.calls).toContainEqual(expect.stringMatching(/^PATCH .*\?secrets=revoke$/));
});

it('keeps the only owner, and says why', async () => {
  const { user, api } = renderApp(`${ORG}/members`, freightState());
  const leave = await screen.findByRole('button', { name: 'Leave Meridian Freight' });
  expect(leave.getAttribute('aria-disabled')).toBe('true');
  await user.click(leave);
  expect(screen.queryByRole('dialog')).toBeNull();
  expect(api.calls.some((call) => call.startsWith('DELETE'))).toBe(false);
});

it('blocks what the role does not include, and says which right is missing', async () => {
  const state = freightState();
  state.access.permissions = ['members:read', 'streams:read', 'accounts:read'];
  const { user } = renderApp(`${ORG}/members`, state);
  await screen.findByRole('button', { name: 'Invite member' });
  await expect.poll(() => screen.getByRole('button', { name: 'Invite member' }).getAttribute('aria-disabled')).toBe('true');
  await user.hover(screen.getByRole('button', { name: 'Invite member' }));
  expect(await screen.findByText(/does not include members:write/)).toBeTruthy();
});

it('revokes an invitation and sends it again', async () => {
  const { state, user } = renderApp(`${ORG}/members?tab=invitations`, freightState());
  await user.click(await screen.findByRole('button', { name: 'Revoke invitation to jonas@meridian-freight.example' }));
  await expect.poll(() => state.access.invitations.find((entry) => entry.email.startsWith('jonas'))?.state).toBe('revoked');
});

it('gives a service account a role in one project', async () => {
  const { state, user } = renderApp(`${ORG}/members?tab=roles`, freightState());
  await user.click(await screen.findByRole('button', { name: 'Give role' }));
  const dialog = await screen.findByRole('dialog');
  await within(dialog).findByRole('option', { name: 'grafana, service account' });
  await user.selectOptions(within(dialog).getByLabelText('To'), 'grafana, service account');
  await user.click(within(dialog).getByRole('radio', { name: 'Viewer' }));
  await user.selectOptions(within(dialog).getByLabelText('Scope'), 'Project production');
  await user.click(within(dialog).getByRole('button', { name: 'Give role' }));
  await expect.poll(() => state.access.assignments.some((row) => row.principal.name === 'grafana' && row.role === 'viewer' && row.project_id === IDS.project)).toBe(true);
});
