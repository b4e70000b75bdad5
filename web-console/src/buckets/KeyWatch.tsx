import { keyWatch, type KvChange } from './api';
import { useTail } from '../api/use-tail';
import { clock, count } from '../lib/format';
import { usePrefs } from '../lib/prefs';
import { type Column, DataTable } from '../ui/DataTable';
import { TailStatus } from '../messages/TailStatus';
import { ChangedTo } from './EntryHistory';

interface Props {
  account: string;
  bucket: string;
  /** A key or a pattern; empty for all. */
  filter: string;
  onOpen: (key: string) => void;
}

/** The changes of a bucket's keys as they happen. */
export function KeyWatch({ account, bucket, filter, onOpen }: Props) {
  const tail = useTail<KvChange>(keyWatch(account, bucket, filter));
  const incomplete = tail.removed > 0 || tail.dropped > 0;
  const { zone } = usePrefs();
  const columns: Column<(typeof tail.rows)[number]>[] = [
    {
      id: 'key',
      header: 'Key',
      cell: ({ value }) => (
        <button type="button" className="row-button break" onClick={() => onOpen(value.key)}>
          {value.key}
        </button>
      ),
    },
    {
      id: 'time',
      header: 'Time',
      className: 'from-desk',
      cellClassName: 'ink2 nowrap',
      cell: (row) => clock(row.value.time, zone),
    },
    { id: 'revision', header: 'Revision', className: 'num from-desk', cell: (row) => count(row.value.revision) },
    {
      id: 'value',
      header: 'Value',
      cellClassName: 'mono payload-cell',
      cell: (row) => <ChangedTo change={row.value} />,
    },
  ];
  return (
    <div style={{ padding: '8px 14px 12px 0' }}>
      <TailStatus tail={tail} removed="overwritten before they were read" />
      {incomplete ? (
        <p className="error-line" role="status" style={{ marginBottom: 8 }}>
          {filter && !tail.dropped ? 'This list may be incomplete' : 'This list is incomplete'}:{' '}
          {tail.dropped
            ? 'changes came faster than the watch shows them.'
            : 'values of this bucket were replaced or removed before the watch read them. A longer history keeps them.'}
        </p>
      ) : null}
      {tail.rows.length ? (
        <DataTable
          caption={`Changes of ${bucket}, newest first`}
          columns={columns}
          rows={tail.rows}
          rowId={(row) => row.id}
          onOpen={(row) => onOpen(row.value.key)}
        />
      ) : incomplete ? null : (
        <p className="ink2">
          {filter || 'No key'} has {filter ? 'not ' : ''}changed yet.
        </p>
      )}
    </div>
  );
}
