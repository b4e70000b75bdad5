import { screen } from '@testing-library/react';
import { expect, it } from 'vitest';
import { freightState } from '../../testing/freight';
import { renderApp } from '../../testing/render-app';
import { IDS } from '../../testing/seed';

function open(search = '') {
  const app = renderApp(`/accounts/${IDS.account}/streams/ORDERS/consumers/billing-worker${search}`, freightState());
  const previews: Record<string, unknown>[] = [];
  const moves: unknown[] = [];
  app.api.amend('POST', /reset/, {}, ({ body, query }) => (query.dry_run ? previews : moves).push(body));
  return { ...app, previews, moves };
}

it('replays the last hour in two clicks, from the sequence that was counted', async () => {
  const { user, router, previews, moves } = open();
  const button = await screen.findByRole('button', { name: 'Replay or skip' });
  const before = Date.now();
  await user.click(button);
  await screen.findByRole('row', { name: 'Messages replayed 1,204' });
  const hourLater = Date.parse(String(previews[0]?.time)) + 3_600_000;
  expect(hourLater).toBeGreaterThanOrEqual(before);
  expect(hourLater).toBeLessThanOrEqual(Date.now());
  await user.click(screen.getByRole('button', { name: 'Move consumer' }));
  await expect.poll(() => router.state.location.searchStr).toBe('');
  expect(moves).toEqual([{ seq: '4100' }]);
});

it('says on the button when a replay would skip messages', async () => {
  const move = { seq: '4100', repeated: '0', skipped: '3000', exact: true };
  open('?move=hour').api.amend('POST', /reset/, { move });
  await screen.findByRole('button', { name: 'Move and skip messages' });
  expect(screen.queryByRole('button', { name: 'Move consumer' })).toBeNull();
});

it('asks for the name before a move that deletes messages', async () => {
  const { api, user, moves } = open('?move=end');
  const impact = { removes: { messages: '12', bytes: 1200, exact: false } };
  api.amend('POST', /reset/, { impact }, ({ body }) => body.to === 'end');
  await screen.findByText('up to 12');
  await user.click(screen.getByRole('button', { name: 'Move and delete messages' }));
  expect(moves).toEqual([]);
  await user.type(screen.getByLabelText('Type billing-worker to go on'), 'billing-worker{Enter}');
  await expect.poll(() => moves).toEqual([{ seq: '4100' }]);
});

it('does not move back a consumer that has passed the counted end', async () => {
  const { api, user, moves } = open('?move=end');
  const move = { seq: '4100', repeated: '0', skipped: '0', exact: true };
  api.amend('POST', /reset/, { move }, ({ query }) => 'dry_run' in query);
  await screen.findByRole('row', { name: 'Goes on at sequence 4,100' });
  api.amend('POST', /reset/, { move: { ...move, seq: '4172' } }, ({ query }) => 'dry_run' in query);
  api.amend('POST', /reset/, { move: { ...move, repeated: '72' } }, ({ body }) => body.seq === '4100');
  await user.click(screen.getByRole('button', { name: 'Move consumer' }));
  await screen.findByText('The consumer was not moved');
  await screen.findByRole('row', { name: 'Goes on at sequence 4,172' });
  await user.click(screen.getByRole('button', { name: 'Move consumer' }));
  await expect.poll(() => moves).toEqual([{ seq: '4172' }]);
});

it('drops the count of a time once its text cannot be read', async () => {
  const { user, previews, moves } = open('?move=time');
  await user.click(await screen.findByLabelText('From'));
  await user.paste(' 2026-11-30 09:00 UTC');
  await screen.findByText('Messages replayed');
  expect(previews).toEqual([{ time: '2026-11-30T09:00:00Z' }]);
  await user.keyboard('?{Enter}');
  expect(screen.queryByText('Messages replayed')).toBeNull();
  expect(moves).toEqual([]);
});

it('does not say that nothing waits below a count of unacknowledged messages', async () => {
  open().api.amend('GET', /pending/, { data: [] });
  await screen.findByText('The pending messages changed while this list was read.');
  expect(screen.queryByText(/No message waits/)).toBeNull();
});
