import { Link } from '@tanstack/react-router';
import type { StreamSummary } from '../api/health';
import { bytes, count, exactBytes, plural } from '../lib/format';
import { retentionWords } from '../lib/stream-words';
import { Ago } from '../ui/Ago';
import type { Column } from '../ui/DataTable';
import { Held } from '../ui/Held';
import { QuorumMark } from '../ui/QuorumMark';
import { SubjectList } from '../ui/SubjectChip';
import { Exact } from '../ui/Tip';
import { Figure, LagCell, NameCell, rateText } from './list-parts';

/** What a stream takes: its subjects, its origin or its sources. */
export function Intake({ stream }: { stream: StreamSummary }) {
  if (stream.health.reason === 'superseded') return <span className="ink2">superseded</span>;
  if (stream.mirror_of !== null) {
    return (
      <span className="ink2">
        mirror of <span className="mono">{stream.mirror_of}</span>
      </span>
    );
  }
  if (stream.subject_count === 0 && stream.source_count > 0) {
    return <span className="ink2">{plural(stream.source_count, 'source')}</span>;
  }
  return <SubjectList subjects={stream.subjects} />;
}

/** The ids of sortable columns are those of the API's `sort`. */
export function streamColumns(account: string, stale: boolean, regional = false): Column<StreamSummary>[] {
  const held = (stream: StreamSummary, figure: React.ReactNode) => <Held cluster={stream.cluster}>{figure}</Held>;
  return [
    {
      id: 'name',
      header: 'Name',
      sortFirst: 'asc',
      cell: (stream) => (
        <>
          <NameCell health={stream.health} stale={stale}>
            <Link
              className="resource"
              to="/accounts/$account/streams/$stream"
              params={{ account, stream: stream.name }}
            >
              {stream.name}
            </Link>
          </NameCell>
          <div className="only-phone tiny ink3" style={{ paddingLeft: 20 }}>
            {held(stream, bytes(stream.bytes ?? 0))}
            {stream.in_rate === null ? '' : `, ${rateText(stream.in_rate)} in`}
          </div>
        </>
      ),
    },
    ...(regional
      ? [
          {
            id: 'region',
            header: 'Region',
            cellClassName: 'mono',
            cell: (stream: StreamSummary) => stream.cluster?.name,
          },
        ]
      : []),
    { id: 'subjects', header: 'Subjects', className: 'from-desk', cell: (stream) => <Intake stream={stream} /> },
    {
      id: 'retention',
      header: 'Retention',
      className: 'from-desk from-wide',
      cellClassName: 'ink2 nowrap',
      cell: retentionWords,
    },
    {
      id: 'messages',
      header: 'Messages',
      className: 'num',
      sortFirst: 'desc',
      cell: (stream) => (
        <>
          {held(stream, <Figure>{count(stream.messages ?? 0)}</Figure>)}
          <div className="only-phone">
            <QuorumMark replicas={stream.num_replicas} cluster={stream.cluster} />
          </div>
        </>
      ),
    },
    {
      id: 'bytes',
      header: 'Size',
      className: 'num from-desk',
      sortFirst: 'desc',
      cell: (stream) => held(stream, <Exact value={bytes(stream.bytes ?? 0)} exact={exactBytes(stream.bytes ?? 0)} />),
    },
    {
      id: 'in_rate',
      header: 'In',
      className: 'num from-desk',
      sortFirst: 'desc',
      cell: (stream) => <Figure>{rateText(stream.in_rate)}</Figure>,
    },
    {
      id: 'consumer_count',
      header: 'Consumers',
      className: 'num from-desk from-1060',
      sortFirst: 'desc',
      cell: (stream) => held(stream, <Figure>{count(stream.consumer_count ?? 0)}</Figure>),
    },
    {
      id: 'lag_seconds',
      header: 'Highest lag',
      className: 'num from-desk from-1060',
      sortFirst: 'desc',
      cell: (stream) => (stream.consumer_count ? <LagCell row={stream} /> : <Figure>–</Figure>),
    },
    {
      id: 'replicas',
      header: 'Replicas',
      className: 'from-desk',
      cell: (stream) => <QuorumMark replicas={stream.num_replicas} cluster={stream.cluster} />,
    },
    {
      id: 'last_time',
      header: 'Last message',
      className: 'num from-desk from-wide',
      cellClassName: 'ink3',
      sortFirst: 'desc',
      cell: (stream) => held(stream, stream.last_time ? <Ago time={stream.last_time} /> : 'never'),
    },
  ];
}
