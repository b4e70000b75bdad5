import { dateTime, rate, type Zone } from '../lib/format';
import type { MetricHistory } from './api';
import type { ChartSpec } from './specs';

/** One step of a chart. The lists follow the chart's lines, and null is a gap. */
export interface Point {
  time: number;
  mean: (number | null)[];
  peak: (number | null)[];
}

const HOUR = 3_600_000;
const TICK_STEPS = [1 / 60, 1 / 12, 0.25, 0.5, 1, 2, 4, 6, 12, 24, 48, 120, 168].map((hours) => hours * HOUR);

/** A limit further above the values is named but not drawn, since it would flatten them. */
const LIMIT_DRAWN_WITHIN = 20;

export function pointsOf(history: MetricHistory, { lines }: ChartSpec): Point[] {
  const from = Date.parse(history.from);
  const step = history.step_seconds * 1000;
  const values = lines.map(({ metric }) => history.metrics[metric]);
  return Array.from({ length: Math.round((Date.parse(history.to) - from) / step) }, (_, at) => ({
    time: from + at * step,
    mean: values.map((line) => line?.mean[at] ?? null),
    peak: values.map((line) => line?.peak[at] ?? null),
  }));
}

export const isKnown = (point: Point) => point.mean.some((value) => value !== null);

export function highest(points: readonly Point[], part: 'mean' | 'peak'): number {
  return Math.max(0, ...points.flatMap((point) => point[part].map((value) => value ?? 0)));
}

export function drawnLimit(points: readonly Point[], limit: number | undefined): number | null {
  return limit !== undefined && limit > 0 && limit <= highest(points, 'peak') * LIMIT_DRAWN_WITHIN ? limit : null;
}

/** At most `most` round times of the zone between two times. */
export function timeTicks(from: number, to: number, most: number, zone: Zone): number[] {
  const step = TICK_STEPS.find((length) => (to - from) / length < most) ?? 240 * HOUR;
  const offset = zone === 'utc' ? 0 : new Date(to).getTimezoneOffset() * 60_000;
  const ticks: number[] = [];
  for (let time = Math.ceil((from - offset) / step) * step + offset; time <= to; time += step) ticks.push(time);
  return ticks;
}

/** 2026-11-30 09:42 */
export function minuteOf(time: number, zone: Zone): string {
  return dateTime(new Date(time).toISOString(), zone).slice(0, 16);
}

/** The day at midnight and in long ranges, else the time of day. */
export function tickLabel(time: number, length: number, zone: Zone): string {
  const text = minuteOf(time, zone);
  return length > 120 * HOUR || text.endsWith('00:00') ? text.slice(5, 10) : text.slice(11);
}

/** The label of a tick on an axis of rates up to `top`, which decides the unit of all ticks. */
export function rateTick(perSecond: number, top: number): string {
  if (top < 1) return `${Number((perSecond * 60).toPrecision(3))}/min`;
  return perSecond < 100 ? `${Number(perSecond.toPrecision(3))}/s` : rate(perSecond);
}

/** At most five ticks from zero to `top` or above, a power of two apart. */
export function binaryTicks(top: number): number[] {
  const step = 2 ** Math.ceil(Math.log2(Math.max(1, top / 4)));
  return Array.from({ length: Math.ceil(top / step) + 1 }, (_, i) => i * step);
}
