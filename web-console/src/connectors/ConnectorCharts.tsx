import { useHistory, type MetricHistory } from '../history/api';
import { Chart } from '../history/Chart';
import { PeriodPicker } from '../history/PeriodPicker';
import type { ChartSpec, LineSpec } from '../history/specs';
import { usePeriod } from '../history/use-period';
import { count, rate } from '../lib/format';
import { Listing } from '../ui/Listing';
import type { Connector } from './api';
import { whyBehind } from './why-behind';
import { isInbound } from './words';

const COPIED: LineSpec = { metric: 'acks', label: 'copied', look: 'filled' };
const STORED: LineSpec = { metric: 'messages_in', label: 'published', look: 'dashed' };
const RETRIED: LineSpec = { metric: 'redeliveries', label: 'redelivered', look: 'warning' };
const INBOUND: ChartSpec = { title: 'Messages per second', lines: [COPIED], show: rate };
const OUTBOUND: ChartSpec = { ...INBOUND, lines: [COPIED, STORED, RETRIED] };
const LAG: ChartSpec = {
  title: 'Lag in messages',
  lines: [{ metric: 'lag_messages', label: 'not yet copied', look: 'filled' }],
  show: (value) => count(Math.round(value)),
};

/** Two reads on either side of a step's end do not line up. */
function withStream(own: MetricHistory, stream: MetricHistory | undefined): MetricHistory {
  const stored = stream?.from === own.from && stream.step_seconds === own.step_seconds && stream.metrics.messages_in;
  return stored ? { ...own, metrics: { ...own.metrics, messages_in: stored } } : own;
}

/** What the connector copies beside what arrives, and its lag. */
export function ConnectorCharts({ connector }: { connector: Connector }) {
  const { account_id: account, stream } = connector;
  const [period, onPeriod] = usePeriod();
  const own = useHistory({ account, stream, consumer: `connector-${connector.id}` }, period);
  const ofStream = useHistory({ account, stream }, period).data;
  const why = whyBehind(connector, 'range' in period ? own.data : undefined);
  return (
    <>
      {why ? <p style={{ marginBottom: 12 }}>{why}</p> : null}
      <div className="toolbar time-chart-toolbar">
        <PeriodPicker period={period} onChange={onPeriod} />
      </div>
      <Listing query={own} what="history" columns={['Time', 'Value']}>
        {(history) => (
          <div className="time-charts">
            <Chart history={withStream(history, ofStream)} spec={isInbound(connector.type) ? INBOUND : OUTBOUND} />
            <Chart history={history} spec={LAG} />
          </div>
        )}
      </Listing>
    </>
  );
}
