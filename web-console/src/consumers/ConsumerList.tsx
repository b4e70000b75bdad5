import { useNavigate } from '@tanstack/react-router';
import { useCallback, useMemo, useRef } from 'react';
import { consumerId, type ConsumerQuery, type ConsumerSummary, useConsumerSummaries } from '../api/health';
import { count, plural } from '../lib/format';
import { useDebounced } from '../lib/use-debounced';
import type { ConsumersSearch } from './search';
import { DataTable } from '../ui/DataTable';
import { DownloadList } from '../ui/DownloadList';
import { Views } from '../ui/Field';
import { KeysHint } from '../ui/KeysHint';
import { Listing } from '../ui/Listing';
import { MoreRows } from '../ui/MoreRows';
import { NoMatch } from '../ui/states';
import { useTableKeys } from '../ui/use-table-keys';
import { changed, SampleWords, sortIn, sortText, TextFilter } from '../streams/list-parts';
import { consumerColumns } from './consumer-columns';
import { SelectionBar } from '../ui/selection/SelectionBar';
import { useSelection } from '../ui/use-selection';
import { useConsumerActions } from './bulk-actions';

interface Props {
  account: string;
  /** Only the consumers of this stream. */
  stream?: string;
  search: ConsumersSearch;
  onSearch: (search: ConsumersSearch) => void;
  /** Shown when there is no consumer at all. */
  empty: React.ReactNode;
  action?: React.ReactNode;
}

const VIEW_WORDS = { needs_look: 'needs a look', held: 'paused' };
const NO_ROWS: ConsumerSummary[] = [];
const nameOf = (consumer: ConsumerSummary) => consumer.name;

export function ConsumerList({ account, stream, search, onSearch, empty, action }: Props) {
  const navigate = useNavigate();
  const text = useDebounced(search.q ?? '', 200);
  const sort = sortIn(search.sort, consumerColumns(account, true, false));
  const filters: ConsumerQuery = {
    ...(stream === undefined ? {} : { 'filter[stream]': stream }),
    ...(text ? { 'filter[text]': text } : {}),
    ...(search.view ? { 'filter[health]': search.view } : {}),
  };
  const query = useConsumerSummaries(account, {
    ...filters,
    ...(sort ? { sort: sortText(sort) as NonNullable<ConsumerQuery['sort']> } : {}),
  });
  const { data: rows = NO_ROWS } = query;
  const stale = Boolean(query.error);
  const columns = useMemo(() => consumerColumns(account, stream === undefined, stale), [account, stream, stale]);
  const filter = useRef<HTMLInputElement>(null);
  const open = useCallback(
    (row: ConsumerSummary) =>
      void navigate({
        to: '/accounts/$account/streams/$stream/consumers/$consumer',
        params: { account, stream: row.stream_name, consumer: row.name },
      }),
    [navigate, account],
  );
  const selection = useSelection({ scope: account, rows, id: consumerId, disabled: query.isPlaceholderData });
  const actions = useConsumerActions(account);
  const active = useTableKeys({ rows, id: consumerId, onOpen: open, copy: nameOf, filter, selection });
  const set = (change: Parameters<typeof changed<ConsumersSearch>>[1]) => onSearch(changed(search, change));

  return (
    <>
      <Listing
        query={{ ...query, data: query.first }}
        what="consumers"
        columns={['Name', 'Filter', 'Behind', 'Unacknowledged']}
        isEmpty={({ counts, sample }) => counts.consumers === 0 && sample.complete}
        empty={empty}
      >
        {({ counts, sample, total }) => (
          <>
            <div className="toolbar" style={{ flexWrap: 'wrap', marginTop: stream === undefined ? undefined : 12 }}>
              <TextFilter
                ref={filter}
                label="Filter consumers"
                placeholder="Name, stream or subject"
                value={search.q ?? ''}
                onChange={(q) => set({ q })}
              />
              <Views
                label="Views"
                className="to-end"
                value={search.view ?? 'all'}
                onChange={(value) => set({ view: value === 'all' ? undefined : value })}
                options={[
                  { value: 'all', label: `All ${count(counts.consumers)}` },
                  { value: 'needs_look', label: `Needs a look ${count(counts.needs_look)}` },
                  { value: 'held', label: `Paused ${count(counts.held)}` },
                ]}
              />
              {action}
            </div>
            <p className="small ink3">
              <SampleWords sample={sample} />
              {counts.consumers < sample.consumers
                ? ` The list has ${count(counts.consumers)} of ${count(sample.consumers)}.`
                : ''}
            </p>
            {rows.length === 0 ? (
              <NoMatch
                title="No consumer matches"
                filters={[
                  ...(search.q ? [{ name: 'text', value: search.q, onRemove: () => set({ q: undefined }) }] : []),
                  ...(search.view
                    ? [{ name: 'view', value: VIEW_WORDS[search.view], onRemove: () => set({ view: undefined }) }]
                    : []),
                ]}
                onClear={() => set({ q: undefined, view: undefined })}
              >
                {plural(counts.consumers, 'consumer')} without the filters.
              </NoMatch>
            ) : (
              <DataTable
                caption={stream === undefined ? 'Consumers of all streams' : `Consumers of ${stream}`}
                className={stale ? 'sticky stale-values' : 'sticky'}
                columns={columns}
                rows={rows}
                rowId={consumerId}
                sort={sort}
                onSort={(next) => set({ sort: sortText(next) })}
                onOpen={open}
                active={active}
                selection={selection}
              />
            )}
            <MoreRows pages={query}>
              <span>
                {count(total)} in all{sort ? '' : ', trouble first, then furthest behind'}
              </span>
              <DownloadList
                name="consumers"
                read={async () => (await import('./list-csv')).consumersCsv(account, filters)}
              />
              <KeysHint copies="name" selects />
            </MoreRows>
          </>
        )}
      </Listing>
      <SelectionBar selection={selection} noun="consumer" actions={actions} />
    </>
  );
}
