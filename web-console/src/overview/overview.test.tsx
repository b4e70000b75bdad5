import { screen, waitFor } from '@testing-library/react';
import { expect, it } from 'vitest';
import { FINDING } from '../../testing/responses/advisor';
import { freightState } from '../../testing/freight';
import { renderApp } from '../../testing/render-app';
import { overviewOf } from '../../testing/responses/history';
import { IDS } from '../../testing/seed';

it('says when the usage is unknown', async () => {
  const { api } = renderApp(`/accounts/${IDS.account}`, freightState());
  api.amend('GET', /accounts\/\w+$/, { usage: null });
  await screen.findByText(/^Usage is unknown while/);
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

it('names a stuck consumer and the storage once', async () => {
  const { api } = renderApp(`/accounts/${IDS.account}`, freightState());
  const stuck = { ...FINDING, id: `fnd_${'f'.repeat(24)}`, kind: 'consumer_stuck', severity: 'critical' };
  api.amend('GET', /findings$/, { data: [stuck, FINDING] });
  await screen.findByText('See why and fix');
  await screen.findByText('File storage');
  expect(screen.getAllByText('ORDERS / billing-worker')).toHaveLength(1);
  expect(screen.queryByText('Storage')).toBeNull();
});

it.each([
  [3, '10m'],
  [45, '60m'],
  [5_000, '1440m'],
])('charts an account that is %i minutes old over %s', async (age, range) => {
  const { api } = renderApp(`/accounts/${IDS.account}`, freightState());
  api.amend('GET', /accounts\/\w+$/, { created_at: new Date(Date.now() - age * 60_000).toISOString() });
  await screen.findByText('File storage');
  await expect.poll(() => api.calls.filter((call) => call.includes('/metrics?')).at(-1)).toContain(`range=${range}`);
});

it('leads to a page that has the finding and its fix', async () => {
  const { user } = renderApp(`/accounts/${IDS.account}`, freightState());
  await user.click(await screen.findByText('ORDERS / billing-worker'));
  expect((await screen.findByLabelText('Findings')).textContent).toContain(FINDING.title);
  await user.click(screen.getByText('Fix'));
  await screen.findByText('Raise ack_wait to 2 min');
});

it('leads from a stream to its troubled consumers before there is a finding', async () => {
  const { api } = renderApp(`/accounts/${IDS.account}/streams/ORDERS?tab=config`, freightState());
  const health = { state: 'watch', reason: 'consumers', message: 'A consumer needs a look' };
  api.amend('GET', /findings$/, { data: [] });
  api.amend('GET', /stream-summaries\/ORDERS$/, { health });
  expect((await screen.findByText(health.message)).closest('a')?.search).toBe('?tab=consumers');
});

it('calls advice by that name on its object', async () => {
  const { api } = renderApp(`/accounts/${IDS.account}/streams/ORDERS/consumers/billing-worker`, freightState());
  api.amend('GET', /findings$/, { data: [{ ...FINDING, severity: 'info' }] });
  expect((await screen.findByLabelText('Findings')).textContent).toContain(`Advice: ${FINDING.title}`);
});

it('marks the bucket of a finding in its list', async () => {
  const { api } = renderApp(`/accounts/${IDS.account}/kv`, freightState());
  const target = { type: 'kv_bucket', name: 'settings', stream: 'KV_settings', id: null };
  api.amend('GET', /findings$/, { data: [{ ...FINDING, target }] });
  const row = (await screen.findByText(FINDING.title)).closest('tr');
  expect(row?.textContent).toContain(target.name);
  expect(row?.textContent).not.toContain('Works');
});
