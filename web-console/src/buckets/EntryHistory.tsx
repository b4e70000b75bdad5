import { Link } from '@tanstack/react-router';
import { useMemo, useState } from 'react';
import { type KvChange, useKeyHistory } from './api';
import { api, body } from '../api/client';
import { asApiError } from '../api/error';
import type { KvBucket } from '../api/types';
import { useQuery } from '../api/use-query';
import { count, exactTime, fromNow } from '../lib/format';
import { keySubject } from './kv';
import { valueDiff } from './value-diff';
import { hexDump, payloadBytes, preview } from '../lib/payload';
import { usePrefs } from '../lib/prefs';
import { useNow } from '../lib/use-now';
import { Code } from '../ui/Code';
import { type Column, DataTable } from '../ui/DataTable';
import { ErrorLine } from '../ui/ErrorPanel';
import { StateMark } from '../ui/StateMark';
import { Exact } from '../ui/Tip';

const ENDINGS = { delete: 'deleted', purge: 'purged', expire: 'ended by its age' };
const MAX_DIFF_CHARACTERS = 65_536;

/** The start of a revision's value, or the words for the key's end. */
export function ChangedTo({ change }: { change: KvChange }) {
  if (change.operation !== 'put') return <StateMark state="held">{ENDINGS[change.operation]}</StateMark>;
  return <div className="cut">{preview(change.value) || <span className="ink3">(empty)</span>}</div>;
}

/** The revisions of a key that the bucket keeps, newest first, and what the chosen one changed. */
export function EntryHistory({ account, bucket, entryKey }: { account: string; bucket: KvBucket; entryKey: string }) {
  const query = useKeyHistory(account, bucket.name, entryKey);
  const { zone } = usePrefs();
  const now = useNow(5_000);
  const [chosen, setChosen] = useState<string>();
  const rows = query.data ?? [];
  const at = Math.max(0, rows.findIndex((row) => row.revision === chosen));
  const [after, before] = [rows[at], rows[at + 1]];
  const columns: Column<KvChange>[] = [
    {
      id: 'revision',
      header: 'Revision',
      cell: ({ revision }) => (
        <button type="button" className="row-button" aria-label={`Compare revision ${count(revision)}`} onClick={() => setChosen(revision)}>
          {count(revision)}
        </button>
      ),
    },
    {
      id: 'time',
      header: 'Written',
      cellClassName: 'ink2 nowrap',
      cell: ({ time }) => <Exact value={fromNow(time, now)} exact={exactTime(time, zone)} />,
    },
    { id: 'value', header: 'Value', cellClassName: 'mono history-cell', cell: (change) => <ChangedTo change={change} /> },
  ];
  return (
    <section className="stack" style={{ gap: 4 }} aria-label={`History of ${entryKey}`}>
      <div className="line">
        <h2 className="bold small">History</h2>
        <span className="tiny ink3">
          {bucket.history === 1 ? 'the bucket keeps the newest value only' : `the bucket keeps ${count(bucket.history)} values of a key`}
        </span>
        <Link
          className="tiny to-end"
          to="/accounts/$account/streams/$stream"
          params={{ account, stream: bucket.stream_name }}
          search={{ subject: keySubject(bucket, entryKey) }}
        >
          In the stream
        </Link>
      </div>
      {query.error ? <ErrorLine error={asApiError(query.error)} /> : null}
      {rows.length ? (
        <DataTable
          caption={`History of ${entryKey}, newest first`}
          columns={columns}
          rows={rows}
          rowId={(row) => `revision-${row.revision}`}
          onOpen={(row) => setChosen(row.revision)}
          picked={rows.length > 1 ? `revision-${after?.revision}` : null}
        />
      ) : query.data ? (
        <p className="small ink3">Nothing of it is kept any more.</p>
      ) : null}
      {after && rows.length > 1 ? <Difference account={account} bucket={bucket.name} before={before} after={after} /> : null}
    </section>
  );
}

/** A revision's whole value as text, in hex where it is none. A marker, and what is no longer kept, is empty. */
async function wholeValue(account: string, bucket: string, change: KvChange | undefined): Promise<string> {
  if (change?.operation !== 'put') return '';
  let payload = change.value;
  if (payload.truncated) {
    const params = { path: { account, bucket, key: change.key }, query: { revision: change.revision } };
    const entry = body(await api.GET('/v1/accounts/{account}/kv/{bucket}/entries/{key}', { params }));
    payload = { encoding: entry.encoding, data: entry.value, truncated: false };
  }
  return payload.encoding === 'utf8' ? payload.data : hexDump(payloadBytes(payload));
}

interface DifferenceProps {
  account: string;
  bucket: string;
  before: KvChange | undefined;
  after: KvChange;
}

function Difference({ account, bucket, before, after }: DifferenceProps) {
  const values = useQuery({
    queryKey: ['kv-revisions', account, bucket, before?.revision, after.revision],
    queryFn: () => Promise.all([wholeValue(account, bucket, before), wholeValue(account, bucket, after)]),
    staleTime: Infinity,
    gcTime: 0,
  });
  const diff = useMemo(() => values.data && valueDiff(...values.data), [values.data]);
  const title = before
    ? `Changes from revision ${count(before.revision)} to ${count(after.revision)}`
    : `Revision ${count(after.revision)}, the oldest that is kept`;
  return (
    <div className="stack" style={{ gap: 4, marginTop: 8 }}>
      <h3 className="bold small">{title}</h3>
      {values.error ? <ErrorLine error={asApiError(values.error)} /> : null}
      {diff === '' ? <p className="small ink3">The value is the same.</p> : null}
      {diff === null || (diff && diff.length > MAX_DIFF_CHARACTERS) ? (
        <p className="small ink3">The values differ in too much to show it here.</p>
      ) : diff ? (
        <Code text={diff} language="diff" label={title} />
      ) : null}
    </div>
  );
}
