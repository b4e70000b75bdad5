import { screen, waitFor } from '@testing-library/react';
import { expect, it } from 'vitest';
import { freightState } from '../../testing/freight';
import { renderApp } from '../../testing/render-app';
import { overviewOf } from '../../testing/responses/history';
import { IDS } from '../../testing/seed';

it('keeps the limit while the usage is unknown', async () => {
  const { api } = renderApp(`/accounts/${IDS.account}`, freightState());
  api.amend('GET', /accounts\/\w+$/, { usage: null });
  await screen.findByText(/^Limit .*iB, usage unknown$/);
});

it('lists only the advisor’s findings, and has it check when a fault is live', async () => {
  const { api, state } = renderApp(`/accounts/${IDS.account}`, freightState());
  const health = { state: 'fault', reason: 'nobody_pulling', message: 'Nobody subscribes' };
  const stuck = { ...overviewOf(state).consumers_needing_look?.[0], health };
  api.amend('GET', /overview$/, { consumers_needing_look: [stuck] });
  await screen.findByText(/ack_wait is shorter than the work takes/);
  await waitFor(() => expect(api.calls.filter((call) => call.endsWith('/advisor/actions/check'))).toHaveLength(1));
  expect(screen.queryByText(/Nobody subscribes/)).toBeNull();
});
