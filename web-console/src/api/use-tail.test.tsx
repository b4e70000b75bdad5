import { act, renderHook, waitFor } from '@testing-library/react';
import { expect, it, vi } from 'vitest';
import { useTail } from './use-tail';

function follow() {
  const opened: { position: string | null; signal: AbortSignal; feed: ReadableStreamDefaultController }[] = [];
  const { result } = renderHook(() =>
    useTail<string>((position, signal) =>
      Promise.resolve(new ReadableStream({ start: (feed) => void opened.push({ position, signal, feed }) })),
    ),
  );
  const line = (fields: object) =>
    new TextEncoder().encode(
      `${JSON.stringify({ data: [], dropped: 0, removed: 0, position: '1', end: null, ...fields })}\n`,
    );
  const send = (...chunks: Uint8Array[]) => chunks.forEach((chunk) => opened.at(-1)?.feed.enqueue(chunk));
  const reach = (fields: object) =>
    waitFor(() => expect(result.current).toMatchObject(fields), { interval: 5, timeout: 60_000 });
  return { result, opened, line, send, reach };
}

it('joins lines that arrive in pieces, keeps the newest hundred rows, and takes counts as totals', async () => {
  const { result, line, send, reach } = follow();
  send(line({ data: Array.from({ length: 100 }, (_, at) => `m${at}`), dropped: 3 }));
  send(...Array.from(line({ data: ['ü'], dropped: 5, removed: 1 }), (byte) => Uint8Array.of(byte)));
  await reach({ shown: 101, dropped: 5, removed: 1, status: { state: 'live' } });
  const { rows } = result.current;
  expect([rows.length, rows[0], rows.at(-1)]).toEqual([100, { id: '100', value: 'ü' }, { id: '1', value: 'm1' }]);
});

it('hangs up on a pause, resumes at its position, and ends with the reason of the server', async () => {
  const { result, opened, line, send, reach } = follow();
  send(line({ data: ['a'], position: '7' }));
  await reach({ shown: 1 });
  act(() => result.current.pause());
  act(() => result.current.resume());
  expect(opened.map(({ position, signal }) => [position, signal.aborted])).toEqual([
    [null, true],
    ['7', false],
  ]);
  send(line({ end: { code: 'not_found', detail: 'Deleted.' } }));
  opened[1]?.feed.close();
  await reach({ shown: 1, status: { state: 'ended', error: { code: 'not_found' } } });
});

it('stops after fifteen minutes without a key or a pointer', async () => {
  const now = vi.spyOn(Date, 'now').mockReturnValue(0);
  const { line, send, reach } = follow();
  now.mockReturnValue(60_000);
  window.dispatchEvent(new Event('keydown'));
  now.mockReturnValue(16 * 60_000);
  send(line({ data: ['a'] }));
  await reach({ shown: 1, status: { state: 'live' } });
  now.mockReturnValue(16 * 60_000 + 1);
  send(line({}));
  await reach({ status: { state: 'idle' } });
});
