import { replaceEqualDeep } from '@tanstack/react-query';
import { memo } from 'react';
import { Area, AreaChart, CartesianGrid, ReferenceLine, Tooltip, XAxis, YAxis } from 'recharts';
import { rate } from '../lib/format';
import { usePrefs } from '../lib/prefs';
import type { ChartSpec } from './specs';
import { binaryTicks, drawnLimit, highest, minuteOf, type Point, rateTick, tickLabel, timeTicks } from './points';
import { STROKES } from './strokes';

const MOST_TICKS = 7;
const TICK = { fill: 'var(--ink-3)' };

/** A value between two gaps has no line, so it gets a dot. */
function loneDot(points: readonly Point[], line: number, colour: string) {
  const known = (at: number) => (points[at]?.mean[line] ?? null) !== null;
  const lone = (at: number) => known(at) && !known(at - 1) && !known(at + 1);
  if (!points.some((_, at) => lone(at))) return false;
  return function Dot({ cx, cy, index }: { cx?: number | undefined; cy?: number | undefined; index: number }) {
    return lone(index) ? <circle key={index} cx={cx} cy={cy} r={2.5} fill={colour} /> : null;
  };
}

function Readout({ point, spec }: { point: Point | undefined; spec: ChartSpec }) {
  const { zone } = usePrefs();
  return (
    <div className="time-chart-readout" role="status" hidden={!point}>
      <b>{point ? minuteOf(point.time, zone) : null}</b>
      {spec.lines.map((line, i) => {
        const mean = point?.mean[i] ?? null;
        const peak = point?.peak[i] ?? null;
        const shown = mean === null ? 'no data' : spec.show(mean);
        return (
          <div key={line.metric}>
            {line.label} {shown}
            {peak !== null && spec.show(peak) !== shown ? `, peak ${spec.show(peak)}` : ''}
          </div>
        );
      })}
    </div>
  );
}

/** The drawing of a chart. This module holds the chart library and is loaded on demand. */
function Plot({ points, spec }: { points: Point[]; spec: ChartSpec }) {
  const { zone } = usePrefs();
  const from = points[0]?.time ?? 0;
  const to = points.at(-1)?.time ?? 0;
  const limit = drawnLimit(points, spec.limit);
  const flat = highest(points, 'mean') === 0;
  const top = Math.max(highest(points, 'mean'), limit ?? 0);
  const ticks = spec.binary ? binaryTicks(top) : null;
  const tickText = (value: number) => (spec.show === rate ? rateTick(value, top) : spec.show(value));
  return (
    <AreaChart
      responsive
      width="100%"
      height="100%"
      data={points}
      margin={{ top: 14, right: 16, bottom: 0, left: 0 }}
      aria-label={`${spec.title}. The arrow keys move through the times.`}
    >
      <CartesianGrid vertical={false} stroke="var(--line)" />
      <XAxis
        dataKey="time"
        type="number"
        domain={[from, to]}
        ticks={timeTicks(from, to, MOST_TICKS, zone)}
        tickFormatter={(time: number) => tickLabel(time, to - from, zone)}
        stroke="var(--line-2)"
        tick={TICK}
      />
      <YAxis
        width={72}
        axisLine={false}
        tickLine={false}
        tick={TICK}
        tickCount={4}
        allowDecimals={spec.show === rate}
        tickFormatter={(value: number) => (value === 0 ? '0' : tickText(value).replaceAll(' ', '\u00a0'))}
        {...(flat ? { domain: [0, 1], ticks: [0] } : ticks ? { domain: [0, Math.max(...ticks)], ticks } : {})}
      />
      <Tooltip
        isAnimationActive={false}
        filterNull={false}
        cursor={{ stroke: 'var(--wall)' }}
        content={({ active, label }) => (
          <Readout point={active ? points.find((point) => point.time === label) : undefined} spec={spec} />
        )}
      />
      {spec.lines.map((line, i) => (
        <Area
          key={line.metric}
          name={line.label}
          dataKey={(point: Point) => point.mean[i]}
          {...STROKES[line.look]}
          strokeWidth={1.6}
          fill={line.look === 'filled' ? 'var(--water-tint)' : 'none'}
          fillOpacity={1}
          dot={loneDot(points, i, STROKES[line.look].stroke)}
          isAnimationActive={false}
        />
      ))}
      {limit === null ? null : (
        <ReferenceLine y={limit} ifOverflow="extendDomain" {...STROKES.limit} strokeWidth={1.6} />
      )}
    </AreaChart>
  );
}

// Drawing is slow, and pages render far more often than their history changes. Props are compared by value.
export default memo(Plot, (before, after) => replaceEqualDeep(before, after) === before);
