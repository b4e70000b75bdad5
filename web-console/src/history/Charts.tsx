import { count, span } from '../lib/format';
import { usePrefs } from '../lib/prefs';
import { Listing } from '../ui/Listing';
import { Note } from '../ui/states';
import { type MetricHistory, type Subject, useHistory } from './api';
import { Chart } from './Chart';
import type { ChartSpec } from './specs';
import { PeriodPicker } from './PeriodPicker';
import { minuteOf } from './points';
import { usePeriod } from './use-period';

interface Props {
  subject: Subject;
  charts: readonly ChartSpec[];
}

function BoundNote({ subject, history }: { subject: Subject; history: MetricHistory }) {
  const kind = subject.consumer === undefined ? 'stream' : 'consumer';
  const bound = kind === 'stream' ? history.stream_series : history.consumer_series;
  if (subject.stream === undefined || history.recorded || !bound.reached) return null;
  return (
    <Note tone="held" title={`This ${kind} has no history.`}>
      An account keeps that of {count(bound.limit)} {kind}s. One with traffic takes the place of one that is deleted or
      has been idle for a day.
    </Note>
  );
}

/** The charts of an account, a stream or a consumer, with the choice of their time range. */
export function Charts({ subject, charts }: Props) {
  const [period, onPeriod] = usePeriod();
  const { zone } = usePrefs();
  const query = useHistory(subject, period);
  const shown = query.data;
  return (
    <>
      <div className="toolbar time-chart-toolbar">
        <PeriodPicker period={period} onChange={onPeriod} />
        {shown ? (
          <span className="small ink3">
            {minuteOf(Date.parse(shown.from), zone)} to {minuteOf(Date.parse(shown.to), zone)}
            {zone === 'utc' ? ' UTC' : ''}, means over {span(shown.step_seconds * 1000)}
          </span>
        ) : null}
      </div>
      <Listing query={query} what="history" columns={['Time', 'Value']}>
        {(history) => (
          <>
            <BoundNote subject={subject} history={history} />
            <div className="time-charts">
              {charts.map((spec) => (
                <Chart key={spec.title} history={history} spec={spec} />
              ))}
            </div>
          </>
        )}
      </Listing>
    </>
  );
}
