import { expect, it } from 'vitest';
import type { MetricHistory } from './api';
import { periodIn } from './period';
import { drawnLimit, pointsOf, rateTick, tickLabel, timeTicks } from './points';
import { trafficChart } from './specs';

const FROM = Date.parse('2026-12-01T23:00:00Z');
const bound = { used: 0, limit: 100, reached: false };
const history: MetricHistory = {
  from: '2026-12-01T23:00:00Z',
  to: '2026-12-01T23:03:00Z',
  step_seconds: 60,
  recorded: true,
  metrics: { messages_in: { mean: [0, null, 4], peak: [0, null, 5] } },
  stream_series: bound,
  consumer_series: bound,
};
const points = pointsOf(history, trafficChart(undefined));

it('keeps a gap apart from zero', () => {
  expect(points.map((point) => [point.time - FROM, point.mean[0]])).toEqual([
    [0, 0],
    [60_000, null],
    [120_000, 4],
  ]);
});

it('draws a limit only where it leaves the values readable', () => {
  expect([100, 101, -1, undefined].map((limit) => drawnLimit(points, limit))).toEqual([100, null, null, null]);
});

it('marks round times, and midnight with its day', () => {
  const length = 3 * 3_600_000;
  const ticks = timeTicks(FROM + 60_000, FROM + length, 4, 'utc');
  expect(ticks.map((time) => tickLabel(time, length, 'utc'))).toEqual(['12-02', '01:00', '02:00']);
});

it('ignores a period in the address that it cannot read', () => {
  expect([{ range: '5y' }, { from: 'soon', to: history.to }, { range: '7d' }].map(periodIn)).toEqual([
    undefined,
    undefined,
    { range: '7d' },
  ]);
});

it('labels an axis of rates in one unit', () => {
  expect([0.06, 0.12, 0.18].map((tick) => rateTick(tick, 0.17))).toEqual(['3.6/min', '7.2/min', '10.8/min']);
  expect([0.45, 13.5, 1500].map((tick) => rateTick(tick, 1400))).toEqual(['0.45/s', '13.5/s', '1,500/s']);
});
