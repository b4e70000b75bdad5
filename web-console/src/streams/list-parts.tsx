import { IconFilter } from '@tabler/icons-react';
import type { Health, SampleInfo } from '../api/health';
import { fromNow, rate } from '../lib/format';
import { lagLevel, lagTime, toneOf } from '../lib/lag';
import { useNow } from '../lib/use-now';
import type { Column, Sort } from '../ui/DataTable';
import { LevelTube } from '../ui/LevelTube';
import { StateMark } from '../ui/StateMark';

/** The order that an address names, if a column has it. */
export function sortIn<Row>(text: string | undefined, columns: readonly Column<Row>[]): Sort | undefined {
  const id = text?.replace(/^-/, '');
  return id && columns.some((column) => column.id === id && column.sortFirst) ? { id, desc: id !== text } : undefined;
}

export const sortText = ({ id, desc }: Sort) => `${desc ? '-' : ''}${id}`;

export const rateText = (perSecond: number | null) => (perSecond === null ? '–' : rate(perSecond));

/** A figure that steps back when it is zero. */
export function Figure({ children }: { children: string }) {
  return <span className={/^(0|0\/s|0 B|–)$/.test(children) ? 'ink3' : undefined}>{children}</span>;
}

/** A row's name with its mark, and below it the verdict when there is trouble. */
export function NameCell({ health, stale, children }: { health: Health; stale: boolean; children: React.ReactNode }) {
  return (
    <>
      <span className="line">
        <StateMark state={stale ? 'stale' : health.state} hidden={stale ? 'Old value' : health.message} />
        {children}
      </span>
      {health.state === 'steady' ? null : (
        <div className="tiny ink3" style={{ padding: '0 0 4px 20px' }} aria-hidden="true">
          {health.message}
        </div>
      )}
    </>
  );
}

export function LagCell({ row }: { row: { lag_messages: string | null; lag_seconds: number | null; health: Health } }) {
  const tone = toneOf(row.health);
  return (
    <span className="line nowrap" style={{ justifyContent: 'flex-end' }}>
      {row.lag_messages === '0' ? <span className="ink3">no backlog</span> : lagTime(row)}
      <span className="from-desk" style={{ width: 44 }}>
        <LevelTube thin percent={lagLevel(row)} tone={tone ?? 'water'} />
      </span>
    </span>
  );
}

interface FilterProps {
  label: string;
  placeholder: string;
  value: string;
  onChange: (text: string) => void;
  ref?: React.Ref<HTMLInputElement>;
}

export function TextFilter({ label, placeholder, value, onChange, ref }: FilterProps) {
  return (
    <label className="input quiet fill" style={{ width: 250 }}>
      <IconFilter size={15} stroke={1.6} aria-hidden="true" />
      <span className="vh">{label}</span>
      <input ref={ref} placeholder={placeholder} value={value} onChange={(event) => onChange(event.target.value)} />
    </label>
  );
}

/** Says when the rows are not live, or not all there are. */
export function SampleWords({ sample }: { sample: SampleInfo }) {
  const now = useNow(2_000);
  if (sample.live && sample.complete) return null;
  return (
    <span>
      {sample.live ? '' : `Sampled ${fromNow(sample.taken_at, now)}, as this account is large. `}
      {sample.complete ? '' : 'Not every stream and consumer was read.'}
    </span>
  );
}

/** An address's parameters after a change, without the empty ones. */
export function changed<Search extends object>(
  search: Search,
  change: { [K in keyof Search]?: Search[K] | undefined },
): Search {
  return Object.fromEntries(
    Object.entries({ ...search, ...change }).filter(([, value]) => value !== undefined && value !== ''),
  ) as Search;
}
