import { screen, within } from '@testing-library/react';
import { expect, it } from 'vitest';
import { freightState } from '../../testing/freight';
import { renderApp } from '../../testing/render-app';
import { IDS } from '../../testing/seed';
import { editRemoves } from '../../testing/stated';
import { consumerStatus } from '../../testing/troubled';

const CONSUMERS = `/accounts/${IDS.account}/streams/ORDERS/consumers`;

function consumerOf(state: ReturnType<typeof freightState>, name: string) {
  const consumer = state.streams.get('ORDERS')?.consumers.get(name);
  if (!consumer) throw new Error(`the seed has ${name}`);
  return consumer;
}

it('pauses until a time, says so, and takes it back on a press', async () => {
  const state = freightState();
  const { user } = renderApp(`${CONSUMERS}/fulfilment`, state);
  await user.click(await screen.findByRole('button', { name: 'Pause' }));
  const dialog = await screen.findByRole('dialog');
  await user.click(within(dialog).getByRole('radio', { name: '24 h' }));
  await user.click(within(dialog).getByRole('button', { name: 'Pause consumer' }));
  expect(await screen.findByText(/Consumer fulfilment paused until/)).toBeTruthy();
  const until = Date.parse(consumerOf(state, 'fulfilment').pause_until ?? '');
  expect(until - state.now()).toBeGreaterThan(23.9 * 3_600_000);
  await user.click(screen.getByRole('button', { name: 'Undo' }));
  await expect.poll(() => consumerOf(state, 'fulfilment').paused).toBe(false);
});

it('does not pause until a time that has passed', async () => {
  const { api, user } = renderApp(`${CONSUMERS}/fulfilment`, freightState());
  await user.click(await screen.findByRole('button', { name: 'Pause' }));
  const dialog = await screen.findByRole('dialog');
  await user.click(within(dialog).getByRole('radio', { name: 'Until' }));
  await user.type(within(dialog).getByLabelText('Time'), '2001-01-01T00:00:00Z');
  await user.click(within(dialog).getByRole('button', { name: 'Pause consumer' }));
  expect(within(dialog).getByText(/is not a time to come/)).toBeTruthy();
  expect(api.calls.some((call) => call.startsWith('POST'))).toBe(false);
});

it('shows the account’s limit of pending acks when it is below the declared one', async () => {
  const state = freightState();
  Object.assign(state.access.account.limits, { jetstream: { max_ack_pending: 700 } });
  consumerOf(state, 'fulfilment').max_ack_pending = 65_536;
  renderApp(`${CONSUMERS}/fulfilment`, state);
  expect(await screen.findByText(/limit 700/)).toBeTruthy();
});

it('shows the busiest keys as plain text', async () => {
  const state = freightState();
  const keys = [
    { key: '<b>acme</b>', waiting: 12_000, running: 3, retrying: 7 },
    { key: '', waiting: 2, running: 1, retrying: 0 },
  ];
  consumerOf(state, 'fulfilment').status = consumerStatus({ keys });
  renderApp(`${CONSUMERS}/fulfilment`, state);
  const table = await screen.findByRole('table', { name: 'Busiest keys of fulfilment' });
  const cells = within(table).getAllByRole('cell');
  expect(cells.map((cell) => cell.textContent)).toEqual([
    ...['<b>acme</b>', '12,000', '3', '7'],
    ...['subjects without this token', '2', '1', '0'],
  ]);
});

it('does not say "never" of a consumer that delivered before it moved', async () => {
  const state = freightState();
  Object.assign(consumerOf(state, 'fulfilment'), {
    delivered: { consumer_seq: '7', stream_seq: '7', last_active: null },
    ack_floor: { consumer_seq: '0', stream_seq: '0', last_active: null },
  });
  renderApp(`${CONSUMERS}/fulfilment`, state);
  expect((await screen.findByText('last time unknown')).closest('tr')?.textContent).toMatch(/^Delivered/);
  expect(screen.getByText('never').closest('tr')?.textContent).toMatch(/^Acknowledged/);
});

it('resumes a paused consumer', async () => {
  const state = freightState();
  const { user } = renderApp(`${CONSUMERS}/nightly-export`, state);
  await user.click(await screen.findByRole('button', { name: 'Resume' }));
  await expect.poll(() => consumerOf(state, 'nightly-export').paused).toBe(false);
});

it('saves only the fields that were changed, and locks what the broker fixes', async () => {
  const state = freightState();
  const { router, user } = renderApp(`${CONSUMERS}/billing-worker/edit`, state);
  const most = await screen.findByLabelText('Maximum pending acks');
  expect(screen.getByLabelText<HTMLInputElement>('Ack policy').readOnly).toBe(true);
  await user.clear(most);
  await user.type(most, '2500');
  expect(screen.getByText('1 field changed')).toBeTruthy();
  await user.click(screen.getByRole('button', { name: 'Save changes' }));
  await expect.poll(() => router.state.location.pathname).toBe(`${CONSUMERS}/billing-worker`);
  expect(consumerOf(state, 'billing-worker')).toMatchObject({
    max_ack_pending: 2500,
    ack_wait: '5m0s',
    max_deliver: 5,
  });
});

it('asks before a new filter lets an interest stream drop messages', async () => {
  const state = freightState();
  Object.assign(state.streams.get('ORDERS')?.stream ?? {}, { retention: 'interest' });
  const { api, user } = renderApp(`${CONSUMERS}/billing-worker/edit`, state);
  editRemoves(api, 'filter_subject', 'orders.eu.paid', 44_360, false);
  await screen.findByPlaceholderText('orders.>');
  await user.type(screen.getByLabelText(/Filter subjects/), '{Backspace}orders.eu.paid,');
  await user.click(screen.getByRole('button', { name: 'Save changes' }));
  const dialog = await screen.findByRole('dialog');
  expect(dialog.textContent).toMatch(/Stored messages removedabout [\d,]+/);
  expect(api.calls.some((call) => call.startsWith('PATCH') && !call.includes('dry_run=true'))).toBe(false);
  await user.type(within(dialog).getByLabelText(/to go on/), 'ORDERS{Enter}');
  await expect.poll(() => consumerOf(state, 'billing-worker').filter_subject).toBe('orders.eu.paid');
});

it('turns a 412 of a consumer into a choice', async () => {
  const state = freightState();
  const { user } = renderApp(`${CONSUMERS}/billing-worker/edit`, state);
  const tries = await screen.findByLabelText('Maximum deliveries');
  await user.clear(tries);
  await user.type(tries, '7');
  Object.assign(consumerOf(state, 'billing-worker'), { description: 'Changed by another', etag: '"v9"' });
  await user.click(screen.getByRole('button', { name: 'Save changes' }));
  await user.click(await screen.findByRole('button', { name: 'Keep theirs, add my max_deliver' }));
  await expect.poll(() => consumerOf(state, 'billing-worker').max_deliver).toBe(7);
  expect(consumerOf(state, 'billing-worker').description).toBe('Changed by another');
});

it('deletes with the broker’s own counts before the name is typed', async () => {
  const state = freightState();
  const { api, user } = renderApp(`${CONSUMERS}/fraud-score`, state);
  await user.click(await screen.findByRole('button', { name: /More actions/ }));
  await user.click(await screen.findByRole('menuitem', { name: 'Delete consumer' }));
  const dialog = await screen.findByRole('dialog');
  await expect
    .poll(() => api.calls.some((call) => call.startsWith('DELETE') && call.includes('dry_run=true')))
    .toBe(true);
  expect(state.streams.get('ORDERS')?.consumers.has('fraud-score')).toBe(true);
  await user.type(within(dialog).getByLabelText(/to go on/), 'fraud-score');
  await user.click(within(dialog).getByRole('button', { name: 'Delete consumer' }));
  await expect.poll(() => state.streams.get('ORDERS')?.consumers.has('fraud-score')).toBe(false);
});

it('releases one managed field and keeps the others', async () => {
  const state = freightState();
  consumerOf(state, 'fulfilment').managed_fields = ['ack_wait', 'max_deliver'];
  const { user } = renderApp(`${CONSUMERS}/fulfilment`, state);
  await user.click(await screen.findByRole('button', { name: 'Release ack_wait' }));
  await expect.poll(() => consumerOf(state, 'fulfilment').managed_fields).toEqual(['max_deliver']);
});
