import { IconPlus } from '@tabler/icons-react';
import { useNavigate, useParams, useSearch } from '@tanstack/react-router';
import { useRef, useState } from 'react';
import { isPattern, useKeys } from './api';
import type { Page } from '../api/filled-page';
import { useKvBucket } from '../api/resources';
import type { KvBucket, KvKey } from '../api/types';
import type { Scan } from '../api/use-scan';
import { useDenied } from '../frame/permissions';
import { count, plural } from '../lib/format';
import { natsCommand } from '../lib/shell';
import { subjectProblem } from '../lib/subject';
import { useDebounced } from '../lib/use-debounced';
import type { KvSearch } from './search';
import { Button } from '../ui/Button';
import { Command } from '../ui/Copy';
import { type Column, DataTable } from '../ui/DataTable';
import { Views } from '../ui/Field';
import { KeysHint } from '../ui/KeysHint';
import { Listing } from '../ui/Listing';
import { Empty, NoMatch } from '../ui/states';
import { useTableKeys } from '../ui/use-table-keys';
import { OriginsSection } from '../origins/OriginsSection';
import { ManagedFields } from '../streams/ManagedFields';
import { BucketHead } from './BucketHead';
import { EntryViewer } from './EntryViewer';
import { KeyWatch } from './KeyWatch';
import { NewEntryDialog } from './NewEntryDialog';
import { isMissing, NoBucket } from './NoBucket';
import { ScanFoot } from './ScanFoot';

const keyOf = (entry: KvKey) => entry.key;

export function KvBucketPage() {
  const { account, bucket: name } = useParams({ from: '/accounts/$account/kv/$bucket/' });
  const search = useSearch({ from: '/accounts/$account/kv/$bucket/' });
  const navigate = useNavigate();
  const bucket = useKvBucket(account, name);
  const wanted = useDebounced((search.q ?? '').trim(), 200);
  const problem = wanted && (search.watch || isPattern(wanted)) ? subjectProblem(wanted) : null;
  const keys = useKeys(account, name, wanted, !search.watch && !problem);
  const [adding, setAdding] = useState(false);
  const filter = useRef<HTMLInputElement>(null);
  const noBucket = useDenied('kv:write');
  const mirrors = bucket.data?.mirror ? 'A mirror takes no writes. Write to its origin, or promote it.' : null;
  const no = useDenied('messages:write') ?? mirrors;
  const go = (change: KvSearch) =>
    void navigate({
      to: '/accounts/$account/kv/$bucket',
      params: { account, bucket: name },
      search: (before) => ({ ...before, ...change }),
      replace: true,
      resetScroll: false,
    });
  const open = (entry: KvKey) => go({ key: entry.key });
  const active = useTableKeys({ rows: keys.rows, id: keyOf, onOpen: open, onMove: open, copy: keyOf, filter });
  const add = (
    <Button look="primary" blocked={no} onClick={() => setAdding(true)}>
      <IconPlus size={15} stroke={1.8} aria-hidden="true" />
      Put key
    </Button>
  );
  const empty = keys.ended && keys.rows.length === 0 && !wanted && !search.key && !search.watch;

  if (isMissing(bucket)) return <NoBucket account={account} kind="kv" name={name} />;
  return (
    <Listing page query={bucket} what={`bucket ${name}`} columns={['Key', 'Values']}>
      {(data) => (
        <>
          <BucketHead account={account} kind="kv" bucket={data} blocked={noBucket} />
          <OriginsSection of={data} />
          <div className="toolbar">
            <Views
              label="Show"
              value={search.watch ? 'watch' : 'keys'}
              onChange={(view) => go({ watch: view === 'watch' || undefined })}
              options={[
                { value: 'keys', label: 'Keys' },
                { value: 'watch', label: 'Watch' },
              ]}
            />
            <span className="input quiet fill" style={{ width: 380 }}>
              <input
                ref={filter}
                className="mono"
                aria-label="Filter keys"
                placeholder={search.watch ? 'A key, or a pattern with * and >' : 'Part of a key, or a pattern with * and >'}
                value={search.q ?? ''}
                onChange={(event) => go({ q: event.target.value || undefined })}
              />
              <kbd>/</kbd>
            </span>
            <span className="to-end">{add}</span>
          </div>
          {empty ? (
            <NoKeyYet bucket={data}>{add}</NoKeyYet>
          ) : (
            <div className="split">
              {problem ? (
                <p className="error-line" role="alert" style={{ padding: '12px 0' }}>
                  {problem}
                </p>
              ) : search.watch ? (
                <KeyWatch key={wanted} account={account} bucket={name} filter={wanted} onOpen={(key) => go({ key })} />
              ) : (
                <div>
                  <KeyList bucket={data} keys={keys} wanted={wanted} chosen={search.key} active={active} go={go} />
                </div>
              )}
              <div className="viewer">
                {search.key ? (
                  <EntryViewer key={search.key} account={account} bucket={data} entryKey={search.key} blocked={no} onGone={() => go({ key: undefined })} />
                ) : (
                  <p className="ink3 viewer-body">Choose a key to see and change its value.</p>
                )}
              </div>
            </div>
          )}
          {adding ? (
            <NewEntryDialog account={account} bucket={name} taken={keys.rows.map(keyOf)} onClose={() => setAdding(false)} onDone={(key) => go({ key, q: undefined })} />
          ) : null}
          <ManagedFields account={account} stream={data.stream_name} kind="kv" config={data} />
        </>
      )}
    </Listing>
  );
}

interface ListProps {
  bucket: KvBucket;
  keys: Scan<Page<KvKey>>;
  wanted: string;
  chosen: string | undefined;
  active: string | null;
  go: (change: KvSearch) => void;
}

function KeyList({ bucket, keys, wanted, chosen, active, go }: ListProps) {
  const clear = () => go({ q: undefined });
  const columns: Column<KvKey>[] = [
    {
      id: 'key',
      header: 'Key',
      cell: ({ key }) => (
        <button type="button" className="row-button break" aria-pressed={chosen === key} onClick={() => go({ key })}>
          {key}
        </button>
      ),
    },
    {
      id: 'revisions',
      header: 'Revisions',
      className: 'num',
      cell: ({ revisions }) => <span className={revisions === '1' ? 'ink3' : undefined}>{count(revisions)}</span>,
    },
  ];
  return (
    <Listing query={keys.query} what={`keys of ${bucket.name}`} columns={['Key', 'Values']}>
      {() => (
        <>
          {keys.rows.length > 0 ? (
            <DataTable
              caption={`Keys of ${bucket.name}`}
              columns={columns}
              rows={keys.rows}
              rowId={keyOf}
              onOpen={({ key }) => go({ key })}
              picked={chosen}
              active={active}
            />
          ) : keys.ended && wanted ? (
            <NoMatch title="No key matches" filters={[{ name: 'key', value: wanted, onRemove: clear }]} onClear={clear}>
              {bucket.values ? `The bucket holds ${plural(bucket.values, 'value')}.` : 'The bucket is empty.'}
            </NoMatch>
          ) : null}
          <ScanFoot list={keys} noun="key">
            <KeysHint copies="key" />
          </ScanFoot>
        </>
      )}
    </Listing>
  );
}

function NoKeyYet({ bucket, children }: { bucket: KvBucket; children: React.ReactNode }) {
  return (
    <Empty title="No key yet" drawing={false}>
      {bucket.mirror ? (
        <p className="ink2">The keys of {bucket.mirror.name} show up here once they are copied.</p>
      ) : (
        <>
          <p className="ink2">A key is a subject: limits.daily and limits.monthly share a branch that can be watched at once.</p>
          <Command>{natsCommand('kv put', [bucket.name, 'limits.daily', '100'])}</Command>
          {children}
        </>
      )}
    </Empty>
  );
}
