import { newIdempotencyKey } from '../api/client';
import { useDeletedStreams, useOperations } from '../api/resources';
import type { Account, DeletedStream, Operation } from '../api/types';
import { useDenied } from '../frame/permissions';
import { big, bytes, exactTime, fromNow, plural } from '../lib/format';
import { usePrefs } from '../lib/prefs';
import { useNow } from '../lib/use-now';
import { bareName, deleteForGood, restoreDeleted } from '../streams/deleted';
import { DeletedActions } from '../streams/DeletedActions';
import { type Column, DataTable } from '../ui/DataTable';
import { Listing } from '../ui/Listing';
import { Section } from '../ui/Page';
import type { BulkAction } from '../ui/selection/action';
import { SelectionBar } from '../ui/selection/SelectionBar';
import { StateMark, type State } from '../ui/StateMark';
import { Exact } from '../ui/Tip';
import { useSelection } from '../ui/use-selection';

const KIND = { stream: 'stream', kv_bucket: 'KV bucket', object_bucket: 'object bucket' };

const idOf = (row: DeletedStream) => row.name;
const contents = (row: DeletedStream) => `${plural(big(row.messages), 'message')}, ${bytes(row.bytes)}`;

function When({ time }: { time: string }) {
  const { zone } = usePrefs();
  return <Exact value={fromNow(time, useNow(10_000))} exact={exactTime(time, zone)} />;
}

const COLUMNS: Column<DeletedStream>[] = [
  { id: 'name', header: 'Name', cellClassName: 'resource break', cell: bareName },
  { id: 'kind', header: 'Kind', className: 'from-desk', cellClassName: 'ink2', cell: (row) => KIND[row.kind] },
  { id: 'contents', header: 'Contents', className: 'num from-desk', cellClassName: 'ink2', cell: contents },
  {
    id: 'deleted',
    header: 'Deleted',
    className: 'num from-desk',
    cellClassName: 'ink2',
    cell: (row) => <When time={row.deleted_at} />,
  },
  { id: 'expires', header: 'Expires', className: 'num', cellClassName: 'ink2', cell: (row) => <When time={row.purge_at} /> },
  {
    id: 'actions',
    header: 'Actions',
    hiddenHeader: true,
    className: 'num from-desk',
    cell: (row) => <DeletedActions row={row} />,
  },
];

function actions(denied: string | null): BulkAction<DeletedStream>[] {
  const checkWith = (run: (row: DeletedStream) => Promise<string>) => (row: DeletedStream) =>
    Promise.resolve({ impact: `${contents(row)}.`, run: () => run(row) });
  return [
    {
      verb: 'Restore',
      kind: 'plain',
      denied,
      consequence: 'They get their subjects and consumers back. Messages older than their maximum age go at once.',
      check: checkWith((row) => restoreDeleted(row, newIdempotencyKey()).then(() => 'Restored.')),
    },
    {
      verb: 'Permanently delete',
      kind: 'destructive',
      denied,
      consequence: 'This frees their names and their share of the limits. There is no undo. Their snapshots stay.',
      check: checkWith((row) => deleteForGood(row).then(() => 'Deleted for good.')),
    },
  ];
}

/** The deleted streams and buckets that can be restored. */
export function DeletedSection({ account }: { account: Account }) {
  const query = useDeletedStreams(account.id);
  const denied = useDenied('streams:write');
  const selection = useSelection({ scope: account.id, rows: query.data ?? [], id: idOf, name: bareName });
  return (
    <div id="deleted" style={{ scrollMarginTop: 'var(--bar)' }}>
      <Section title="Deleted streams and buckets" aside="they keep their names and count towards the limits">
        <Listing
          query={query}
          what="deleted streams"
          columns={['Name', 'Contents', 'Expires']}
          rows={1}
          empty={<p className="small ink3">None to restore.</p>}
        >
          {(rows) => (
            <DataTable
              caption="Deleted streams and buckets"
              columns={COLUMNS}
              rows={rows}
              rowId={idOf}
              selection={selection}
            />
          )}
        </Listing>
        <SelectionBar selection={selection} noun="item" actions={actions(denied)} />
      </Section>
    </div>
  );
}

const STATE: Record<Operation['state'], [State, string]> = {
  queued: ['work', 'waits for its turn'],
  running: ['work', 'at work'],
  waiting: ['work', 'waits'],
  succeeded: ['steady', 'done'],
  failed: ['fault', 'failed'],
};

/** What takes longer than a call, with its steps; it goes on when the page is closed. */
export function OperationsSection({ account }: { account: Account }) {
  const query = useOperations(account.id);
  const { zone } = usePrefs();
  const now = useNow(5_000);
  if (query.data?.length === 0) return null;
  return (
    <Section title="Operations" aside="what takes longer than a call; newest first">
      <Listing query={query} what="operations" columns={['Operation', 'State']} rows={1}>
        {(rows) => (
          <table style={{ maxWidth: 900 }}>
            <caption className="vh">Operations of {account.name}</caption>
            <tbody>
              {rows.map((row) => {
                const [state, word] = STATE[row.state] ?? ['stale', row.state];
                const done = row.steps.filter((step) => step.state === 'succeeded').length;
                const at = row.steps.find((step) => step.state === 'running' || step.state === 'waiting' || step.state === 'failed');
                return (
                  <tr key={row.id}>
                    <td>{row.kind.replace(/[._]/g, ' ')}</td>
                    <td>
                      <StateMark state={state}>{word}</StateMark>
                    </td>
                    <td className="ink2 from-desk">
                      step {Math.min(done + (at ? 1 : 0), row.steps.length)} of {row.steps.length}
                      {at ? `: ${at.name.replace(/_/g, ' ')}` : ''}
                      {row.error ? <span className="fault-text"> {row.error}</span> : null}
                    </td>
                    <td className="num ink3">
                      <Exact value={fromNow(row.created_at, now)} exact={exactTime(row.created_at, zone)} />
                    </td>
                  </tr>
                );
              })}
            </tbody>
          </table>
        )}
      </Listing>
    </Section>
  );
}
