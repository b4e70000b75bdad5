import { Link } from '@tanstack/react-router';
import { useState } from 'react';
import type { EdgeCollection, EdgeSite, EdgeSiteStatus } from './api';
import { useDenied } from '../frame/permissions';
import { count } from '../lib/format';
import { lagWords, originFinding } from '../origins/origin-words';
import type { Finding } from '../lib/stream-words';
import { Button } from '../ui/Button';
import { type Column, DataTable } from '../ui/DataTable';
import { StateMark } from '../ui/StateMark';
import { StopDialog } from './SiteDialogs';
import { collectionAdvice } from './words';

/** A row's `stream` is empty for an edge stream that nothing here copies. */
function State({ row, connected }: { row: EdgeCollection; connected: boolean }) {
  const idle: Finding = { state: 'stale', word: row.stream ? 'Unknown' : 'Not collected' };
  const { state, word } = row.status ? originFinding(row.status) : idle;
  const advice = collectionAdvice(row, connected);
  return (
    <span className="two-lines">
      <StateMark state={state}>{word}</StateMark>
      {advice ? <span className="small ink2">{advice}</span> : null}
    </span>
  );
}

export function Collections({ site, status }: { site: EdgeSite; status: EdgeSiteStatus }) {
  const denied = useDenied('streams:write');
  const [stopping, setStopping] = useState<string | null>(null);
  const { collections } = status;
  if (collections === null) return <p className="ink2">The account’s streams could not be read.</p>;
  const uncollected = site.edge_streams
    .filter(({ name }) => !collections.some((one) => one.edge_stream === name))
    .map(({ name }) => ({ edge_stream: name, stream: '', status: null }));
  const rows = [...collections, ...uncollected];
  if (rows.length === 0) return <p className="ink2">No stream here copies a stream of this site.</p>;
  const columns: Column<EdgeCollection>[] = [
    {
      id: 'streams',
      header: 'From the edge',
      cellClassName: 'client-cell',
      cell: ({ edge_stream, stream }) => (
        <span className="two-lines">
          <span className="resource cut">{edge_stream}</span>
          {stream ? (
            <Link
              className="small cut"
              to="/accounts/$account/streams/$stream"
              params={{ account: site.account_id, stream }}
            >
              into {stream}
            </Link>
          ) : null}
        </span>
      ),
    },
    {
      id: 'state',
      header: 'State',
      cellClassName: 'event-reason',
      cell: (row) => <State row={row} connected={status.state === 'connected'} />,
    },
    {
      id: 'lag',
      header: 'Lag',
      className: 'num',
      cell: (row) => <span className="wrap-words">{row.status ? lagWords(row.status) : '–'}</span>,
    },
    {
      id: 'sequence',
      header: 'Copied up to',
      className: 'num from-desk',
      cell: (row) => (row.status ? count(row.status.last_seq) : '–'),
    },
    {
      id: 'stop',
      header: 'Actions',
      hiddenHeader: true,
      className: 'num',
      cell: ({ edge_stream: name }) => (
        <Button
          size="compact"
          blocked={denied}
          aria-label={`Stop collecting ${name}`}
          onClick={() => setStopping(name)}
        >
          Stop
        </Button>
      ),
    },
  ];
  return (
    <>
      <DataTable
        caption="Collected streams"
        columns={columns}
        rows={rows}
        rowId={(row) => `${row.stream}/${row.edge_stream}`}
      />
      {stopping ? <StopDialog site={site} name={stopping} onClose={() => setStopping(null)} /> : null}
    </>
  );
}
