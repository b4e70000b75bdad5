import { screen, within } from '@testing-library/react';
import { expect, it } from 'vitest';
import { found } from '../../testing/call';
import { freightState } from '../../testing/freight';
import { renderApp } from '../../testing/render-app';
import { addGroup, OWN_KEY, setCallout, XKEY } from '../../testing/responses/credentials';
import { CONNECTION } from '../../testing/responses/links';
import { IDS } from '../../testing/seed';
import { render } from '../terraform/render';
import { signSnippets } from './sign-snippets';

const A = `/accounts/${IDS.account}`;
const button = (name: string) => screen.findByRole('button', { name });

it('creates an unscoped group without a template, and warns before deleting it', async () => {
  const { user, state } = renderApp(`${A}/credentials?tab=groups`);
  await user.click(await button('Create group'));
  const dialog = within(await screen.findByRole('dialog'));
  await user.type(dialog.getByLabelText('Name'), 'web');
  await user.click(dialog.getByRole('radio', { name: 'My own key' }));
  await user.click(dialog.getByLabelText('Public signing key'));
  await user.paste(` ${OWN_KEY} `);
  await user.click(dialog.getByRole('radio', { name: 'Unscoped' }));
  await user.click(dialog.getByRole('button', { name: 'Create group' }));
  await screen.findByText('Your own key, unscoped');
  expect([state.groups[1]?.public_key, state.groups[1]?.template]).toEqual([OWN_KEY, {}]);
  await user.click(await button('Delete web'));
  await screen.findByText(/Every user that you signed with this key is disconnected/);
});

it('gives each user an inbox and a bucket, and names the functions after a typo', async () => {
  const { user, state } = renderApp(`${A}/credentials?tab=groups`);
  await user.click(await button('Create group'));
  const dialog = within(await screen.findByRole('dialog'));
  await user.type(dialog.getByLabelText('Name'), 'web');
  await user.click(dialog.getByLabelText('Subjects'));
  await user.paste('seen.{{name}},');
  await dialog.findAllByText(/The functions are/);
  await user.selectOptions(dialog.getByLabelText('Its users may'), 'write_kv');
  await user.click(dialog.getByLabelText('Bucket'));
  await user.paste('user-{{tag(id)}}');
  await user.click(dialog.getByRole('button', { name: 'Add preset' }));
  await user.selectOptions(found(dialog.getAllByLabelText('Its users may')[1]), 'inbox');
  await user.click(dialog.getByRole('button', { name: 'Create group' }));
  await screen.findByText(/get replies on _INBOX_/);
  expect(state.groups[1]?.template.presets).toEqual([
    { kind: 'write_kv', bucket: 'user-{{tag(id)}}' },
    { kind: 'inbox' },
  ]);
  expect(state.groups[1]?.template).not.toHaveProperty('connections');
});

async function inboxAndConsume() {
  const { user, state } = renderApp(`${A}/credentials?tab=groups`);
  await user.click(await button('Create group'));
  const dialog = within(await screen.findByRole('dialog'));
  await user.type(dialog.getByLabelText('Name'), 'web');
  await user.selectOptions(dialog.getByLabelText('Its users may'), 'consume');
  await user.type(dialog.getByLabelText('Stream'), 'EVENTS');
  await user.click(dialog.getByRole('button', { name: 'Add preset' }));
  await user.selectOptions(found(dialog.getAllByLabelText('Its users may')[1]), 'inbox');
  return { user, state, dialog, create: () => dialog.getByRole('button', { name: 'Create group' }) };
}

it('lets users with a private inbox read a whole stream only if they are services', async () => {
  const { user, state, dialog, create } = await inboxAndConsume();
  await dialog.findAllByText(/Every user would read all of EVENTS/);
  expect(create().getAttribute('aria-disabled')).toBe('true');
  await user.click(dialog.getByRole('checkbox', { name: /Its users are my own services/ }));
  dialog.getByPlaceholderText('Unlimited');
  await user.click(create());
  await screen.findByText(/get replies on _INBOX_/);
  expect(state.groups[1]?.template).not.toHaveProperty('connections');
});

it('bounds end users who share a named consumer', async () => {
  const { user, dialog, create } = await inboxAndConsume();
  await user.type(dialog.getByLabelText(/^Consumer/), 'shared');
  await user.click(create());
  await screen.findByText('At most 10 connections for each user');
});

it("bounds and frees the connections of a group's users", async () => {
  const state = freightState();
  const { user } = renderApp(`${A}/credentials?tab=groups`, state);
  await user.click(await button('Edit default'));
  await user.type(await screen.findByLabelText(/Connections of each user/), '0');
  await screen.findAllByText(/a whole number from 1 to 10,000/);
  await user.type(screen.getByLabelText(/Connections of each user/), '{Backspace}1,000');
  await user.click(await button('Save group'));
  await screen.findByText('At most 1,000 connections for each user');

  await user.click(await button('Edit default'));
  await user.clear(await screen.findByLabelText(/Connections of each user/));
  await user.click(await button('Save group'));
  await expect.poll(() => state.groups.find(({ name }) => name === 'default')?.template.connections).toBe(-1);
});

it('signs an id in Go without changing its case', () => {
  const code = signSnippets('ACCOUNT', false).map((tab) => tab.text);
  expect(code.join()).toContain('claims.Tags = jwt.TagList{"id:alice"}');
});

it('gives nsc only an id that it signs unchanged', () => {
  const commands = signSnippets('ACCOUNT', false).find((tab) => tab.name === 'nsc')?.text;
  expect(commands).toMatch(/^if .*tr -d 'a-z0-9@._-'.*; then\n {2}nsc .* --tag "id:\$id"/m);
});

it('does not offer such a group for a credential', async () => {
  const state = freightState();
  addGroup(state);
  renderApp(`${A}/credentials?create=true`, state);
  const options = within(await screen.findByLabelText('Signing-key group')).getAllByRole('option');
  expect(options.map((option) => option.textContent)).toEqual(['default', 'fleet']);
});

it('revokes a callout user by key, and says that the service decides the next login', async () => {
  const state = freightState();
  addGroup(state);
  setCallout(state);
  const { user } = renderApp(`${A}/connections?connection=${CONNECTION}`, state);
  await user.click(await button('Revoke key'));
  await screen.findByText(/new key at each login/);
  await user.click(await button('Revoke key'));
  await screen.findByText('Key revoked.');
  expect(state.access.revocations.at(-1)?.public_key).toMatch(/^UD5Q2TZCL7LQ/);
});

it('writes only keys that the tenant holds to Terraform', () => {
  const state = freightState();
  expect(render('signing_key_group', found(state.groups[0])).resource).not.toContain('public_key');
  expect(render('signing_key_group', addGroup(state)).resource).toContain(OWN_KEY);
  expect(render('auth_callout', setCallout(state)).resource).toContain(XKEY);
});
