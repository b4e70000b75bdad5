import { useMutation } from '@tanstack/react-query';
import { useNavigate, useParams, useSearch } from '@tanstack/react-router';
import { useRef, useState } from 'react';
import { contentUrl, objectParams, readObject, useObjects } from './api';
import { api } from '../api/client';
import { asApiError } from '../api/error';
import { useRefresh } from '../api/queries';
import { useObjectBucket } from '../api/resources';
import type { ObjectBucket, ObjectItem } from '../api/types';
import { useDenied } from '../frame/permissions';
import { bytes, count, exactBytes, exactTime, fromNow } from '../lib/format';
import { usePrefs } from '../lib/prefs';
import { saveFile, saveUrl } from '../lib/save-file';
import { natsCommand } from '../lib/shell';
import { useDebounced } from '../lib/use-debounced';
import { useNow } from '../lib/use-now';
import { Button } from '../ui/Button';
import { Command, CopyButton } from '../ui/Copy';
import { DangerDialog } from '../ui/DangerDialog';
import { type Column, DataTable } from '../ui/DataTable';
import { noteDone } from '../ui/done-notes';
import { ErrorLine } from '../ui/ErrorPanel';
import { KeysHint } from '../ui/KeysHint';
import { Listing } from '../ui/Listing';
import { ShortKey } from '../ui/ShortKey';
import { Empty, NoMatch } from '../ui/states';
import { Exact } from '../ui/Tip';
import { useTableKeys } from '../ui/use-table-keys';
import { BucketRegion } from '../origins/OriginsSection';
import { ManagedFields } from '../streams/ManagedFields';
import { BucketHead } from './BucketHead';
import { isMissing, NoBucket } from './NoBucket';
import { ObjectUpload } from './ObjectUpload';
import { ScanFoot } from './ScanFoot';

/** Up to this size the page reads an object itself, and so can say why a download failed. */
const MAX_READ_BYTES = 64 << 20;

const nameOf = (item: ObjectItem) => item.name;

export function ObjectBucketPage() {
  const { account, bucket: name } = useParams({ from: '/accounts/$account/objects/$bucket/' });
  const { q = '' } = useSearch({ from: '/accounts/$account/objects/$bucket/' });
  const navigate = useNavigate();
  const bucket = useObjectBucket(account, name);
  const wanted = useDebounced(q.trim(), 200);
  const items = useObjects(account, name, wanted);
  const filter = useRef<HTMLInputElement>(null);
  const noBucket = useDenied('objects:write');
  const noWrite = useDenied('messages:write');
  const active = useTableKeys({ rows: items.rows, id: nameOf, copy: nameOf, filter });
  const find = (text: string) =>
    void navigate({
      to: '/accounts/$account/objects/$bucket',
      params: { account, bucket: name },
      search: text ? { q: text } : {},
      replace: true,
      resetScroll: false,
    });

  if (isMissing(bucket)) return <NoBucket account={account} kind="object" name={name} />;
  return (
    <Listing page query={bucket} what={`bucket ${name}`} columns={['Name', 'Size']}>
      {(data) => (
        <>
          <BucketHead account={account} kind="object" bucket={data} blocked={noBucket} />
          <BucketRegion bucket={data} />
          <div className="toolbar">
            <span className="input quiet fill" style={{ width: 280 }}>
              <input ref={filter} aria-label="Filter by name" placeholder="Filter by name" value={q} onChange={(event) => find(event.target.value)} />
              <kbd>/</kbd>
            </span>
            <ObjectUpload account={account} bucket={name} blocked={noWrite ?? (data.sealed ? 'The bucket is sealed.' : null)} />
          </div>
          <Listing
            query={items.query}
            what={`objects of ${name}`}
            columns={['Name', 'Size', 'Changed']}
            isEmpty={() => items.ended && items.rows.length === 0}
            empty={
              wanted ? (
                <NoMatch title="No object matches" filters={[{ name: 'name', value: wanted, onRemove: () => find('') }]} onClear={() => find('')}>
                  Every name in the bucket was looked at.
                </NoMatch>
              ) : (
                <Empty title="No object yet" drawing={false}>
                  <p className="ink2">An object is a file of any size with a name, cut into pieces and checked by its digest when it is read.</p>
                  <Command>{natsCommand('object put', [name, './report.pdf'])}</Command>
                </Empty>
              )
            }
          >
            {() => (
              <>
                <ObjectTable account={account} bucket={data} rows={items.rows} active={active} />
                <ScanFoot list={items} noun="object">
                  <KeysHint copies="name" opens={false} />
                </ScanFoot>
              </>
            )}
          </Listing>
          <ManagedFields account={account} stream={data.stream_name} kind="object" config={data} />
        </>
      )}
    </Listing>
  );
}

function useColumns(bucket: string, actions: (item: ObjectItem) => React.ReactNode): Column<ObjectItem>[] {
  const { zone } = usePrefs();
  const now = useNow(10_000);
  return [
    {
      id: 'name',
      header: 'Name',
      cell: (item) => (
        <>
          <span className="resource break">{item.name}</span>
          {item.link ? <span className="tiny ink3"> link to {item.link.name ?? item.link.bucket}</span> : null}
          {item.description ? <div className="tiny ink3">{item.description}</div> : null}
        </>
      ),
    },
    { id: 'size', header: 'Size', className: 'num', cell: ({ size }) => <Exact value={bytes(size)} exact={exactBytes(size)} /> },
    { id: 'chunks', header: 'Chunks', className: 'num from-desk', cellClassName: 'ink2', cell: (item) => count(item.chunks) },
    {
      id: 'digest',
      header: 'Digest',
      className: 'from-desk from-1060',
      cellClassName: 'ink3',
      cell: ({ digest, name }) => (digest ? <ShortKey text={digest} what={`digest of ${name}`}>{digest.slice(0, 20)}…</ShortKey> : '–'),
    },
    {
      id: 'changed',
      header: 'Changed',
      className: 'num from-desk',
      cellClassName: 'ink2',
      cell: ({ modified_at: at }) => (at ? <Exact value={fromNow(at, now)} exact={exactTime(at, zone)} /> : '–'),
    },
    {
      id: 'actions',
      header: 'Actions',
      hiddenHeader: true,
      className: 'num',
      cell: (item) => (
        <span className="line row-actions">
          <CopyButton text={natsCommand('object get', [bucket, item.name])} what={`command that downloads ${item.name}`} />
          {actions(item)}
        </span>
      ),
    },
  ];
}

interface TableProps {
  account: string;
  bucket: ObjectBucket;
  rows: ObjectItem[];
  active: string | null;
}

function ObjectTable({ account, bucket, rows, active }: TableProps) {
  const refresh = useRefresh();
  const [deleting, setDeleting] = useState<ObjectItem | null>(null);
  const noRead = useDenied('messages:read');
  const noDelete = useDenied('objects:write') ?? (bucket.sealed ? 'The bucket is sealed.' : null);
  const at = (item: ObjectItem) => ({ account, bucket: bucket.name, name: item.name });
  const download = useMutation({
    mutationFn: async (item: ObjectItem) => {
      const fileName = item.name.split('/').pop() || 'object';
      // A link does not tell the size of what it stands for.
      if (item.size > MAX_READ_BYTES || item.link) saveUrl(fileName, contentUrl(at(item)));
      else saveFile(fileName, await readObject(at(item)));
    },
  });
  const whyNoDownload = (item: ObjectItem) => {
    if (item.link && !item.link.name) return 'A link to a bucket has no content.';
    return download.isPending ? `${download.variables.name} is being read.` : null;
  };
  const columns = useColumns(bucket.name, (item) => (
    <>
      <Button size="compact" aria-label={`Download ${item.name}`} blocked={noRead ?? whyNoDownload(item)} onClick={() => download.mutate(item)}>
        Download
      </Button>
      <Button size="compact" look="danger" aria-label={`Delete ${item.name}`} blocked={noDelete} onClick={() => setDeleting(item)}>
        Delete
      </Button>
    </>
  ));
  return (
    <>
      {download.error ? <ErrorLine error={asApiError(download.error)} /> : null}
      <DataTable className="sticky" caption={`Objects of ${bucket.name}`} columns={columns} rows={rows} rowId={nameOf} active={active} />
      <DangerDialog
        opened={deleting !== null}
        onClose={() => setDeleting(null)}
        act="Delete object"
        name={deleting?.name ?? ''}
        impact={[
          { what: 'Size', figure: bytes(deleting?.size ?? 0) },
          { what: 'Chunks', figure: count(deleting?.chunks ?? 0) },
        ]}
        consequence="Readers find nothing under the name. There is no undo."
        onConfirm={async () => {
          if (!deleting) return;
          await api.DELETE('/v1/accounts/{account}/objects/{bucket}/items/{item}', { params: objectParams(at(deleting)) });
          noteDone(`Object ${deleting.name} deleted.`);
          await refresh('object-items', 'object-bucket', 'objects');
        }}
      />
    </>
  );
}
