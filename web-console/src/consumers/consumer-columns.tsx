import { Link } from '@tanstack/react-router';
import type { ConsumerSummary } from '../api/health';
import { count } from '../lib/format';
import { Ago } from '../ui/Ago';
import type { Column } from '../ui/DataTable';
import { SubjectList } from '../ui/SubjectChip';
import { ReadableName } from '../frame/ReadableName';
import { Figure, LagCell, NameCell, rateText } from '../streams/list-parts';

function figure(
  id: string,
  header: string,
  className: string,
  text: (row: ConsumerSummary) => string,
): Column<ConsumerSummary> {
  return { id, header, className: `num ${className}`, sortFirst: 'desc', cell: (row) => <Figure>{text(row)}</Figure> };
}

/** The ids of sortable columns are those of the API's `sort`. */
export function consumerColumns(account: string, withStream: boolean, stale: boolean): Column<ConsumerSummary>[] {
  const stream: Column<ConsumerSummary> = {
    id: 'stream_name',
    header: 'Stream',
    className: 'from-desk',
    sortFirst: 'asc',
    cell: (row) => (
      <Link className="mono" to="/accounts/$account/streams/$stream" params={{ account, stream: row.stream_name }}>
        {row.stream_name}
      </Link>
    ),
  };
  return [
    {
      id: 'name',
      header: 'Name',
      sortFirst: 'asc',
      cell: (row) => (
        <>
          <NameCell health={row.health} stale={stale}>
            <Link
              className="resource"
              to="/accounts/$account/streams/$stream/consumers/$consumer"
              params={{ account, stream: row.stream_name, consumer: row.name }}
            >
              <ReadableName account={account} name={row.name} />
            </Link>
          </NameCell>
          {withStream ? (
            <div className="only-phone tiny ink3 mono break" style={{ paddingLeft: 20 }}>
              {row.stream_name}
            </div>
          ) : null}
        </>
      ),
    },
    ...(withStream ? [stream] : []),
    {
      id: 'filter',
      header: 'Filter',
      className: 'from-desk from-1060',
      cell: (row) =>
        row.filter_subjects.length ? (
          <SubjectList subjects={row.filter_subjects} />
        ) : (
          <span className="ink3">all subjects</span>
        ),
    },
    figure('out_rate', 'Out', 'from-desk', (row) => rateText(row.out_rate)),
    figure('lag_messages', 'Lag', '', (row) => count(row.lag_messages)),
    {
      id: 'lag_seconds',
      header: 'Time lag',
      className: 'num',
      sortFirst: 'desc',
      cell: (row) => <LagCell row={row} />,
    },
    figure('num_ack_pending', 'Unacknowledged', 'from-desk', (row) => count(row.num_ack_pending)),
    figure('num_redelivered', 'Redelivered', 'from-desk from-1060', (row) => count(row.num_redelivered)),
    {
      id: 'last_delivered_at',
      header: 'Last delivered',
      className: 'num from-desk from-wide',
      cellClassName: 'ink3',
      sortFirst: 'desc',
      cell: (row) => (row.last_delivered_at ? <Ago time={row.last_delivered_at} /> : 'none seen'),
    },
  ];
}
