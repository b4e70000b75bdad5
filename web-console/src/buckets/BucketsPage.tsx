import type { UseQueryResult } from '@tanstack/react-query';
import { IconPlus } from '@tabler/icons-react';
import { Link, useNavigate, useParams } from '@tanstack/react-router';
import { useCallback, useMemo, useRef, useState } from 'react';
import { useKvBuckets, useObjectBuckets } from '../api/resources';
import type { KvBucket, ObjectBucket } from '../api/types';
import { FindingMark, useWorstWarning } from '../frame/FindingMark';
import { useDenied } from '../frame/permissions';
import type { BucketKind } from './bucket-model';
import { durationShort, parseDuration } from '../lib/duration';
import { bytes, bytesBeside, count, exactBytes, plural } from '../lib/format';
import { leaderless } from '../lib/quorum';
import { Button, ButtonLink } from '../ui/Button';
import { Command } from '../ui/Copy';
import { type Column, DataTable } from '../ui/DataTable';
import { DownloadList } from '../ui/DownloadList';
import { Held } from '../ui/Held';
import { KeysHint } from '../ui/KeysHint';
import { Listing } from '../ui/Listing';
import { PageHead } from '../ui/Page';
import { QuorumMark } from '../ui/QuorumMark';
import { StateMark } from '../ui/StateMark';
import { Exact } from '../ui/Tip';
import { Empty, NoMatch } from '../ui/states';
import { useTableKeys } from '../ui/use-table-keys';
import { KINDS } from './kinds';
import { bucketsCsv } from './list-csv';
import { SelectionBar } from '../ui/selection/SelectionBar';
import { useSelection } from '../ui/use-selection';
import { DeletedCount } from '../streams/DeletedCount';
import { deleteBuckets } from './bulk-actions';

type Bucket = KvBucket | ObjectBucket;

export function KvPage() {
  const { account } = useParams({ from: '/accounts/$account/kv/' });
  return <Buckets account={account} kind="kv" query={useKvBuckets(account)} />;
}

export function ObjectsPage() {
  const { account } = useParams({ from: '/accounts/$account/objects/' });
  return <Buckets account={account} kind="object" query={useObjectBuckets(account)} />;
}

const nameOf = (bucket: Bucket) => bucket.name;

function BucketMark({ bucket }: { bucket: Bucket }) {
  const warned = useWorstWarning(({ target }) => target.stream === bucket.stream_name);
  if (leaderless(bucket.cluster)) return <StateMark state="fault" hidden="No leader" />;
  return 'sealed' in bucket && bucket.sealed ? <StateMark state="held" hidden="Sealed" /> : warned ? null : <StateMark state="steady" hidden="Works" />;
}

function bucketColumns(account: string, kind: BucketKind): Column<Bucket>[] {
  const columns: Column<Bucket>[] = [
    {
      id: 'name',
      header: 'Name',
      cell: (bucket) => (
        <span className="line wrap">
          <BucketMark bucket={bucket} />
          <Link className="resource" to={KINDS[kind].detail} params={{ account, bucket: bucket.name }}>
            {bucket.name}
          </Link>
          <FindingMark about={({ target }) => target.stream === bucket.stream_name} />
        </span>
      ),
    },
    {
      id: 'description',
      header: 'Description',
      className: 'from-desk from-1060',
      cellClassName: 'ink3 aside-cell',
      cell: ({ description }) => (
        <div className="cut" title={description || undefined}>
          {description}
        </div>
      ),
    },
    {
      id: 'values',
      header: 'Values',
      className: 'num',
      cell: (bucket) =>
        'values' in bucket && (
          <Held cluster={bucket.cluster}>
            <span className={bucket.values ? undefined : 'ink3'}>{count(bucket.values)}</span>
          </Held>
        ),
    },
    {
      id: 'size',
      header: 'Size',
      className: 'num',
      cell: (bucket) => (
        <>
          <Held cluster={bucket.cluster}>
            <Exact
              value={bucket.max_bytes > 0 ? bytesBeside(bucket.bytes, bucket.max_bytes) : bytes(bucket.bytes)}
              exact={exactBytes(bucket.bytes)}
              className={bucket.bytes ? '' : 'ink3'}
            />
          </Held>
          {bucket.max_bytes > 0 ? <span className="ink3"> of {bytes(bucket.max_bytes)}</span> : null}
        </>
      ),
    },
    {
      id: 'history',
      header: 'History',
      className: 'num from-desk',
      cell: (bucket) => 'history' in bucket && bucket.history,
    },
    {
      id: 'ttl',
      header: 'Time to live',
      className: 'num from-desk',
      cellClassName: 'ink2',
      cell: ({ ttl }) => (parseDuration(ttl) ? durationShort(ttl) : 'no limit'),
    },
    { id: 'storage', header: 'Storage', className: 'from-desk', cellClassName: 'ink2', cell: ({ storage }) => storage },
    {
      id: 'replicas',
      header: 'Replicas',
      className: 'from-desk',
      cell: (bucket) => <QuorumMark replicas={bucket.num_replicas} cluster={bucket.cluster} />,
    },
  ];
  return columns.filter(({ id }) => kind === 'kv' || (id !== 'values' && id !== 'history'));
}

function Buckets({ account, kind, query }: { account: string; kind: BucketKind; query: UseQueryResult<Bucket[]> }) {
  const spec = KINDS[kind];
  const navigate = useNavigate();
  const no = useDenied(kind === 'kv' ? 'kv:write' : 'objects:write');
  const filter = useRef<HTMLInputElement>(null);
  const [wanted, setWanted] = useState('');
  const all = query.data ?? [];
  const unled = all.filter((bucket) => leaderless(bucket.cluster)).length;
  const held = unled ? `${count(unled)} without a leader` : `${bytes(all.reduce((sum, bucket) => sum + bucket.bytes, 0))} stored`;
  const matches = (bucket: Bucket) => bucket.name.toLowerCase().includes(wanted.trim().toLowerCase());
  const rows = all.filter(matches);
  const open = useCallback((bucket: Bucket) => void navigate({ to: spec.detail, params: { account, bucket: bucket.name } }), [navigate, spec.detail, account]);
  const selection = useSelection({ scope: `${account}/${kind}`, rows, id: nameOf });
  const columns = useMemo(() => bucketColumns(account, kind), [account, kind]);
  const active = useTableKeys({ rows, id: nameOf, onOpen: open, copy: nameOf, filter, selection });
  const create = no ? (
    <Button look="primary" blocked={no}>
      <IconPlus size={15} stroke={1.8} aria-hidden="true" />
      Create {spec.noun}
    </Button>
  ) : (
    <ButtonLink look="primary" to={spec.create} params={{ account }}>
      <IconPlus size={15} stroke={1.8} aria-hidden="true" />
      Create {spec.noun}
    </ButtonLink>
  );
  return (
    <>
      <PageHead tab={spec.plural} title={spec.plural} facts={query.data ? <><span>{plural(all.length, 'bucket')}, {held}</span><DeletedCount account={account} kind={`${kind}_bucket`} /></> : null} actions={create} />
      <Listing
        query={query}
        what={spec.plural}
        columns={['Name', kind === 'kv' ? 'Values' : 'Size', 'Keeps']}
        empty={
          <Empty title={`No ${spec.noun} yet`}>
            <p className="ink2">{spec.purpose}</p>
            <Command>{`nats ${kind} add settings`}</Command>
            {create}
          </Empty>
        }
      >
        {() => (
          <>
            <div className="toolbar">
              <span className="input quiet fill" style={{ width: 280 }}>
                <input ref={filter} aria-label="Filter by name" placeholder="Filter by name" value={wanted} onChange={(event) => setWanted(event.target.value)} />
                <kbd>/</kbd>
              </span>
            </div>
            {rows.length === 0 ? (
              <NoMatch title="No bucket matches" filters={[{ name: 'name', value: wanted, onRemove: () => setWanted('') }]} onClear={() => setWanted('')}>
                There {all.length === 1 ? 'is one bucket' : `are ${count(all.length)} buckets`} without the filter.
              </NoMatch>
            ) : (
              <DataTable caption={spec.plural} className="sticky" columns={columns} rows={rows} rowId={nameOf} onOpen={open} active={active} selection={selection} />
            )}
            <div className="table-foot">
              <span>
                {rows.length} of {all.length}
              </span>
              <DownloadList name={`${kind}-buckets`} read={() => bucketsCsv(account, kind, matches)} />
              <KeysHint copies="name" selects />
            </div>
          </>
        )}
      </Listing>
      <SelectionBar selection={selection} noun="bucket" actions={[false, true].map((permanent) => deleteBuckets(account, kind, no, permanent))} />
    </>
  );
}
