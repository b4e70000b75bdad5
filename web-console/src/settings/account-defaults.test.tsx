import { screen, within } from '@testing-library/react';
import { expect, it } from 'vitest';
import { renderApp } from '../../testing/render-app';
import { emptyState, IDS, makeStream, newId } from '../../testing/seed';

const A = `/accounts/${IDS.account}`;

it('shows the minimum of the project and changes it', async () => {
  const { state, user } = renderApp(`${A}/settings`, { ...emptyState(), minReplicas: 1 });
  await user.click(await screen.findByRole('button', { name: 'Change minimum' }));
  const dialog = await screen.findByRole('dialog');
  await user.click(within(dialog).getByRole('radio', { name: '3 replicas' }));
  await user.click(within(dialog).getByRole('button', { name: 'Change minimum' }));
  expect(await screen.findByText(/get at least 3 replicas/)).toBeTruthy();
  expect(state.minReplicas).toBe(3);
});

it('gives the first stream the replicas of the project', async () => {
  const { state, user } = renderApp(`${A}/credentials?create=true`, { ...emptyState(), minReplicas: 3 });
  const dialog = await screen.findByRole('dialog');
  await user.type(within(dialog).getByLabelText('Name'), 'app{Enter}');
  await user.click(await screen.findByLabelText('I have stored it'));
  await user.click(screen.getByRole('button', { name: 'Done' }));
  state.connected = { at: new Date().toISOString(), lang: 'go', version: '1', ip: '203.0.113.9', user: 'app' };
  await user.click(await screen.findByRole('link', { name: /Get started/ }));
  await user.click(await screen.findByRole('button', { name: 'Create HELLO for me' }));
  await expect.poll(() => state.streams.get('HELLO')?.stream.num_replicas).toBe(3);
});

it('makes a bucket with one replica when that is chosen', async () => {
  const { state, user } = renderApp(`${A}/kv/~new`, { ...emptyState(), minReplicas: 3 });
  expect(await screen.findByRole('radio', { name: '3, one per zone', checked: true })).toBeTruthy();
  await user.type(screen.getByLabelText('Name'), ' cache ');
  await user.click(screen.getByRole('radio', { name: '1' }));
  expect(screen.getByText(/An exception to the project’s minimum of 3/)).toBeTruthy();
  await user.click(screen.getByRole('button', { name: 'Create KV bucket' }));
  await expect.poll(() => state.access.kv.get('cache')?.bucket.num_replicas).toBe(1);
});

it('shows the default permissions on the groups that they reach', async () => {
  const state = emptyState();
  state.access.account.default_permissions = { publish: { deny: ['hello.secret'] } };
  const [first] = state.groups;
  if (first)
    state.groups.push({ ...first, id: newId('skg'), name: 'own', template: { subscribe: { allow: ['a.>'] } } });
  const { user } = renderApp(`${A}/credentials?tab=groups`, state);
  expect((await screen.findByRole('row', { name: /except/ })).textContent).toMatch(/^default.*except hello\.secret/);
  expect(screen.getByRole('row', { name: /^own/ }).textContent).not.toContain('hello');
  await user.click(screen.getByRole('link', { name: 'Settings' }));
  expect(await screen.findByText(/0 users of group default\. Not group own/)).toBeTruthy();
});

it('lists the stream of a bucket apart from the others', async () => {
  const state = emptyState();
  state.streams.set('KV_flags', { ...makeStream('KV_flags', ['$KV.flags.>']), kind: 'kv_bucket' });
  state.streams.set('KV_STORE', makeStream('KV_STORE', ['store.>']));
  const { user } = renderApp(`${A}/streams`, state);
  expect(await screen.findByRole('link', { name: 'KV_STORE' })).toBeTruthy();
  expect(screen.queryByRole('link', { name: 'KV_flags' })).toBeNull();
  expect(await screen.findByRole('link', { name: /^Streams ?1$/ })).toBeTruthy();
  await user.click(screen.getByRole('button', { name: 'Bucket streams 1' }));
  expect(await screen.findByRole('link', { name: 'KV_flags' })).toBeTruthy();
});
