import { lazy, Suspense, useMemo, useState } from 'react';
import { usePrefs } from '../lib/prefs';
import { type Column, DataTable } from '../ui/DataTable';
import type { MetricHistory } from './api';
import type { ChartSpec } from './specs';
import './history.css';
import { drawnLimit, isKnown, minuteOf, type Point, pointsOf } from './points';
import { STROKES } from './strokes';

const Plot = lazy(() => import('./Plot'));

function Key({ look, children }: { look: keyof typeof STROKES | null; children: React.ReactNode }) {
  return (
    <li>
      {look ? (
        <svg width="18" height="4" aria-hidden="true">
          <path d="M0 2H18" strokeWidth="2" {...STROKES[look]} />
        </svg>
      ) : null}
      {children}
    </li>
  );
}

function Values({ points, spec }: { points: readonly Point[]; spec: ChartSpec }) {
  const { zone } = usePrefs();
  const [open, setOpen] = useState(false);
  const show = (value: number | null | undefined) => (typeof value === 'number' ? spec.show(value) : 'no data');
  const columns: Column<Point>[] = [
    {
      id: 'time',
      header: zone === 'utc' ? 'From (UTC)' : 'From',
      className: 'nowrap',
      cell: (point) => minuteOf(point.time, zone),
    },
    ...spec.lines.flatMap((line, i): Column<Point>[] => [
      { id: line.metric, header: line.label, className: 'num', cell: (point) => show(point.mean[i]) },
      {
        id: `${line.metric}-peak`,
        header: `peak ${line.label}`,
        className: 'num from-desk',
        cell: (point) => show(point.peak[i]),
      },
    ]),
  ];
  return (
    <details className="time-chart-values" onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>
        Values<span className="vh"> of {spec.title}</span>
      </summary>
      {open ? (
        <div tabIndex={0} role="group" aria-label={`Values of ${spec.title}`}>
          <DataTable
            caption={`${spec.title}, newest first`}
            columns={columns}
            rows={points.filter(isKnown).reverse()}
            rowId={(point) => `${spec.title}-${point.time}`}
          />
        </div>
      ) : null}
    </details>
  );
}

interface Props {
  history: MetricHistory;
  spec: ChartSpec;
  /** For a section that has the title already. */
  untitled?: boolean;
  /** For a page with a live figure, which the mean of the last step would seem to contradict. */
  withoutLatest?: boolean;
}

/** A chart with its legend and its values as a table. */
export function Chart({ history, spec, untitled, withoutLatest }: Props) {
  const points = useMemo(() => pointsOf(history, spec), [history, spec]);
  const latest = withoutLatest ? undefined : points.slice(-2).filter(isKnown).at(-1);
  const drawn = drawnLimit(points, spec.limit) !== null;
  return (
    <figure className="time-chart" aria-label={spec.title}>
      <figcaption>
        {untitled ? null : <b>{spec.title}</b>}
        <ul className="time-chart-legend">
          {spec.lines.map((line, i) => {
            const last = latest?.mean[i] ?? null;
            return (
              <Key key={line.metric} look={line.look}>
                {line.label} {last === null ? null : <b>{spec.show(last)}</b>}
              </Key>
            );
          })}
          {spec.limit !== undefined && spec.limit > 0 ? (
            <Key look={drawn ? 'limit' : null}>
              limit {spec.show(spec.limit)}
              {drawn ? '' : ', far above'}
            </Key>
          ) : null}
        </ul>
      </figcaption>
      {points.some(isKnown) ? (
        <>
          <div className="time-chart-plot">
            <Suspense>
              <Plot points={points} spec={spec} />
            </Suspense>
          </div>
          <Values points={points} spec={spec} />
        </>
      ) : (
        <p className="time-chart-plot time-chart-none">Nothing was recorded in this time.</p>
      )}
    </figure>
  );
}
