import { useEffect, useEffectEvent, useRef, useState } from 'react';
import { type ApiError, asApiError, fromProblem, offline } from './error';
import type { components } from './schema';

type Line<Row> = Omit<components['schemas']['MessageTail'], 'data'> & { data: Row[] };

/** Opens the answer of a tail, behind `position` when there is one. */
export type OpenTail = (position: string | null, signal: AbortSignal) => Promise<ReadableStream<Uint8Array>>;

export const TAIL_ROWS = 100;
export const IDLE_MINUTES = 15;

interface Counts {
  shown: number;
  dropped: number;
  removed: number;
}

interface Seen<Row> extends Counts {
  /** The newest first. `id` counts the rows shown. */
  rows: { id: string; value: Row }[];
}

type Status = { state: 'connecting' | 'live' | 'paused' | 'idle' } | { state: 'ended'; error: ApiError };

export interface Tail<Row> extends Seen<Row> {
  status: Status;
  pause: () => void;
  resume: () => void;
}

async function* lines<Row>(stream: ReadableStream<Uint8Array>): AsyncGenerator<Line<Row>> {
  const reader = stream.getReader();
  const decoder = new TextDecoder();
  let rest = '';
  for (;;) {
    const read = await reader.read().catch(() => Promise.reject(offline()));
    if (read.done) return;
    const whole = (rest + decoder.decode(read.value, { stream: true })).split('\n');
    rest = whole.pop() ?? '';
    for (const line of whole) yield JSON.parse(line) as Line<Row>;
  }
}

function withLine<Row>(seen: Seen<Row>, line: Line<Row>, before: Counts): Seen<Row> {
  const added = line.data.map((value, at) => ({ id: String(seen.shown + at), value }));
  return {
    rows: added.length ? [...added.reverse(), ...seen.rows].slice(0, TAIL_ROWS) : seen.rows,
    shown: seen.shown + added.length,
    dropped: seen.dropped + line.dropped - before.dropped,
    removed: seen.removed + line.removed - before.removed,
  };
}

const NOTHING: Counts = { shown: 0, dropped: 0, removed: 0 };

/** Follows a tail while its component is mounted and somebody is at the page. Give the component a key to start anew. */
export function useTail<Row>(open: OpenTail): Tail<Row> {
  const [seen, setSeen] = useState<Seen<Row>>({ rows: [], ...NOTHING });
  const [status, setStatus] = useState<Status>({ state: 'connecting' });
  const position = useRef<string | null>(null);
  const connect = useEffectEvent((signal: AbortSignal) => open(position.current, signal));
  const running = status.state === 'connecting' || status.state === 'live';

  useEffect(() => {
    if (!running) return undefined;
    const controller = new AbortController();
    const { signal } = controller;
    let touched = Date.now();
    for (const type of ['pointermove', 'pointerdown', 'keydown', 'wheel']) {
      window.addEventListener(type, () => (touched = Date.now()), { signal, passive: true });
    }
    const follow = async (): Promise<Status> => {
      for (;;) {
        let last: Line<Row> | null = null;
        for await (const line of lines<Row>(await connect(signal))) {
          if (signal.aborted) break;
          const before = last ?? NOTHING;
          if (!last) setStatus({ state: 'live' });
          last = line;
          position.current = line.position;
          if (line.data.length || line.dropped !== before.dropped || line.removed !== before.removed) {
            setSeen((old) => withLine(old, line, before));
          }
          if (Date.now() - touched > IDLE_MINUTES * 60_000) return { state: 'idle' };
        }
        if (!last?.end) throw offline();
        if (last.end.code !== 'duration_over') throw fromProblem(200, last.end as ApiError['problem'], null);
      }
    };
    void follow()
      .catch((error: unknown): Status => ({ state: 'ended', error: asApiError(error) }))
      .then((next) => (signal.aborted ? undefined : setStatus(next)));
    return () => controller.abort();
  }, [running]);

  return {
    ...seen,
    status,
    pause: () => setStatus({ state: 'paused' }),
    resume: () => setStatus({ state: 'connecting' }),
  };
}
