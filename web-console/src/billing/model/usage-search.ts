import { DAY, HOUR, isDay, monthStart } from './calendar';
import { isMeter, type Meter } from './meters';

export const RANGES = {
  month: 'This month',
  'last-month': 'Last month',
  '24h': 'Last 24 hours',
  '7d': 'Last 7 days',
  '12m': 'Last 12 months',
} as const;
export type Range = keyof typeof RANGES;

const GRANULARITIES = ['hour', 'day', 'month'] as const;
export type Granularity = (typeof GRANULARITIES)[number];

/** The state of the usage explorer in its address. `from` and `to` are days, both included, and replace `range`. */
export interface UsageSearch {
  meter?: Meter;
  range?: Range;
  from?: string;
  to?: string;
  granularity?: Granularity;
  group?: 'project' | 'account';
}

/** Every key is present, so that the router drops a value that is not valid. */
export function usageSearch(search: Record<string, unknown>): UsageSearch {
  const { from, to } = search;
  const days = isDay(from) && isDay(to);
  return {
    meter: isMeter(search.meter) ? search.meter : undefined,
    range: (Object.keys(RANGES) as Range[]).find((range) => range === search.range),
    from: days ? from : undefined,
    to: days ? to : undefined,
    granularity: GRANULARITIES.find((granularity) => granularity === search.granularity),
    group: search.group === 'project' || search.group === 'account' ? search.group : undefined,
  };
}

/** Milliseconds; `to` is exclusive. */
export interface UsageWindow {
  from: number;
  to: number;
  granularity: Granularity;
}

function bounds(search: UsageSearch, now: number): [number, number, Granularity] {
  if (search.from && search.to) return [Date.parse(search.from), Date.parse(search.to) + DAY, 'day'];
  const endOf = (unit: number) => (Math.floor(now / unit) + 1) * unit;
  switch (search.range) {
    case '24h':
      return [endOf(HOUR) - DAY, endOf(HOUR), 'hour'];
    case '7d':
      return [endOf(DAY) - 7 * DAY, endOf(DAY), 'day'];
    case 'last-month':
      return [monthStart(now, -1), monthStart(now), 'day'];
    case '12m':
      return [monthStart(now, -11), monthStart(now, 1), 'month'];
    default:
      return [monthStart(now), monthStart(now, 1), 'day'];
  }
}

export function usageWindow(search: UsageSearch, now: number): UsageWindow {
  const [from, to, usual] = bounds(search, now);
  return { from, to, granularity: search.granularity ?? usual };
}
