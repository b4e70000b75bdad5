import { screen, within } from '@testing-library/react';
import { expect, it, vi } from 'vitest';
import { freightState } from '../../testing/freight';
import { renderApp } from '../../testing/render-app';
import { idOf, IDS } from '../../testing/ids';
import { OFFER } from '../../testing/responses/sharing';

const A = `/accounts/${IDS.account}/sharing`;

it('creates an export and shares it with an account of the organisation', async () => {
  const { state, user } = renderApp(A, freightState());
  await user.click(await screen.findByRole('button', { name: 'Create export' }));
  const dialog = await screen.findByRole('dialog');
  await user.type(within(dialog).getByLabelText('Name'), 'tracking');
  await user.type(within(dialog).getByLabelText('Subject'), 'track.>');
  await user.click(within(dialog).getByRole('button', { name: 'Create export' }));
  await user.click(await screen.findByRole('button', { name: 'tracking' }));
  await user.click(await screen.findByRole('button', { name: 'Share with an account' }));
  const offer = await screen.findByRole('dialog', { name: /Share tracking/ });
  await user.selectOptions(within(offer).getByLabelText('Account'), await within(offer).findByRole('option', { name: /analytics/ }));
  await user.click(within(offer).getByRole('button', { name: 'Share with account' }));
  const made = state.access.exports.find((entry) => entry.name === 'tracking');
  await expect.poll(() => state.access.shares.some((share) => share.export_id === made?.id && share.state === 'accepted')).toBe(true);
});

async function shareOnCreation(target = /analytics/, organizations?: object[]) {
  const app = renderApp(A, freightState());
  // The testing API has one account, which also answers for the importer.
  const analytics = idOf('acct', 'analytics');
  const inAnalytics: string[] = [];
  vi.stubGlobal('fetch', (request: Request) => {
    if (request.url.includes(analytics)) inAnalytics.push(`${request.method} ${request.url.split(analytics)[1]}`);
    const value = request.url.replace(analytics, IDS.account);
    return app.api.handle(Object.defineProperty(request, 'url', { value }));
  });
  if (organizations) app.api.amend('GET', /principal$/, { organizations });
  await app.user.click(await screen.findByRole('button', { name: 'Create export' }));
  const dialog = within(await screen.findByRole('dialog'));
  await app.user.type(dialog.getByLabelText('Name'), 'rates');
  await app.user.type(dialog.getByLabelText('Subject'), 'track.>');
  await app.user.click(dialog.getByLabelText('Share it with an account now'));
  await app.user.selectOptions(dialog.getByLabelText('Account'), await dialog.findByRole('option', { name: target }));
  const posts = () => app.api.calls.filter((call) => call.startsWith('POST')).map((call) => call.split('/').at(-1));
  return { ...app, dialog, posts, inAnalytics };
}

it('exports, shares and imports in one step, under a name that is free there', async () => {
  const { state, user, dialog, inAnalytics } = await shareOnCreation();
  await user.type(dialog.getByLabelText(/^Local subject in analytics/), 'in.>');
  await user.click(dialog.getByRole('button', { name: 'Create export' }));
  await screen.findByText('Export rates created and imported in analytics.');
  const share = state.access.shares.at(-1)?.id;
  expect(inAnalytics).toContain('POST /imports');
  expect(state.access.imports.at(-1)).toMatchObject({ name: 'rates-2', subject: 'track.>', local_subject: 'in.>', share_id: share });
});

it('says that a refused import is missing, and repeats it alone', async () => {
  const { user, api, dialog, posts } = await shareOnCreation();
  api.refuse('POST', /imports$/, 409, 'quota_exceeded', 'The account may have 1 import.');
  await user.click(dialog.getByRole('button', { name: 'Create export' }));
  await screen.findByText('It is shared with analytics, but not imported there yet.');
  await user.click(await screen.findByRole('button', { name: 'Create import' }));
  await expect.poll(posts).toEqual(['exports', 'shares', 'imports', 'imports']);
});

it('only offers to an account that the person may not change', async () => {
  const rights = { permissions: ['accounts:read'], project_permissions: { [IDS.project]: ['sharing:read', 'sharing:write'] } };
  const { state, user, dialog, posts } = await shareOnCreation(/freight-staging/, [{ id: IDS.org, name: 'Meridian', role: 'viewer', ...rights }]);
  expect(dialog.getByText(/You may not change that account/)).toBeTruthy();
  await user.click(dialog.getByRole('button', { name: 'Create export' }));
  await screen.findByText(/^Export rates created and offered/);
  expect(state.access.shares.at(-1)?.state).toBe('offered');
  expect(posts()).toEqual(['exports', 'shares']);
});

it('counts an accepted offer without an import as waiting, and leads to it', async () => {
  const { api, user } = renderApp(A, { ...freightState(), streamOffers: [] });
  api.amend('GET', /\/offers$/, { data: [{ ...OFFER, state: 'accepted', import_count: 0 }] });
  await screen.findByText('1 offer waits for this account.');
  await expect.poll(() => screen.getByRole('link', { name: 'Access' }).textContent).toBe('Access1 offer');
  await user.click(screen.getByRole('link', { name: 'Review offers' }));
  await screen.findByText('not imported yet');
});

it('does not say that an import works before the broker has it', async () => {
  const state = freightState();
  for (const entry of state.access.imports) entry.sync = { ...entry.sync, state: 'syncing' };
  renderApp(`${A}?tab=imports`, state);
  const row = await screen.findByRole('row', { name: /rates/ });
  expect(within(row).getByText('being applied')).toBeTruthy();
});

it('refuses a place in the subject that is no wildcard', async () => {
  const { user, api } = renderApp(A, freightState());
  await user.click(await screen.findByRole('button', { name: 'Create export' }));
  const dialog = await screen.findByRole('dialog');
  await user.type(within(dialog).getByLabelText('Name'), 'tracking');
  await user.type(within(dialog).getByLabelText('Subject'), 'track.eu');
  await user.click(within(dialog).getByText('Account in the subject, latency, visibility'));
  await user.type(within(dialog).getByLabelText(/Account token position/), '2');
  expect(within(dialog).getByText(/Token 2 of track.eu is eu; it has to be \*/)).toBeTruthy();
  await user.click(within(dialog).getByRole('button', { name: 'Create export' }));
  expect(api.calls.some((call) => call.startsWith('POST'))).toBe(false);
});

it('shows how many importers a deletion hits before it is done', async () => {
  const { user } = renderApp(A, freightState());
  await user.click(await screen.findByRole('button', { name: 'order-events' }));
  await user.click(await screen.findByRole('button', { name: 'Delete export' }));
  expect(await screen.findByText('Imports that stop working')).toBeTruthy();
});

it('accepts an offer and goes on to its import', async () => {
  const { state, user } = renderApp(`${A}?tab=offers`, freightState());
  await user.click(await screen.findByRole('button', { name: 'Accept tolls' }));
  const dialog = await screen.findByRole('dialog', { name: /Import tolls/ });
  expect(within(dialog).getByLabelText<HTMLInputElement>('Remote subject').value).toBe('tolls.eu.*');
  await user.click(within(dialog).getByRole('button', { name: 'Create import' }));
  await expect.poll(() => state.access.imports.some((entry) => entry.name === 'tolls' && entry.share_id === OFFER.share_id)).toBe(true);
});
