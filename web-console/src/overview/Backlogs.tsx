import { Link } from '@tanstack/react-router';
import type { AccountOverview, StreamSummary } from '../api/health';
import { bytes, plural } from '../lib/format';
import { lagLevel, lagWords } from '../lib/lag';
import { rateText } from '../streams/list-parts';
import { type Column, DataTable } from '../ui/DataTable';
import { LevelTube } from '../ui/LevelTube';
import { Section } from '../ui/Page';
import { StateMark } from '../ui/StateMark';

const MOST = 5;

const isPaused = (stream: StreamSummary) => stream.paused_consumers === stream.consumer_count;

/** The streams whose consumers are furthest behind, with what goes in and out. */
export function Backlogs({ account, overview }: { account: string; overview: AccountOverview }) {
  const rows = overview.streams_furthest_behind.slice(0, MOST);
  const others = overview.streams_with_consumers - rows.length;
  if (rows.length === 0) return null;
  const columns: Column<StreamSummary>[] = [
    {
      id: 'name',
      header: 'Stream',
      cellClassName: 'break',
      cell: ({ name: stream }) => (
        <Link
          className="resource"
          to="/accounts/$account/streams/$stream"
          params={{ account, stream }}
          search={{ tab: 'consumers' }}
        >
          {stream}
        </Link>
      ),
    },
    {
      id: 'size',
      header: 'Size',
      className: 'num from-desk',
      cell: (row) => (row.bytes === null ? '–' : bytes(row.bytes)),
    },
    { id: 'in', header: 'In', className: 'num from-desk', cell: (row) => rateText(row.in_rate) },
    { id: 'out', header: 'Out', className: 'num', cell: (row) => rateText(row.out_rate) },
    {
      id: 'level',
      header: 'Lag as a level',
      hiddenHeader: true,
      className: 'from-desk',
      cell: (row) => (
        <div style={{ width: 96, marginLeft: 'auto' }}>
          <LevelTube
            percent={lagLevel(row)}
            tone={isPaused(row) ? 'held' : 'water'}
            title={`The slowest consumer has ${plural(row.lag_messages ?? 0, 'message')} to acknowledge`}
          />
        </div>
      ),
    },
    {
      id: 'lag',
      header: 'Slowest consumer',
      className: 'num nowrap',
      cell: (row) => (isPaused(row) ? <StateMark state="held">paused, {lagWords(row)}</StateMark> : lagWords(row)),
    },
  ];
  return (
    <Section
      title="Backlog"
      aside="furthest behind first"
      end={
        <Link to="/accounts/$account/consumers" params={{ account }}>
          {others > 0 ? `Consumers of ${plural(others, 'more stream')}` : 'All consumers'}
        </Link>
      }
    >
      <DataTable
        caption="Streams, furthest behind first"
        columns={columns}
        rows={rows}
        rowId={({ name }) => `backlog-${name}`}
      />
    </Section>
  );
}
