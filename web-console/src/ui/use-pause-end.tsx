import { useState } from 'react';
import { dateTime } from '../lib/format';
import { usePrefs } from '../lib/prefs';
import { andThen, problemOf, type Reading, value, valueOf, wrong } from '../lib/typed/reading';
import { type Clock, readTime } from '../lib/typed/time';
import { useNow } from '../lib/use-now';
import { Choice } from './Field';
import { TimeField } from './TypedFields';

const SPANS = { '10m': 600_000, '1h': 3_600_000, '24h': 86_400_000 } as const;
type Span = keyof typeof SPANS | 'until';

/** The moment that a choice stands for. */
function pauseEnd(span: Span, typed: string, clock: Clock): Reading<string> {
  if (span !== 'until') return value(new Date(clock.now + SPANS[span]).toISOString());
  return andThen(readTime(typed, clock), (at) =>
    Date.parse(at) > clock.now ? value(at) : wrong(`${dateTime(at, clock.zone)} is not a time to come.`),
  );
}

/** The fields that choose the end of a pause. `until` is null while they hold no future time. */
export function usePauseEnd() {
  const { zone } = usePrefs();
  const now = useNow(1_000);
  const [span, setSpan] = useState<Span>('1h');
  const [typed, setTyped] = useState('');
  const reading = pauseEnd(span, typed, { zone, now });
  const until = valueOf(reading);
  const fields = (
    <>
      {' '}
      <Choice
        label="For"
        short
        value={span}
        onChange={setSpan}
        options={[
          { value: '10m', label: '10 min' },
          { value: '1h', label: '1 h' },
          { value: '24h', label: '24 h' },
          { value: 'until', label: 'Until' },
        ]}
      />
      {span === 'until' ? (
        <TimeField
          label="Time"
          value={typed}
          onChange={setTyped}
          error={problemOf(reading)}
          placeholder="tomorrow 09:00"
        />
      ) : null}
    </>
  );
  return { span, until, fields };
}
