import type { Stream } from '../api/types';
import { dateTime } from '../lib/format';
import { usePrefs } from '../lib/prefs';
import { readSequence } from '../lib/typed/count';
import { problemOf, valueOf } from '../lib/typed/reading';
import { readTime } from '../lib/typed/time';
import { useNow } from '../lib/use-now';
import type { StreamSearch } from './search';
import { Views } from '../ui/Field';
import { useTyped } from './FilterForm';

const STARTS = [
  { value: 'latest', label: 'Latest' },
  { value: 'live', label: 'Live' },
  { value: 'first', label: 'First' },
  { value: 'sequence', label: 'Sequence' },
  { value: 'time', label: 'Time' },
  { value: 'subjects', label: 'Last per subject' },
] as const;

/** The controls that say where a stream's list begins, and what is wrong with their text. */
export function useStartControls(stream: Stream, search: StreamSearch, go: (change: StreamSearch) => void) {
  const { zone } = usePrefs();
  const now = useNow(10_000);
  const byTime = search.from === 'time';
  const hasField = byTime || search.from === 'sequence';
  const inAddress = byTime ? (search.time ? dateTime(search.time, zone) : '') : (search.seq ?? '');
  const [text, setText] = useTyped(inAddress);
  const reading = byTime ? readTime(text, { zone, now }) : readSequence(text);
  const problem = hasField ? problemOf(reading) : undefined;
  const apply = () => {
    const start = valueOf(reading);
    if (start && text !== inAddress) go(byTime ? { time: start } : { seq: start });
  };
  const choose = (from: (typeof STARTS)[number]['value']) =>
    go({
      from: from === 'latest' ? undefined : from,
      seq: from === 'sequence' ? (search.seq ?? stream.state.first_seq) : undefined,
      time: from === 'time' ? (search.time ?? new Date(now - (now % 60_000) - 3_600_000).toISOString()) : undefined,
    });

  const controls = (
    <>
      <Views label="Start from" value={search.from ?? 'latest'} options={STARTS} onChange={choose} />
      {hasField ? (
        <form
          onSubmit={(event) => {
            event.preventDefault();
            apply();
          }}
        >
          <label className={problem ? 'input mono start-box wrong' : 'input mono start-box'}>
            <span className="vh">{byTime ? 'From time' : 'From sequence'}</span>
            <input
              inputMode={byTime ? 'text' : 'numeric'}
              value={text}
              placeholder={byTime ? '2026-11-30 09:00' : 'sequence'}
              aria-invalid={problem ? true : undefined}
              onChange={(event) => setText(event.target.value)}
              onBlur={apply}
            />
          </label>
        </form>
      ) : null}
    </>
  );
  return { controls, problem };
}
