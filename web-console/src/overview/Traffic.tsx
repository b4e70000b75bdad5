import { Link } from '@tanstack/react-router';
import { useMemo } from 'react';
import type { StreamSummary } from '../api/health';
import type { Account } from '../api/types';
import { useHistory } from '../history/api';
import { Chart } from '../history/Chart';
import { trafficChart } from '../history/specs';
import { span } from '../lib/format';
import { useNow } from '../lib/use-now';
import { type Column, DataTable } from '../ui/DataTable';
import { Listing } from '../ui/Listing';
import { Section } from '../ui/Page';
import { rateText } from '../streams/list-parts';
import { Intake } from '../streams/stream-columns';

const MOST_BUSIEST = 5;
const DAY_MINUTES = 1440;
const SHORTER_MINUTES = [10, 20, 30, 60, 120, 180, 360, 720];

/** The last day, or the shortest period that holds a younger account's whole life. */
function sinceCreation(createdAt: string, now: number) {
  const minutes = SHORTER_MINUTES.find((one) => one * 60_000 >= now - Date.parse(createdAt)) ?? DAY_MINUTES;
  return { range: `${minutes}m`, words: span(minutes * 60_000) };
}

export function Traffic({ id, account }: { id: string; account: Account }) {
  const { range, words } = sinceCreation(account.created_at, useNow(60_000));
  const query = useHistory({ account: id }, { range });
  const spec = useMemo(() => trafficChart(account), [account]);
  return (
    <Section
      title="Client traffic"
      aside={`last ${words}, with core messages, requests and acks`}
      end={
        <Link to="/accounts/$account/metrics" params={{ account: id }}>
          All charts
        </Link>
      }
    >
      <Listing query={query} what="history" columns={['Time', 'In', 'Out']} rows={3}>
        {(history) => <Chart history={history} spec={spec} untitled withoutLatest />}
      </Listing>
    </Section>
  );
}

/** The broker counts messages by stream, so a row is all the subjects that one stream takes. */
export function BusiestSubjects({ id, streams }: { id: string; streams: readonly StreamSummary[] }) {
  if (streams.length === 0) return null;
  const columns: Column<StreamSummary>[] = [
    { id: 'subjects', header: 'Subjects', cell: (stream) => <Intake stream={stream} /> },
    {
      id: 'rate',
      header: 'Stored',
      className: 'num',
      cell: (stream) => (
        <Link to="/accounts/$account/streams/$stream" params={{ account: id, stream: stream.name }} title={stream.name}>
          {rateText(stream.in_rate)}
        </Link>
      ),
    },
  ];
  return (
    <Section title="Busiest subjects" aside="by stream">
      <DataTable
        caption="Busiest subjects"
        columns={columns}
        rows={streams.slice(0, MOST_BUSIEST)}
        rowId={(stream) => `busiest-${stream.name}`}
      />
    </Section>
  );
}
