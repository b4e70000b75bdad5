import { DAY, dayText, HOUR, hourText, monthStart, monthText } from './calendar';
import type { Granularity, UsageWindow } from './usage-search';

/** The position of the hour, day or month that holds `time`, counted from the window's first. */
export function slotOf(time: number, { from, granularity }: UsageWindow): number {
  if (granularity === 'month') {
    const [at, first] = [new Date(time), new Date(from)];
    return (at.getUTCFullYear() - first.getUTCFullYear()) * 12 + at.getUTCMonth() - first.getUTCMonth();
  }
  const unit = granularity === 'hour' ? HOUR : DAY;
  return Math.floor(time / unit) - Math.floor(from / unit);
}

export function slotCount(window: UsageWindow): number {
  return slotOf(window.to - 1, window) + 1;
}

export function slotStart(slot: number, { from, granularity }: UsageWindow): number {
  if (granularity === 'month') return monthStart(from, slot);
  const unit = granularity === 'hour' ? HOUR : DAY;
  return (Math.floor(from / unit) + slot) * unit;
}

export function slotText(time: number, granularity: Granularity): string {
  return { hour: hourText, day: dayText, month: monthText }[granularity](time);
}

/** The top of an axis: the least round multiple of `unit` that holds `most` and has a round half. */
export function axisTop(most: bigint, unit = 1n): bigint {
  for (let power = unit; ; power *= 10n) {
    const top = [2n, 4n, 6n, 8n, 10n, 12n, 16n, 20n, 30n]
      .map((digit) => digit * power)
      .find((candidate) => candidate >= most);
    if (top) return top;
  }
}
