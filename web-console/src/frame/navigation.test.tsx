import { createMemoryHistory } from '@tanstack/react-router';
import { screen, waitFor, within } from '@testing-library/react';
import { expect, it } from 'vitest';
import { freightState } from '../../testing/freight';
import { renderApp } from '../../testing/render-app';
import { IDS } from '../../testing/seed';
import { makeRouter } from '../router';
import { sectionOf } from './account-pages';
import { ORG_PAGES } from './org-pages';

const A = `/accounts/${IDS.account}`;
const nav = async (name: string) => within(await screen.findByRole('navigation', { name }));

it('has an entry for every page of an account or organisation', () => {
  const routes = Object.keys(makeRouter(createMemoryHistory()).routesByPath);
  const apart = ['/accounts/$account/get-started'];
  expect(routes.filter((route) => route.startsWith('/accounts/') && !sectionOf(route)).sort()).toEqual(apart.sort());
  expect(
    routes.filter((route) => route.startsWith('/orgs/$org/') && !ORG_PAGES.some(({ to }) => route.startsWith(to))),
  ).toEqual([]);
});

it('marks the entry and the tab of a page', async () => {
  renderApp(`${A}/dead-letters?reason=terminated`, freightState());
  expect((await nav('Related pages')).getByRole('link', { current: 'page' }).textContent).toBe('Dead letters');
  expect((await nav('Account')).getByRole('link', { name: 'Consumers', current: 'page' })).toBeTruthy();
});

it('shows the profile in the frame', async () => {
  renderApp('/profile', freightState());
  await nav('Account');
  expect(within(screen.getByRole('main')).getByRole('button', { name: 'Change name' })).toBeTruthy();
});

it.each([
  ['invite', `/orgs/${IDS.org}/members`],
  ['SSO', `/orgs/${IDS.org}/sign-in`],
  ['api token', `/orgs/${IDS.org}/service-accounts?tab=personal`],
  ['archive', `${A}/streams/~new`],
  ['backup', `${A}/streams/~snapshots`],
  ['dlq', `${A}/dead-letters`],
])('the palette offers the place for "%s" first', async (typed, address) => {
  const { router, user } = renderApp(`${A}/connect`);
  await user.click(await screen.findByRole('button', { name: /Open command palette/ }));
  await user.type(await screen.findByRole('combobox', { name: 'Go to or run' }), typed);
  await user.click(within(screen.getByRole('listbox', { name: 'Results' })).getAllByRole('option')[0] as HTMLElement);
  await waitFor(() => expect(router.state.location.href).toBe(address));
});
