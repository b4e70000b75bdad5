import { screen, within } from '@testing-library/react';
import { expect, it } from 'vitest';
import { renderApp } from '../../testing/render-app';
import { emptyState, IDS } from '../../testing/seed';
import { addCopies } from '../../testing/troubled';

const A = `/accounts/${IDS.account}`;

const open = (path: string) => renderApp(path, addCopies(emptyState()));

it('makes a mirror of a stream that another account shares', async () => {
  const { state, user } = open(`${A}/streams/~new`);
  await user.type(await screen.findByLabelText('Name'), 'PORT');
  await user.click(screen.getByText('As a mirror of one stream'));
  await user.selectOptions(screen.getByLabelText('Origin is in'), await screen.findByText(/terminal: ARRIVALS/));
  await user.type(screen.getByLabelText(/From sequence/), '10k{Enter}');
  const external = state.streamOffers[1]?.external;
  await expect
    .poll(() => state.streams.get('PORT')?.stream.mirror)
    .toEqual({ name: 'ARRIVALS', opt_start_seq: '10000', external });
});

it.each([/^Transform subjects of/, /^To ?optional/])('drops the hidden field %s from a mirror', async (label) => {
  const { state, user } = open(`${A}/streams/~new`);
  await user.type(await screen.findByLabelText('Name'), 'PORT');
  await user.click(screen.getByText('Subject transform'));
  await user.type(screen.getByLabelText(label), 'port.>');
  await user.click(screen.getByText('As a mirror of one stream'));
  await user.type(screen.getByLabelText('Origin stream'), 'EVERYTHING{Enter}');
  await expect.poll(() => state.streams.get('PORT')?.stream.mirror).toEqual({ name: 'EVERYTHING' });
  expect(state.streams.get('PORT')?.stream.subject_transform).toBeFalsy();
});

it('puts a stalled source first, with its reason', async () => {
  open(`${A}/streams/EVERYTHING`);
  const [, first] = (await screen.findByLabelText('Origins of EVERYTHING')).querySelectorAll('tr');
  expect(first?.textContent).toMatch(/ARRIVALS.*Stalled.*does not answer.*18 min/);
  expect(await screen.findByText('A source is stalled')).toBeTruthy();
  expect(screen.queryByText(/publishing is refused/)).toBeNull();
});

it('shows what a mirror lacks before it is promoted', async () => {
  const { state, user } = open(`${A}/streams/ORDERS_COPY`);
  await user.click(await screen.findByText('Promote mirror'));
  const dialog = within(await screen.findByRole('dialog'));
  expect(dialog.getByText('1,204 messages, 4 min')).toBeTruthy();
  await user.type(dialog.getByLabelText(/Subjects/), 'sales.>,');
  await user.type(dialog.getByLabelText(/to go on/), 'ORDERS_COPY{Enter}');
  await expect
    .poll(() => state.streams.get('ORDERS_COPY')?.stream)
    .toMatchObject({ mirror: null, subjects: ['sales.>'] });
});

it('creates a schedule and cancels another', async () => {
  const { state, user } = open(`${A}/streams/REMINDERS?tab=schedules`);
  const patterns = () => [...(state.streams.get('REMINDERS')?.schedules.values() ?? [])].map((made) => made.pattern);
  await user.click(await screen.findByLabelText('Cancel remind.plan.invoice-7'));
  await user.click(await screen.findByText('Cancel schedule', { selector: 'button' }));
  await screen.findByText('Schedule remind.plan.invoice-7 cancelled.');
  await user.click(screen.getByText('Create schedule'));
  await user.type(await screen.findByLabelText('Subject of the schedule'), 'remind.plan.tick');
  await user.type(screen.getByLabelText('Target subject'), 'remind.tick');
  await user.click(screen.getByText('At an interval'));
  await user.type(screen.getByLabelText('Every'), '1,5 h{Enter}');
  await expect.poll(patterns).toEqual(['0 30 9 * * 1-5', '@every 90m']);
});

it('shows and changes a counter beyond 64 bits', async () => {
  const { user } = open(`${A}/streams/HITS?tab=counters`);
  await screen.findByText('18,446,744,073,709,551,616');
  await user.click(screen.getByText('Add to a counter'));
  await user.type(await screen.findByLabelText('Subject'), 'hits.home');
  await user.type(screen.getByLabelText('Add'), '{Backspace}-2k{Enter}');
  await screen.findByText('18,446,744,073,709,549,616');
});
