import { useState } from 'react';
import { usePrefs } from '../lib/prefs';
import { valueOf } from '../lib/typed/reading';
import { readTime } from '../lib/typed/time';
import { useNow } from '../lib/use-now';
import { Views } from '../ui/Field';
import { FormDialog } from '../ui/FormDialog';
import { TimeField } from '../ui/TypedFields';
import { type Period, RANGES } from './period';
import { minuteOf } from './points';

const KEPT_MS = 30 * 86_400_000;
const NO_CALL = { busy: false, error: null, clear: () => undefined };

interface Props {
  period: Period;
  onChange: (period: Period) => void;
}

function problemOf(from: string | undefined, to: string | undefined, now: number): string | null {
  if (!from || !to) return 'Both times are needed.';
  if (Date.parse(from) >= Math.min(now, Date.parse(to))) return 'It must begin before now and before its end.';
  return Date.parse(to) < now - KEPT_MS ? 'History is kept for 30 days.' : null;
}

function BetweenDialog({ period, onChange, onClose }: Props & { onClose: () => void }) {
  const { zone } = usePrefs();
  const now = useNow(1_000);
  const [fromText, setFrom] = useState('from' in period ? minuteOf(Date.parse(period.from), zone) : '2h ago');
  const [toText, setTo] = useState(minuteOf('to' in period ? Date.parse(period.to) : now, zone));
  const from = valueOf(readTime(fromText, { zone, now })) ?? undefined;
  const to = valueOf(readTime(toText, { zone, now })) ?? undefined;
  const submit = () => {
    if (from && to) onChange({ from, to });
    onClose();
  };
  return (
    <FormDialog
      opened
      onClose={onClose}
      title="Choose a time range"
      act="Show range"
      blocked={problemOf(from, to, now)}
      call={NO_CALL}
      onSubmit={submit}
    >
      <TimeField label="From" value={fromText} onChange={setFrom} />
      <TimeField label="To" value={toText} onChange={setTo} />
    </FormDialog>
  );
}

export function PeriodPicker({ period, onChange }: Props) {
  const [choosing, setChoosing] = useState(false);
  return (
    <>
      <Views
        label="Time range"
        value={'range' in period ? period.range : 'between'}
        onChange={(value) => (value === 'between' ? setChoosing(true) : onChange({ range: value }))}
        options={[
          ...RANGES.map((range) => ({ value: range, label: range.replace(/\D/, ' $&') })),
          { value: 'between' as const, label: 'Other' },
        ]}
      />
      {choosing ? <BetweenDialog period={period} onChange={onChange} onClose={() => setChoosing(false)} /> : null}
    </>
  );
}
