import { screen, within } from '@testing-library/react';
import { expect, it } from 'vitest';
import { freightState } from '../../testing/freight';
import { renderApp } from '../../testing/render-app';
import { addSchemas } from '../../testing/responses/schemas';
import { IDS } from '../../testing/seed';
import { addDeadLetters } from '../../testing/troubled';
import type { DeadLetter, DeadLetterConsumer } from '../api/types';
import { redriveProblem } from './dead-letters';

const A = `/accounts/${IDS.account}`;
const BILLING = `${A}/dead-letters?stream=ORDERS&consumer=billing-worker`;

const open = (path: string) => renderApp(path, addDeadLetters(freightState()));

it('redrives the selected dead letters of two consumers, each through its own consumer', async () => {
  const { state, user } = open(`${A}/dead-letters`);
  await user.click(await screen.findByLabelText('Select dead letter 2 in ORDERS_DLQ'));
  await user.click(screen.getByLabelText('Select dead letter 15 in ORDERS_DLQ'));
  await user.click(screen.getByText('Redrive 2 selected'));
  const start = await screen.findByText('Redrive 2 messages');
  expect(state.deadLetters).toHaveLength(15);
  await user.click(start);
  await expect.poll(() => state.deadLetters.map((letter) => letter.seq).join()).toBe('1,3,4,5,6,7,8,9,10,11,12,13,14');
});

it('shows the decoded payload of a dead letter', async () => {
  const state = addSchemas(addDeadLetters(freightState()));
  const seq = state.streams.get('ORDERS')?.messages.at(-1)?.seq ?? '';
  state.deadLetters = state.deadLetters.slice(-1).map((letter) => ({ ...letter, dead_letter_stream: 'ORDERS', seq }));
  renderApp(BILLING, state);
  expect((await screen.findByLabelText('Payload as Decoded')).textContent).toContain('9007199254740993');
});

it('shows the refusal of the dry run, then the progress of a redrive, and stops it', async () => {
  const { api, user } = open(BILLING);
  api.refuse(
    'POST',
    /redrive$/,
    422,
    'broker_rejected',
    'No stream takes nowhere.',
    ({ body }) => body.subject === 'nowhere',
  );
  await screen.findByText('Worker’s error');
  await user.click(screen.getByText('Redrive all'));
  await user.click(await screen.findByText('A subject'));
  await user.type(screen.getByLabelText('Subject'), 'nowhere');
  await screen.findByText('No stream takes nowhere.');
  await user.click(screen.getByText('Their consumer'));
  await user.type(screen.getByLabelText(/Messages per second/), '5/s');
  await screen.findByText('2 s or more');
  await user.click(screen.getByText('Redrive 12 messages'));
  await screen.findByText('Redriving ORDERS / billing-worker: 5 of 12');
  await user.click(screen.getByText('Stop redrive'));
  await screen.findByText('stopped after 5 of 12');
});

it('discards all of one consumer over several calls, and leaves the others', async () => {
  const { state, user } = open(BILLING);
  await screen.findByText('Worker’s error');
  await user.click(screen.getByText('Discard all'));
  const dialog = within(await screen.findByRole('dialog'));
  await dialog.findByText('at least 10');
  await user.type(dialog.getByLabelText(/to go on/), 'billing-worker{Enter}');
  await screen.findByText('12 dead letters discarded.');
  expect(state.deadLetters.map((letter) => letter.consumer)).toEqual(['retired', 'fulfilment', 'fulfilment']);
});

it('lists the dead letters of a deleted consumer, and offers no redrive of them', async () => {
  open(`${A}/dead-letters?stream=ORDERS&consumer=retired`);
  expect((await screen.findByText('Redrive')).getAttribute('aria-disabled')).toBe('true');
  expect(screen.getByText('Discard').getAttribute('aria-disabled')).toBeNull();
});

it('sets up subject, deliveries and stream with one switch', async () => {
  const { state, user } = open(`${A}/streams/ORDERS/consumers/search-indexer/edit`);
  await user.click(await screen.findByLabelText(/Keep dead letters/));
  await user.click(screen.getByText('Save changes'));
  await screen.findByText(/Its dead letters are kept in DEAD_LETTERS/);
  const subject = 'dead.ORDERS.search-indexer';
  expect(state.streams.get('ORDERS')?.consumers.get('search-indexer')).toMatchObject({
    dead_letter_subject: subject,
    max_deliver: 5,
  });
  expect(state.streams.get('DEAD_LETTERS')?.stream.subjects).toEqual([subject]);
});

it('says that dead letters have no stream, and makes one', async () => {
  const { state, user } = open(`${A}/streams/ORDERS/consumers/fraud-score`);
  await screen.findByText(/Waiting now: 3/);
  await user.click(screen.getByText('Set up the stream'));
  await expect.poll(() => state.streams.get('DEAD_LETTERS')?.stream.subjects).toEqual(['dead.fraud']);
});

it('gives the same reason in the list and on the page, and unpins', async () => {
  const { user } = open(`${A}/streams/ORDERS?tab=consumers`);
  const row = within((await screen.findByText('Consumers of ORDERS')).closest('table') as HTMLElement).getByText(
    'ledger',
  );
  expect(row.closest('tr')?.textContent).toContain('Nobody is pulling');
  await user.click(row);
  await screen.findByText('Messages wait and no worker asks for them.');
  await user.click(screen.getByLabelText('Unpin ledger'));
  await screen.findByText('nobody');
});

it('lets a consumer redrive the dead letters of its earlier subject, but not those of another stream', () => {
  const ids = { stream: 'S', consumer: 'c', dead_letter_stream: 'DEAD' };
  const letter = { ...ids, dead_letter_subject: 'dead.old' } as DeadLetter;
  const consumer = { ...ids, subject: 'dead.new' } as DeadLetterConsumer;
  expect(redriveProblem([letter], [consumer])).toBeNull();
  expect(redriveProblem([letter], [{ ...consumer, dead_letter_stream: 'OTHER' }])).toContain('in DEAD');
});
