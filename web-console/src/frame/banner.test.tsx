import { screen } from '@testing-library/react';
import { expect, it } from 'vitest';
import { GOOD_STANDING } from '../../testing/billing-state';
import { freightState } from '../../testing/freight';
import { IDS } from '../../testing/ids';
import { renderApp } from '../../testing/render-app';
import { see } from '../../testing/steps';
import type { LimitName } from '../billing/billing-types';

const OVERVIEW = `/accounts/${IDS.account}`;

function overridden(limit: LimitName, value: number, expires_at: string | null = null) {
  const state = freightState();
  state.billing.overrides = [{ limit, value, expires_at, note: 'Ticket' }];
  return state;
}

it('names a throttle by staff and its end', async () => {
  renderApp(OVERVIEW, overridden('messages_per_second', 5, '2026-12-20T10:00:00Z'));
  await screen.findByText(/^Staff have throttled this organisation until .*10:00 UTC/);
  await see('Messages per second: 5.');
});

it('names a lowered limit beside an unpaid invoice', async () => {
  const state = overridden('streams', 2);
  state.billing.standing = { ...GOOD_STANDING, state: 'past_due', reason: 'payment_overdue' };
  renderApp(OVERVIEW, state);
  await see('Staff have limited this organisation.');
  await see('Streams: 2.');
  await see('An invoice is unpaid.');
});

it('says that an assigned plan is too small', async () => {
  const state = freightState();
  Object.assign(state.billing, { plan: 'free', overrides: [] });
  renderApp(OVERVIEW, state);
  await see('This organisation has more than its plan allows.');
});

it('tells a hold from a suspension', async () => {
  const state = freightState();
  state.billing.standing = { ...GOOD_STANDING, state: 'suspended', restriction: 'stop_all', reason: 'legal' };
  renderApp(OVERVIEW, state).api.amend('GET', /limits$/, { held: true });
  await see('Nothing can be changed or deleted');
});

it('promises a closed organisation no invoice and no restore', async () => {
  const { api } = renderApp(`/orgs/${IDS.org}/billing/invoices`, freightState());
  api.amend('GET', new RegExp(`orgs/${IDS.org}$`), { state: 'closed' });
  api.amend('GET', /usage\/summary/, { invoice_expected: false });
  await see('This organisation is closed.');
  await screen.findByText(/ to pay\.$/);
  expect(screen.queryByText(/Next invoice/)).toBeNull();
});
