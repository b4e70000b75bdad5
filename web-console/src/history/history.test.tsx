import { screen, within } from '@testing-library/react';
import { expect, it } from 'vitest';
import { freightState } from '../../testing/freight';
import { renderApp } from '../../testing/render-app';
import { IDS } from '../../testing/seed';
import { consumerStatus } from '../../testing/troubled';

const A = `/accounts/${IDS.account}`;

it('keeps the time range in the address and asks for it', async () => {
  const { api, router, user } = renderApp(`${A}/metrics`, freightState());
  await user.click(await screen.findByRole('button', { name: '7 d' }));
  await expect.poll(() => api.calls.some((call) => call.endsWith('/metrics?range=7d'))).toBe(true);
  expect(router.state.location.search).toEqual({ range: '7d' });
});

it('has the server filter and sort consumers as the address says', async () => {
  const { api, router, user } = renderApp(`${A}/consumers?view=held&sort=no_such_column`, freightState());
  const table = within(await screen.findByRole('table', { name: 'Consumers of all streams' }));
  expect(table.getByRole('link', { name: 'nightly-export' })).toBeTruthy();
  expect(table.queryByRole('link', { name: 'fulfilment' })).toBeNull();
  await user.click(table.getByRole('button', { name: 'Time lag' }));
  await expect.poll(() => api.calls.some((call) => call.includes('sort=-lag_seconds'))).toBe(true);
  expect(router.state.location.search).toEqual({ view: 'held', sort: '-lag_seconds' });
  expect(api.calls.join()).not.toContain('no_such_column');
});

it('counts the acks of a filtered consumer, not the sequences that it passed', async () => {
  const state = freightState();
  const consumer = state.streams.get('ORDERS')?.consumers.get('fulfilment');
  if (!consumer) throw new Error('the seed has fulfilment');
  consumer.status = consumerStatus({ acks: '4165', counted_since: consumer.created_at });
  renderApp(`${A}/streams/ORDERS/consumers/fulfilment`, state);
  expect((await screen.findByText('Acks', { selector: 'dt' })).nextElementSibling?.textContent).toBe('4,165');
});
