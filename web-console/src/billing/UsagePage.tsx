import { useNavigate, useSearch } from '@tanstack/react-router';
import { useState } from 'react';
import { useSummary, useUsage } from './api';
import type { UsageSeries } from './billing-types';
import { isDay, isoDay } from './model/calendar';
import { METERS, type Meter, rawQuantity } from './model/meters';
import { axisTop, slotText } from './model/usage-chart';
import { type Range, RANGES, type UsageSearch, usageWindow, type UsageWindow } from './model/usage-search';
import { count } from '../lib/format';
import { Button } from '../ui/Button';
import { Choice } from '../ui/Field';
import { More, PlainField, SelectField } from '../ui/FormFields';
import { Section } from '../ui/Page';
import { Empty } from '../ui/states';
import { Exact } from '../ui/Tip';
import { BillingHead, BillingRead } from './parts';
import { QuantityTable } from './QuantityTable';
import { UsageChart } from './UsageChart';
import { useOrg } from './use-org';

const CHARTS_AT_ONCE = 6;
const METER_OPTIONS = Object.entries(METERS).map(([value, { name }]) => ({ value, label: name }));
const RANGE_OPTIONS = Object.entries({ ...RANGES, days: 'Chosen days' }).map(([value, label]) => ({ value, label }));
const GRANULARITIES = [
  { value: 'hour', label: 'Hour' },
  { value: 'day', label: 'Day' },
  { value: 'month', label: 'Month' },
] as const;
const GROUPS = [
  { value: 'none', label: 'Nothing' },
  { value: 'project', label: 'Project' },
  { value: 'account', label: 'Account' },
] as const;

interface View {
  meter: Meter;
  window: UsageWindow;
  group: 'none' | 'project' | 'account';
}

/** Keeps a half-typed day to itself, so that the address only ever holds real days. */
function DayField({
  label,
  day,
  onDay,
  error,
}: {
  label: string;
  day: string;
  onDay: (day: string) => void;
  error?: string;
}) {
  const [draft, setDraft] = useState<string | null>(null);
  const change = (text: string) => {
    setDraft(text);
    if (isDay(text)) onDay(text);
  };
  return (
    <PlainField
      type="date"
      label={label}
      value={draft ?? day}
      onChange={change}
      onBlur={() => setDraft(null)}
      error={error}
    />
  );
}

function Controls({ search, view: { meter, window, group } }: { search: UsageSearch; view: View }) {
  const navigate = useNavigate({ from: '/orgs/$org/billing/usage' });
  const set = (change: UsageSearch) =>
    void navigate({ search: { ...search, ...change }, replace: true, resetScroll: false });
  const setRange = (range: string) =>
    range === 'days'
      ? set({ range: undefined, from: isoDay(window.from), to: isoDay(window.to - 1), granularity: window.granularity })
      : set({ range: range as Range, from: undefined, to: undefined, granularity: undefined });
  return (
    <div className="usage-controls">
      <SelectField
        label="Meter"
        value={meter}
        options={METER_OPTIONS}
        onChange={(name) => set({ meter: name as Meter })}
      />
      <SelectField
        label="Range"
        value={search.from ? 'days' : (search.range ?? 'month')}
        options={RANGE_OPTIONS}
        onChange={setRange}
      />
      {search.from && search.to ? (
        <>
          <DayField label="First day" day={search.from} onDay={(from) => set({ from })} />
          <DayField
            label="Last day"
            day={search.to}
            onDay={(to) => set({ to })}
            error={window.to <= window.from ? 'It is before the first day.' : undefined}
          />
        </>
      ) : null}
      <Choice
        short
        label="Interval"
        value={window.granularity}
        options={GRANULARITIES}
        onChange={(granularity) => set({ granularity })}
      />
      <Choice
        short
        label="Group by"
        value={group}
        options={GROUPS}
        onChange={(by) => set({ group: by === 'none' ? undefined : by })}
      />
    </div>
  );
}

function Charts({ series, view: { meter, window, group } }: { series: readonly UsageSeries[]; view: View }) {
  const [shown, setShown] = useState(CHARTS_AT_ONCE);
  const words = METERS[meter];
  const charts = series
    .map((one) => ({
      key: one.account_id ?? one.project_id ?? '',
      name: group === 'none' ? words.name : (one.name ?? one.account_id ?? one.project_id ?? 'Unassigned'),
      total: rawQuantity(one.total),
      points: one.points.map(({ start, quantity, estimated }) => ({
        time: Date.parse(start),
        quantity: rawQuantity(quantity),
        estimated,
      })),
    }))
    .sort((a, b) => Number(b.total - a.total));
  const points = charts.flatMap((chart) => chart.points);
  const most = points.reduce((found, point) => (point.quantity > found ? point.quantity : found), 0n);
  const top = axisTop(most, words.unit === 'byte-seconds' ? 3600n : 1n);
  return (
    <>
      {charts.slice(0, shown).map(({ key, name, total, points: own }) => (
        <Section
          key={key}
          title={<span className={group === 'none' ? undefined : 'mono'}>{name}</span>}
          aside={
            <>
              <Exact value={words.rounded(total)} exact={`${count(total)} ${words.unit}`} />{' '}
              {meter === 'connections_max' ? 'at most' : 'in all'}
            </>
          }
        >
          <UsageChart name={name} meter={meter} window={window} points={own} top={top} low={charts.length > 1} />
          <More title={`Table of ${group === 'none' ? name.toLowerCase() : name}`} open={false}>
            <QuantityTable
              caption={`${name} by ${window.granularity}`}
              meter={meter}
              rows={own.map((point) => ({ ...point, when: slotText(point.time, window.granularity) }))}
            />
          </More>
        </Section>
      ))}
      <div className="table-foot">
        {points.some((point) => point.estimated) ? (
          <span className="line">
            <i className="chart-estimated" />
            Estimated: a node's reports had a gap, so its count is spread evenly over that time.
          </span>
        ) : null}
        {charts.length > shown ? (
          <Button onClick={() => setShown(shown + CHARTS_AT_ONCE)}>Show more of {charts.length}</Button>
        ) : null}
      </div>
    </>
  );
}

function Result({ org, view }: { org: string; view: View }) {
  const query = useUsage(org, view.meter, view.window, view.group);
  const empty = (
    <Empty title="No use in this range" drawing={false}>
      <p className="ink2">Usage appears here within a minute. Choose another meter or a longer range.</p>
    </Empty>
  );
  return (
    <BillingRead
      query={query}
      what="usage"
      empty={empty}
      isEmpty={({ series }) => series.every((one) => one.points.length === 0)}
    >
      {({ series }) => <Charts series={series} view={view} />}
    </BillingRead>
  );
}

export function UsagePage() {
  const { org } = useOrg();
  const search = useSearch({ from: '/orgs/$org/billing/usage' });
  const meter = search.meter ?? 'egress_bytes';
  // Ranges count from billing's clock, which decides what this month is.
  const summary = useSummary(org);
  return (
    <>
      <BillingHead title="Usage" facts={`${METERS[meter].means} Hours and days are in UTC.`} />
      <BillingRead query={summary} what="usage">
        {({ now }) => {
          const view: View = { meter, window: usageWindow(search, Date.parse(now)), group: search.group ?? 'none' };
          return (
            <>
              <Controls search={search} view={view} />
              {view.window.to > view.window.from ? <Result org={org} view={view} /> : null}
            </>
          );
        }}
      </BillingRead>
    </>
  );
}
