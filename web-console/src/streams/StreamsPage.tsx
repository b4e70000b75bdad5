import { IconPlus } from '@tabler/icons-react';
import { Link, useNavigate, useParams, useSearch } from '@tanstack/react-router';
import { useCallback, useMemo, useRef } from 'react';
import { asApiError } from '../api/error';
import { streamId, type StreamQuery, type StreamSummary, useStreamSummaries } from '../api/health';
import { GuardedLink } from '../frame/GuardedLink';
import { useHere } from '../frame/here';
import { bytes, count, plural, shortCount } from '../lib/format';
import { closest } from '../lib/subject';
import { useDebounced } from '../lib/use-debounced';
import { useOpenRegions } from '../regions/api';
import type { StreamsSearch } from './search';
import { Command } from '../ui/Copy';
import { DataTable } from '../ui/DataTable';
import { DownloadList } from '../ui/DownloadList';
import { ErrorPanel } from '../ui/ErrorPanel';
import { Views } from '../ui/Field';
import { KeysHint } from '../ui/KeysHint';
import { MoreRows } from '../ui/MoreRows';
import { PageHead } from '../ui/Page';
import { Empty, Loading, NoMatch, Reconnecting } from '../ui/states';
import { useTableKeys } from '../ui/use-table-keys';
import { changed, SampleWords, sortIn, sortText, TextFilter } from './list-parts';
import { streamColumns } from './stream-columns';
import { SelectionBar } from '../ui/selection/SelectionBar';
import { useSelection } from '../ui/use-selection';
import { DeletedCount } from './DeletedCount';
import { useStreamActions } from './bulk-actions';

const VIEW_WORDS = { needs_look: 'needs a look', workqueue: 'work queues', idle: 'no consumer', buckets: 'bucket streams' };
const NO_ROWS: StreamSummary[] = [];

function CreateStream({ account }: { account: string }) {
  return (
    <GuardedLink needs="streams:write" look="primary" to="/accounts/$account/streams/~new" params={{ account }}>
      <IconPlus size={15} stroke={1.8} aria-hidden="true" />
      Create stream
    </GuardedLink>
  );
}

function ClosestName({ account, text }: { account: string; text: string }) {
  const all = useStreamSummaries(account, { sort: 'name', 'page[size]': 500 }).data;
  const name = closest(text, all?.map(streamId) ?? []);
  return name ? (
    <>
      Closest name:{' '}
      <Link to="/accounts/$account/streams/$stream" params={{ account, stream: name }} className="mono">
        {name}
      </Link>
      .
    </>
  ) : null;
}

export function StreamsPage() {
  const { account } = useParams({ from: '/accounts/$account/streams/' });
  const search = useSearch({ from: '/accounts/$account/streams/' });
  const here = useHere();
  const navigate = useNavigate();
  const text = useDebounced(search.q ?? '', 200);
  const sort = sortIn(search.sort, streamColumns(account, false));
  const filters: StreamQuery = {
    ...(text ? { 'filter[text]': text } : {}),
    ...(search.view ? { 'filter[view]': search.view === 'idle' ? 'no_consumer' : search.view } : {}),
  };
  const query = useStreamSummaries(account, {
    ...filters,
    ...(sort ? { sort: sortText(sort) as NonNullable<StreamQuery['sort']> } : {}),
  });
  const { first, data: rows = NO_ROWS } = query;
  const stale = Boolean(query.error && first);
  const regional = useOpenRegions(account).length > 1;
  const columns = useMemo(() => streamColumns(account, stale, regional), [account, stale, regional]);
  const filter = useRef<HTMLInputElement>(null);

  const setSearch = (change: Parameters<typeof changed<StreamsSearch>>[1]) =>
    void navigate({ to: '/accounts/$account/streams', params: { account }, search: changed(search, change), replace: true });
  const open = useCallback(
    (stream: StreamSummary) => void navigate({ to: '/accounts/$account/streams/$stream', params: { account, stream: stream.name } }),
    [navigate, account],
  );
  const selection = useSelection({ scope: account, rows, id: streamId, disabled: query.isPlaceholderData });
  const actions = useStreamActions(account);
  const active = useTableKeys({ rows, id: streamId, onOpen: open, copy: streamId, filter, selection });
  const none = first?.counts.streams === 0 && first.sample.complete && search.view !== 'buckets';
  const narrowed = search.view !== 'buckets' && Boolean(text || search.view);

  return (
    <>
      <PageHead
        tab="Streams"
        title="Streams"
        facts={
          first ? (
            <>
              <span>
                {plural(first.sample.streams - first.counts.buckets, 'stream')},{' '}
                {first.totals.without_leader
                  ? `${count(first.totals.without_leader)} without a leader`
                  : `${shortCount(first.totals.messages)} ${Number(first.totals.messages) === 1 ? 'message' : 'messages'}, ${bytes(first.totals.bytes)} stored`}
              </span>
              <DeletedCount account={account} kind="stream" />
              <SampleWords sample={first.sample} />
            </>
          ) : null
        }
        actions={<CreateStream account={account} />}
      />
      {stale ? <Reconnecting query={{ ...query, error: asApiError(query.error) }} /> : null}
      {query.isPending ? <Loading what={`streams of ${here.account.name}`} columns={['Name', 'Subjects', 'Messages', 'Size']} /> : null}
      {query.error && !first ? (
        <ErrorPanel
          what="Streams could not be read"
          error={asApiError(query.error)}
          safe="The streams themselves are not affected by this page: clients go on publishing and consuming if the broker is up."
          onRetry={() => void query.refetch()}
        />
      ) : null}
      {none ? (
        <Empty title="No stream yet">
          <p className="ink2">
            A stream keeps what is published on its subjects until you say otherwise. Messages on subjects without a stream go to whoever listens now, and are gone.
          </p>
          <Command>nats stream add ORDERS --subjects "orders.&gt;" --defaults</Command>
          <CreateStream account={account} />
        </Empty>
      ) : null}
      {first && !none ? (
        <>
          <div className="toolbar" style={{ flexWrap: 'wrap' }}>
            <TextFilter ref={filter} label="Filter streams" placeholder="Name or subject" value={search.q ?? ''} onChange={(q) => setSearch({ q })} />
            <Views
              label="Views"
              className="to-end"
              value={search.view ?? 'all'}
              onChange={(value) => setSearch({ view: value === 'all' ? undefined : value })}
              options={[
                { value: 'all', label: `All ${count(first.counts.streams)}` },
                { value: 'needs_look', label: `Needs a look ${count(first.counts.needs_look)}` },
                { value: 'workqueue', label: `Work queues ${count(first.counts.workqueue)}`, className: 'from-desk' },
                { value: 'idle', label: `No consumer ${count(first.counts.no_consumer)}`, className: 'from-desk' },
                ...(first.counts.buckets ? [{ value: 'buckets' as const, label: `Bucket streams ${count(first.counts.buckets)}` }] : []),
              ]}
            />
          </div>
          {rows.length === 0 ? (
            <NoMatch
              title={search.q && search.view ? 'No stream matches both filters' : 'No stream matches'}
              filters={[
                ...(search.q ? [{ name: 'name or subject', value: search.q, onRemove: () => setSearch({ q: undefined }) }] : []),
                ...(search.view ? [{ name: 'view', value: VIEW_WORDS[search.view], onRemove: () => setSearch({ view: undefined }) }] : []),
              ]}
              onClear={() => setSearch({ q: undefined, view: undefined })}
            >
              {plural(first.counts.streams, 'stream')} in this account. {text ? <ClosestName account={account} text={text} /> : null}
            </NoMatch>
          ) : (
            <DataTable
              caption={`Streams in ${here.account.name}`}
              className={stale ? 'sticky stale-values' : 'sticky'}
              columns={columns}
              rows={rows}
              rowId={streamId}
              sort={sort}
              onSort={(next) => setSearch({ sort: sortText(next) })}
              onOpen={open}
              active={active}
              selection={selection}
            />
          )}
          <MoreRows pages={query}>
            <span>{`${count(first.total)} ${narrowed ? `of ${count(first.counts.streams)}` : 'in all'}${sort ? '' : ', trouble first'}`}</span>
            <DownloadList name="streams" read={async () => (await import('./list-csv')).streamsCsv(account, filters)} />
            <KeysHint copies="name" selects />
          </MoreRows>
        </>
      ) : null}
      <SelectionBar selection={selection} noun="stream" actions={actions} />
    </>
  );
}
