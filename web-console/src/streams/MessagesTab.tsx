import { Link, useNavigate } from '@tanstack/react-router';
import { useMemo, useRef, useState } from 'react';
import { asApiError } from '../api/error';
import { isNewestFirst, isSearch, type LiveMessage, MESSAGES_A_PAGE, streamTail, useMessageList } from '../messages/api';
import { messageQuery } from '../api/queries';
import type { Stream } from '../api/types';
import { useQuery } from '../api/use-query';
import { useTail } from '../api/use-tail';
import { useDenied } from '../frame/permissions';
import { count, plural } from '../lib/format';
import { natsCommand } from '../lib/shell';
import { exampleSubject } from '../lib/subject';
import type { StreamSearch } from '../messages/search';
import { Button } from '../ui/Button';
import { Command } from '../ui/Copy';
import { ErrorLine, ErrorPanel } from '../ui/ErrorPanel';
import { Empty, Loading, NoMatch } from '../ui/states';
import { ExportDialog } from '../messages/ExportDialog';
import { FilterForm } from '../messages/FilterForm';
import { ImportButton } from '../messages/ImportButton';
import { type MessageRow, MessageSplit } from '../messages/MessageSplit';
import type { Publishing } from '../messages/PublishDialog';
import { RepublishButton } from '../messages/RepublishButton';
import { ScanStatus } from '../messages/ScanStatus';
import { TailStatus } from '../messages/TailStatus';
import { useStartControls } from '../messages/use-start-controls';
import { DeleteMessage } from './DeleteMessage';

interface Props {
  account: string;
  stream: Stream;
  search: StreamSearch;
  onPublish: (what: Publishing) => void;
}

interface PartProps extends Props {
  /** Changes the address. The chosen message is let go unless the change names one. */
  go: (change: StreamSearch) => void;
  searchRef: React.RefObject<HTMLInputElement | null>;
}

const rowOf = (value: LiveMessage): MessageRow => ({ id: value.seq ?? '0', value });

/** Reads by sequence: no consumer is made and nothing is acknowledged, on work queues too. */
export function MessagesTab(props: Props) {
  const { account, stream, search } = props;
  const navigate = useNavigate();
  const searchRef = useRef<HTMLInputElement>(null);
  const [exporting, setExporting] = useState(false);
  // Enter on an unchanged search runs it again.
  const [run, setRun] = useState(0);
  const denied = useDenied('messages:read');
  const go = (change: StreamSearch) =>
    void navigate({
      to: '/accounts/$account/streams/$stream',
      params: { account, stream: stream.name },
      search: { ...search, message: undefined, ...change },
      replace: true,
      resetScroll: false,
    });
  const start = useStartControls(stream, search, go);
  const { subject, q, cel } = search;
  const parts = { ...props, go, searchRef };

  return (
    <>
      <FilterForm
        filters={search}
        subjectExample={stream.subjects[0] ?? 'subject'}
        searchRef={searchRef}
        before={start.controls}
        problem={start.problem}
        onApply={(next) => (next.subject === subject && next.q === q && next.cel === cel ? setRun(run + 1) : go(next))}
        after={
          <>
            <Button blocked={denied} onClick={() => setExporting(true)}>
              Export
            </Button>
            <ImportButton account={account} stream={stream.name} />
          </>
        }
      />
      {search.from === 'live' ? <Live key={JSON.stringify([subject, q, cel])} {...parts} /> : <Stored run={run} {...parts} />}
      {exporting ? (
        <ExportDialog account={account} stream={stream.name} search={search} onClose={() => setExporting(false)} />
      ) : null}
    </>
  );
}

function Live(props: PartProps) {
  const { account, stream, search } = props;
  const tail = useTail<LiveMessage>(streamTail(account, stream.name, search));
  const rows = useMemo(() => tail.rows.map(({ value }) => rowOf(value)), [tail.rows]);
  const subject = search.subject ?? stream.subjects[0];
  return (
    <>
      <TailStatus tail={tail} removed="gone before they were read" />
      {stream.retention !== 'limits' && subject ? (
        <p className="small ink2" style={{ marginBottom: 8 }}>
          Acknowledged messages leave this stream at once.{' '}
          <Link to="/accounts/$account/messages" params={{ account }} search={{ subject, q: search.q, cel: search.cel }}>
            Watch {subject}
          </Link>{' '}
          to see them all.
        </p>
      ) : null}
      {rows.length ? <Split {...props} rows={rows} newestFirst /> : <p className="ink2">No new message yet.</p>}
    </>
  );
}

function Stored({ run, ...props }: PartProps & { run: number }) {
  const { account, stream, search } = props;
  const list = useMessageList(account, stream.name, search, run);
  const rows = useMemo(() => list.rows.map(rowOf), [list.rows]);
  const error = list.query.error ? asApiError(list.query.error) : null;
  const searching = isSearch(search);

  if (error?.status === 400) return <p className="error-line" role="alert">{error.message}</p>;
  if (error && list.pages.length === 0) {
    return <ErrorPanel what="Messages could not be read" error={error} onRetry={list.more} />;
  }
  if (list.ended && rows.length === 0 && stream.state.messages === '0') return <NoMessageYet stream={stream} />;
  return (
    <>
      {searching ? <ScanStatus list={list} /> : null}
      {error && searching ? <ErrorLine error={error} /> : null}
      {list.query.isPending && !searching ? (
        <Loading what={`messages of ${stream.name}`} columns={['Sequence', 'Time', 'Subject', 'Size']} />
      ) : null}
      {list.ended && rows.length === 0 ? <NothingMatches {...props} /> : null}
      {rows.length > 0 ? (
        <>
          <Split {...props} rows={rows} newestFirst={isNewestFirst(search)} />
          <div className="table-foot">
            <span>{count(rows.length)} shown. Reading here acknowledges nothing.</span>
            {list.ended ? null : (
              <Button blocked={list.running ? 'The next ones are being read.' : null} onClick={list.more}>
                {isNewestFirst(search) ? 'Older' : 'Next'} {MESSAGES_A_PAGE}
              </Button>
            )}
            <span className="to-end from-desk">
              <kbd>J</kbd> <kbd>K</kbd> move, <kbd>C</kbd> copy payload, <kbd>/</kbd> search
            </span>
          </div>
        </>
      ) : null}
    </>
  );
}

/** The button keeps its place while hidden, so that nothing moves under the press that chooses a message. */
function FollowNewest({ search, go }: Pick<PartProps, 'search' | 'go'>) {
  if (search.from !== undefined || isSearch(search)) return null;
  return (
    <button
      type="button"
      className="text-button small"
      style={{ visibility: search.message === undefined ? 'hidden' : 'visible' }}
      onClick={() => go({})}
    >
      Follow the newest
    </button>
  );
}

function Split({ rows, newestFirst, ...props }: PartProps & { rows: MessageRow[]; newestFirst: boolean }) {
  const { account, stream, search, go, searchRef, onPublish } = props;
  return (
    <MessageSplit
      account={account}
      stream={stream.name}
      rows={rows}
      newestFirst={newestFirst}
      chosen={search.message}
      onChoose={(message) => go({ message })}
      searchRef={searchRef}
      unlisted={(viewer) => <Linked account={account} stream={stream.name} seq={search.message ?? '0'} viewer={viewer} />}
      actions={(message) => (
        <>
          <RepublishButton account={account} stream={stream.name} message={message} onEdit={onPublish} />
          <DeleteMessage account={account} stream={stream} message={{ ...message, seq: message.seq ?? '0' }} onDeleted={() => go({})} />
          <FollowNewest search={search} go={go} />
        </>
      )}
    />
  );
}

interface LinkedProps {
  account: string;
  stream: string;
  seq: string;
  viewer: (message: LiveMessage) => React.ReactNode;
}

/** The message of the address, where the list does not have it. */
function Linked({ account, stream, seq, viewer }: LinkedProps) {
  const { data, error } = useQuery(messageQuery(account, stream, seq));
  if (data) return viewer(data);
  const failure = error && asApiError(error);
  return (
    <p className="viewer-body ink2" role="status">
      {!failure ? `Reading message ${count(seq)}` : failure.status === 404 ? `Message ${count(seq)} is not kept.` : failure.message}
    </p>
  );
}

function NoMessageYet({ stream }: { stream: Stream }) {
  const own = stream.mirror ? undefined : stream.subjects[0];
  const counts = stream.allow_msg_counter;
  return (
    <Empty title="No message yet">
      <p className="ink2">{own ? `What is published on ${stream.subjects.join(', ')}` : 'What it copies'} shows up here.</p>
      {own ? (
        <Command>
          {natsCommand('pub', [exampleSubject(own), counts ? '' : '{"id":1}'], [counts ? '--header=Nats-Incr:+1' : null])}
        </Command>
      ) : null}
    </Empty>
  );
}

function NothingMatches({ stream, search, go }: PartProps) {
  const fromLatest = { from: undefined, seq: undefined, time: undefined };
  const filters = [
    { name: 'subject', value: search.subject, onRemove: () => go({ subject: undefined }) },
    { name: search.cel ? 'expression' : 'text', value: search.q, onRemove: () => go({ q: undefined }) },
    { name: 'from', value: search.seq ?? search.time, onRemove: () => go(fromLatest) },
  ].flatMap(({ value, ...filter }) => (value ? [{ ...filter, value }] : []));
  return (
    <NoMatch title="No message matches" filters={filters} onClear={() => go({ ...fromLatest, subject: undefined, q: undefined })}>
      It keeps {plural(stream.state.messages, 'message')}, {count(stream.state.first_seq)} to {count(stream.state.last_seq)}.
    </NoMatch>
  );
}
