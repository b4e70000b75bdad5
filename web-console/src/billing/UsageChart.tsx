import { useId, useState } from 'react';
import { METERS, type Meter } from './model/meters';
import { slotCount, slotOf, slotStart, slotText } from './model/usage-chart';
import type { UsageWindow } from './model/usage-search';
import { share } from '../lib/format';

export interface Point {
  time: number;
  quantity: bigint;
  estimated: boolean;
}

interface Props {
  name: string;
  meter: Meter;
  window: UsageWindow;
  points: readonly Point[];
  /** The top of the axis, shared by the charts of one page. */
  top: bigint;
  low?: boolean;
}

function finding({ name, meter, window, points }: Props): string {
  const peak = points.reduce<Point | null>(
    (most, point) => (most && most.quantity >= point.quantity ? most : point),
    null,
  );
  if (!peak) return `${name}: no use`;
  const highest = `${METERS[meter].rounded(peak.quantity)} at ${slotText(peak.time, window.granularity)}`;
  const estimated = points.filter((point) => point.estimated).length;
  return `${name} by ${window.granularity}: highest ${highest}${estimated ? `, ${estimated} estimated` : ''}`;
}

/** One bar for each hour, day or month. Positions are percentages, so it fits any width without measuring. */
export function UsageChart(props: Props) {
  const { meter, window, points, top, low } = props;
  const hatch = useId();
  const [pointed, setPointed] = useState<number | null>(null);
  const slots = slotCount(window);
  const { rounded } = METERS[meter];
  const label = (slot: number) => slotText(slotStart(slot, window), window.granularity);
  const gap = slots > 100 ? 0 : 0.12;
  const under = points.find((point) => slotOf(point.time, window) === pointed);

  const point = (event: React.PointerEvent<SVGSVGElement>) => {
    const { left, width } = event.currentTarget.getBoundingClientRect();
    setPointed(Math.max(0, Math.min(slots - 1, Math.floor(((event.clientX - left) / width) * slots))));
  };
  return (
    <div className={low ? 'chart low' : 'chart'} role="img" aria-label={finding(props)}>
      <div className="chart-readout small">
        {pointed === null
          ? null
          : `${label(pointed)}: ${under ? rounded(under.quantity) : 'no use'}${under?.estimated ? ', estimated' : ''}`}
      </div>
      <div className="chart-y">
        {[top, top / 2n, 0n].map((tick) => (
          <span key={tick}>{tick ? rounded(tick) : 0}</span>
        ))}
      </div>
      <svg
        onPointerMove={point}
        onPointerDown={point}
        onPointerLeave={(event) => event.pointerType === 'mouse' && setPointed(null)}
      >
        <pattern id={hatch} width="5" height="5" patternUnits="userSpaceOnUse" patternTransform="rotate(45)">
          <rect width="2" height="5" fill="var(--water-fill)" />
        </pattern>
        {pointed === null ? null : (
          <rect x={`${(pointed / slots) * 100}%`} width={`${100 / slots}%`} height="100%" fill="var(--picked)" />
        )}
        {['0%', '50%', '100%'].map((y) => (
          <line key={y} x2="100%" y1={y} y2={y} stroke={y === '100%' ? 'var(--wall)' : 'var(--line)'} />
        ))}
        {points.map(({ time, quantity, estimated }) => {
          const height = quantity > 0n ? Math.max(1, share(quantity, top) ?? 0) : 0;
          return (
            <rect
              key={time}
              x={`${((slotOf(time, window) + gap) / slots) * 100}%`}
              width={`${((1 - 2 * gap) / slots) * 100}%`}
              y={`${100 - height}%`}
              height={`${height}%`}
              fill={estimated ? `url(#${hatch})` : 'var(--water-fill)'}
              stroke={estimated ? 'var(--ink)' : undefined}
            />
          );
        })}
      </svg>
      <div className="chart-x">
        <span>{label(0)}</span>
        {slots > 2 ? <span className="from-desk">{label(Math.floor(slots / 2))}</span> : null}
        {slots > 1 ? <span>{label(slots - 1)}</span> : null}
      </div>
    </div>
  );
}
