import { act, fireEvent, renderHook, screen, waitFor } from '@testing-library/react';
import { expect, it, onTestFinished, vi } from 'vitest';
import type { TestingApi } from '../../../testing/api';
import { found } from '../../../testing/call';
import { freightState } from '../../../testing/freight';
import { renderApp } from '../../../testing/render-app';
import { CONNECTOR } from '../../../testing/responses/connectors';
import { edgeOf, graphOf, nodeOf } from '../../../testing/responses/relations';
import { emptyState, IDS, makeConsumer, makeStream } from '../../../testing/seed';
import { fromProblem } from '../../api/error';
import type { Stream } from '../../api/types';
import { useSelection } from '../use-selection';
import { withinRateLimit } from './batch';

const A = `/accounts/${IDS.account}`;

function withStreams(streams: Record<string, Partial<Stream>>) {
  const state = emptyState();
  for (const [name, change] of Object.entries(streams)) state.streams.set(name, makeStream(name, [name], change));
  return state;
}

const press = async (text: string) => fireEvent.click(await screen.findByText(text, { selector: 'button' }));
const tick = async (label: string | RegExp) => fireEvent.click(await screen.findByLabelText(label));
const items = () => [...screen.getByLabelText('Selected items').children].map((item) => item.textContent.trim());
const writes = ({ calls }: TestingApi) =>
  calls.filter((call) => !/^GET|dry_run/.test(call)).map((call) => call.replace(`/v1${A}`, ''));

async function onAll(verb: string) {
  await tick('Select all shown');
  await press(verb);
}

async function confirm(phrase: string) {
  const input = await screen.findByLabelText(`Type “${phrase}” to go on`);
  fireEvent.change(input, { target: { value: ` ${phrase.toUpperCase()} ` } });
  fireEvent.submit(input);
}

function bMirrorsA(api: TestingApi) {
  const [a, b] = [nodeOf('stream', 'A'), nodeOf('stream', 'B')];
  api.amend('GET', /relations$/, graphOf([a, b], [edgeOf(a, 'mirror', b)]));
}

it.each([
  ['new rows', { rows: ['a', 'b', 'c'] }, ['a', 'b']],
  ['a row that left', { rows: ['b'] }, ['b']],
  ['another account', { scope: 'two' }, []],
  ['rows that are being replaced', { disabled: true }, []],
])('a selection does not cover %s', (_, change, left) => {
  const initialProps = { scope: 'one', rows: ['a', 'b'], id: String, disabled: false };
  const { result, rerender } = renderHook(useSelection<string>, { initialProps });
  act(() => result.current.toggleAll());
  rerender({ ...initialProps, ...change });
  expect(result.current.rows).toEqual(left);
  rerender(initialProps);
  expect(result.current.rows).toEqual(left);
});

it('selects a range', () => {
  const { result } = renderHook(() => useSelection({ scope: '', rows: [1, 2, 3, 4, 5], id: String }));
  act(() => result.current.toggle(4));
  act(() => result.current.toggle(2, true));
  expect(result.current.rows).toEqual([2, 3, 4]);
});

it('deletes twenty streams by keyboard through a rate limit, and keeps the results', async () => {
  const { api, state, user } = renderApp(
    `${A}/streams`,
    withStreams(Object.fromEntries(Array.from({ length: 20 }, (_, n) => [`T${n}`, {}]))),
  );
  let refusals = 1;
  api.refuse('DELETE', /T7$/, 429, 'rate_limited', 'Wait.', ({ query }) => !query.dry_run && refusals-- > 0);
  await screen.findByLabelText('Select T0');
  await user.keyboard('{Shift>}X{/Shift}.{Tab}{Enter}');
  fireEvent.submit(await screen.findByLabelText(/delete 20/));
  await screen.findByText('20 ready');
  expect(writes(api)).toEqual([]);
  await confirm('delete 20');
  await screen.findByText('No stream yet');
  await screen.findByText('20 done');
  expect(state.streams.size).toBe(0);
  expect(writes(api)).toHaveLength(21);
});

it('skips protected and needed streams, asks once about managed ones, and includes only what is agreed', async () => {
  const { api } = renderApp(
    `${A}/streams`,
    withStreams({ A: {}, B: { deletion_protection: true }, C: { managed_fields: ['max_age'] } }),
  );
  bMirrorsA(api);
  await onAll('Delete');
  await screen.findByText('1 ready, 2 skipped');
  await confirm('delete 1');
  expect(screen.getByText('1 ready, 2 skipped')).toBeTruthy();
  await tick('Skip them');
  expect(items()).toEqual([
    'ASkippedNeeded by B.',
    'BSkippedDeletion protection is on.',
    'CSkippedTerraform may own it.',
  ]);
  await tick(/something else needs/);
  await screen.findByText('1 ready, 2 skipped');
  await tick('Include them');
  await confirm('delete 2');
  await press('Close');
  expect(writes(api)).toEqual(['DELETE /streams/A', 'DELETE /streams/C']);
  await screen.findByText('1 selected');
});

it('deletes a mirror first, and keeps its origin when that is not confirmed', async () => {
  const { api } = renderApp(`${A}/streams`, withStreams({ A: {}, B: {}, C: {} }));
  bMirrorsA(api);
  api.refuse('DELETE', /B$/, 503, 'unavailable', 'No leader.', ({ query }) => !query.dry_run);
  await onAll('Delete');
  await confirm('delete 3');
  await screen.findByText('1 done, 1 skipped, 1 unconfirmed');
  expect(writes(api)).toEqual(['DELETE /streams/B', 'DELETE /streams/C']);
});

it.each(['Purge', 'Delete'])('%s spares a stream that changed after the check', async (verb) => {
  const { state } = renderApp(`${A}/streams`, withStreams({ A: {}, B: {} }));
  await onAll(verb);
  await screen.findByText('2 ready');
  found(state.streams.get('A')).version += 1;
  await confirm(`${verb.toLowerCase()} 2`);
  await screen.findByText('1 done, 1 failed');
  expect(items()[0]).toBe('AFailedIt was changed or created again after the check.');
});

it('skips a stream that was deleted meanwhile', async () => {
  const { api } = renderApp(`${A}/streams`, withStreams({ A: {}, B: {}, C: {} }));
  api.refuse('GET', /streams\/A$/, 410, 'deleted_recoverable', 'POST brings it back.');
  api.refuse('DELETE', /B$/, 404, 'not_found', 'Not found.', ({ query }) => !query.dry_run);
  await onAll('Delete');
  await confirm('delete 2');
  await screen.findByText('1 done, 2 skipped');
  expect(items().slice(0, 2)).toEqual(['ASkippedIt was deleted meanwhile.', 'BSkippedIt was deleted meanwhile.']);
});

it('deletes a selection permanently, living or deleted', async () => {
  const { state } = renderApp(`${A}/streams`, withStreams({ A: {}, B: {}, C: {} }));
  await tick('Select A');
  await press('Permanently delete');
  await screen.findByText(/No undo/);
  await confirm('permanently delete 1');
  await press('Close');
  await onAll('Delete');
  await confirm('delete 2');
  await press('Close');
  expect([...state.deletedStreams.keys()]).toEqual(['B', 'C']);

  fireEvent.click(await screen.findByText('2 deleted, still counted in the limits'));
  await screen.findByText('Deleted streams and buckets', { selector: 'caption' });
  await onAll('Permanently delete');
  await confirm('permanently delete 2');
  await screen.findByText('2 done');
  expect(state.deletedStreams.size).toBe(0);
});

it('stops before the next item', async () => {
  const { api, state } = renderApp(`${A}/streams`, withStreams({ A: {}, B: {} }));
  api.refuse('DELETE', /A$/, 429, 'rate_limited', 'Wait.', ({ query }) => !query.dry_run);
  await onAll('Delete');
  await confirm('delete 2');
  await press('Stop');
  await screen.findByText('1 skipped, 1 failed');
  expect(state.streams.size).toBe(2);
});

it('gives up on a rate limit that does not end', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const call = vi.fn(() => Promise.reject(fromProblem(429, null, null)));
  const ended = withinRateLimit(call, new AbortController().signal, vi.fn()).catch((error: unknown) => error);
  await vi.runAllTimersAsync();
  expect(await ended).toMatchObject({ status: 429 });
  expect(call).toHaveBeenCalledTimes(7);
});

it("pauses, resumes and deletes consumers, but not a connector's", async () => {
  const state = withStreams({ A: { retention: 'interest' } });
  for (const name of ['w', `connector-${CONNECTOR.id}`])
    found(state.streams.get('A')).consumers.set(name, makeConsumer('A', name));
  const { api } = renderApp(`${A}/consumers`, state);
  for (const verb of ['Pause', 'Resume']) {
    await onAll(verb);
    await screen.findByText('1 ready, 1 skipped');
    await press(`${verb} 1 consumer`);
    await press('Close');
  }
  await onAll('Delete');
  await screen.findByText(/412 not yet delivered.*The stream loses/);
  await confirm('delete 1');
  await press('Close');
  const path = '/streams/A/consumers/w';
  expect(writes(api)).toEqual([`POST ${path}/actions/pause`, `POST ${path}/actions/resume`, `DELETE ${path}`]);
});

it('pauses and deletes connectors', async () => {
  const { state } = renderApp(`${A}/connectors`, { ...emptyState(), connectors: [structuredClone(CONNECTOR)] });
  await onAll('Pause');
  await press('Pause 1 connector');
  await press('Close');
  expect(state.connectors).toMatchObject([{ paused: true }]);
  await onAll('Delete');
  await confirm('delete 1');
  await press('Close');
  expect(state.connectors).toEqual([]);
});

it('does not delete a bucket that a filter has hidden', async () => {
  const { state } = renderApp(`${A}/kv`, freightState());
  await tick('Select all shown');
  fireEvent.change(screen.getByLabelText('Filter by name'), { target: { value: 'sess' } });
  await press('Delete');
  await confirm('delete 1');
  await press('Close');
  expect([...state.access.kv.keys()]).toEqual(['settings']);
});

it('blocks the actions for a role that only reads', async () => {
  const state = withStreams({ A: {} });
  state.access.permissions = ['streams:read'];
  renderApp(`${A}/streams`, state);
  await tick('Select A');
  await waitFor(() => expect(screen.getByText('Delete').getAttribute('aria-disabled')).toBe('true'));
});
