import { useMemo } from 'react';
import type { Stream } from '../api/types';
import { big, bytes, count, dateTime, fromNow, rate, span } from '../lib/format';
import { usePrefs } from '../lib/prefs';
import { fullness } from '../lib/stream-words';
import { useNow } from '../lib/use-now';
import { useRates } from '../lib/use-rates';
import { LevelTube } from '../ui/LevelTube';
import { StateMark } from '../ui/StateMark';

/** One line with what a stream holds, receives and has lost. */
export function StreamLevel({ stream, readAt }: { stream: Stream; readAt: number }) {
  const { name, state } = stream;
  const now = useNow(5_000);
  const sequences = useMemo(() => new Map([[name, big(state.last_seq)]]), [name, state.last_seq]);
  const inflow = useRates(`streams/${stream.account_id}`, sequences, readAt)(name);
  const percent = fullness(stream)?.percent;
  const empty = state.messages === '0';
  return (
    <section className="stream-level line wrap small ink2" aria-label={`Contents of ${name}`}>
      {empty ? (
        <span>Empty</span>
      ) : (
        <span title={`Sequences ${count(state.first_seq)} to ${count(state.last_seq)}`}>
          <b>{count(state.messages)}</b> {state.messages === '1' ? 'message' : 'messages'}, <b>{bytes(state.bytes)}</b>
        </span>
      )}
      {percent ? (
        <span className="line">
          <LevelTube percent={percent} />
          {percent < 1 ? 'under 1' : Math.floor(percent)}% full
        </span>
      ) : null}
      {!empty && state.first_time && state.last_time ? (
        <span>
          Oldest {span(now - Date.parse(state.first_time))} ago, newest {fromNow(state.last_time, now)}
        </span>
      ) : null}
      {inflow ? <span>{rate(inflow)} in</span> : null}
      {stream.status ? <Losses status={stream.status} /> : null}
    </section>
  );
}

/** Publishers are not told about these losses. */
function Losses({ status }: { status: NonNullable<Stream['status']> }) {
  const { zone } = usePrefs();
  const since = status.counted_since ? `Counted since ${dateTime(status.counted_since, zone)}` : undefined;
  return (
    <>
      {status.discarded === '0' ? null : <span title={since}>Discarded by limits: {count(status.discarded)}</span>}
      {status.refused_without_reply === '0' ? null : (
        <span title={since}>
          <StateMark state="watch" className="wrap-words">
            Rejected fire-and-forget publishes: {count(status.refused_without_reply)}
          </StateMark>
        </span>
      )}
    </>
  );
}
