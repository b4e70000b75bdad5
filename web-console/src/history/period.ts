export const RANGES = ['1h', '6h', '24h', '7d', '30d'] as const;

export type Range = (typeof RANGES)[number];

/** Up to now, or between two times. */
export type Period = { range: Range } | { from: string; to: string };

export const DEFAULT_PERIOD: Period = { range: '6h' };

const isTime = (value: unknown): value is string => typeof value === 'string' && !Number.isNaN(Date.parse(value));

/** The period in an address; undefined when it names none. */
export function periodIn({ range, from, to }: { range?: unknown; from?: unknown; to?: unknown }): Period | undefined {
  if (isTime(from) && isTime(to)) return { from, to };
  const known = RANGES.find((one) => one === range);
  return known && { range: known };
}
