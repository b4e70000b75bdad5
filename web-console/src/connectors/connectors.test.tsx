import { fireEvent, screen } from '@testing-library/react';
import { expect, it } from 'vitest';
import { freightState } from '../../testing/freight';
import { renderApp } from '../../testing/render-app';
import { addConnectors, CONNECTOR } from '../../testing/responses/connectors';
import { emptyState, IDS } from '../../testing/seed';
import { found } from '../../testing/call';
import type { MetricHistory } from '../history/api';
import { whyBehind } from './why-behind';

const PATH = `/accounts/${IDS.account}/connectors`;

async function fill(fields: Record<string, string>): Promise<void> {
  for (const [label, value] of Object.entries(fields))
    fireEvent.change(await screen.findByLabelText(label), { target: { value } });
}

it('stays paused after a failed test, and a corrected topic replaces it', async () => {
  const { api, state, user } = renderApp(`${PATH}/~new`);
  api.amend(
    'POST',
    /test$/,
    { ok: false, cause: 'not_found', message: 'No topic ordrs.' },
    () => state.connectors[0]?.kafka?.topic === 'ordrs',
  );
  await fill({
    Name: 'in',
    'Bootstrap servers': 'k:9092',
    Topic: 'ordrs',
    'Name of the new stream': 'IN',
    'Subject prefix': 'in',
  });
  await user.click(screen.getByText('Test and start'));
  await screen.findByText('No topic ordrs.');
  expect(state.connectors).toMatchObject([{ paused: true }]);

  await fill({ Topic: 'orders' });
  await user.click(screen.getByText('Test and start'));
  await screen.findByText('Progress');
  expect(state.connectors).toMatchObject([{ paused: false, stream: 'IN', kafka: { topic: 'orders' } }]);
  expect(api.calls.filter((call) => /^POST .*streams$/.test(call))).toHaveLength(1);
});

it('shows the signing secret of a webhook before anything is sent to it', async () => {
  const { api, state, user } = renderApp(`${PATH}/~new`, freightState());
  await user.click(await screen.findByText('To a webhook'));
  await screen.findByText('ORDERS', { selector: 'option' });
  await fill({ Name: 'out', URL: 'https://hooks.example.com/a', Stream: 'ORDERS' });
  await user.click(screen.getByText('Create connector', { selector: 'button' }));
  await screen.findByText(/^whsec_/);
  expect(state.connectors).toMatchObject([{ paused: true }]);
  expect(api.calls.filter((call) => call.includes('/actions/'))).toEqual([]);
});

it('says why it stalled and what a reset repeats', async () => {
  const { user } = renderApp(`${PATH}/${CONNECTOR.id}`, addConnectors(emptyState()));
  await screen.findByText('The saved position is no longer valid');
  await user.click(screen.getByText('Reset'));
  await screen.findByText(/are copied again/);
  await user.type(screen.getByLabelText(/to go on/), `${CONNECTOR.name}{Enter}`);
  await screen.findByText('Running');
});

it('skips the message at which it stalled', async () => {
  const state = emptyState();
  const stalled = { state: 'stalled', cause: 'message', reason: 'Too large.', blocked_at: '0:5' } as const;
  state.connectors.push({ ...CONNECTOR, status: { ...CONNECTOR.status, ...stalled } });
  const { api, user } = renderApp(`${PATH}/${CONNECTOR.id}`, state);
  await user.click(await screen.findByText('Skip'));
  await user.type(await screen.findByLabelText(/to go on/), `${CONNECTOR.name}{Enter}`);
  await screen.findByText('Running');
  expect(api.calls.filter((call) => call.includes('/actions/'))).toEqual([expect.stringMatching(/skip$/)]);
});

it('marks the field that the server refuses, and overwrites no other edit', async () => {
  const { api, state, user } = renderApp(`${PATH}/${CONNECTOR.id}/edit`, addConnectors(emptyState()));
  const more = {
    invalid_parameters: [{ field: 'secrets.password', rule: 'required', source: 'body', reason: 'Enter it again.' }],
  };
  api.faults.push({ method: 'PATCH', path: /conn_/, status: 422, code: 'validation_failed', detail: 'Invalid.', more });
  await fill({ 'Bootstrap servers': 'other:9092' });
  await user.click(screen.getByText('Save connector'));
  await screen.findByText('Enter it again.');
  expect(screen.getByLabelText(/^Password/).getAttribute('aria-invalid')).toBe('true');

  api.faults = [];
  state.connectors = [{ ...CONNECTOR, name: 'theirs', etag: '"v2"' }];
  await user.click(screen.getByText('Save connector'));
  await screen.findByText('version_mismatch');
  await user.click(await screen.findByText('Start again from theirs'));
  await screen.findByDisplayValue('theirs');
});

it('creates no stream for a connector that the plan refuses', async () => {
  const { api, state, user } = renderApp(`${PATH}/~new`);
  api.faults.push({ method: 'POST', path: /connectors$/, status: 409, code: 'state_conflict', detail: 'No room.' });
  await fill({
    Name: 'in',
    'Bootstrap servers': 'k:9092',
    Topic: 't',
    'Name of the new stream': 'IN',
    'Subject prefix': 'in',
  });
  await user.click(screen.getByText('Test and start'));
  await screen.findByText(/No room/);
  expect(state.streams.has('IN')).toBe(false);
});

it('is named on the page of its consumer, which offers no worker', async () => {
  const state = freightState();
  const name = `connector-${CONNECTOR.id}`;
  const consumers = found(state.streams.get('ORDERS')).consumers;
  consumers.set(name, { ...found([...consumers.values()][0]), name });
  state.connectors.push({ ...CONNECTOR, type: 'kafka_out', status: { ...CONNECTOR.status, state: 'paused' } });
  renderApp(`/accounts/${IDS.account}/streams/ORDERS/consumers/${name}`, state);
  await screen.findByText(/belongs to the connector orders-from-kafka, which is paused/);
  expect(screen.getByText('Open connector').getAttribute('href')).toBe(`${PATH}/${CONNECTOR.id}`);
  expect(screen.queryAllByText(/a worker|Terraform|^Edit$|^Pause$/)).toEqual([]);
});

it('is named when its stream is to be deleted', async () => {
  const { user } = renderApp(`/accounts/${IDS.account}/streams/ORDERS`, addConnectors(freightState()));
  await user.click(await screen.findByLabelText(/purge, delete/));
  await user.click(await screen.findByText('Delete stream'));
  expect((await screen.findByLabelText('These depend on it')).textContent).toMatch(/orders-from-kafka.*orders-to-erp/);
});

it.each([
  [[0, 600, 1200], 'It is 1,200 messages behind: about 30/s arrive, and it copies 20/s.'],
  [[2400, 1800, 1200], 'It is 1,200 messages behind and catching up, which takes about 2 min more.'],
  [[10, 30, 50], null],
])('explains the lags %j', (lags, words) => {
  const metrics: MetricHistory['metrics'] = {
    lag_messages: { mean: lags, peak: [] },
    acks: { mean: [20, null], peak: [] },
  };
  const connector = { ...CONNECTOR, status: { ...CONNECTOR.status, lag: lags.at(-1) ?? 0 } };
  expect(whyBehind(connector, { step_seconds: 60, metrics } as MetricHistory)).toBe(words);
});
