import { useQueryClient } from '@tanstack/react-query';
import { useNavigate } from '@tanstack/react-router';
import { useMemo, useRef, useState } from 'react';
import { asApiError } from '../../api/error';
import { MESSAGES_A_PAGE, messageQuery, type MessageWindow, useMessages } from '../../api/queries';
import type { Message, Stream } from '../../api/types';
import type { StreamSearch } from '../../routes/messages';
import { big, bytes, clock, count, dateTime } from '../../lib/format';
import { preview } from '../../lib/payload';
import { usePrefs } from '../../lib/prefs';
import { subjectHint, subjectProblem } from '../../lib/subject';
import { Button } from '../../ui/Button';
import { Command } from '../../ui/Copy';
import { ErrorPanel } from '../../ui/ErrorPanel';
import { Views } from '../../ui/Field';
import { StateMark } from '../../ui/StateMark';
import { SubjectChip } from '../../ui/SubjectChip';
import { Empty, Loading, NoMatch } from '../../ui/states';
import { useTableKeys } from '../../ui/use-table-keys';
import { DeleteMessage } from './DeleteMessage';
import { MessageViewer } from './MessageViewer';
import { useQuery } from '../../api/use-query';
import { natsCommand } from '../../lib/shell';
import { exampleSubject } from '../../lib/snippets';
import { readSequence } from '../../lib/typed/count';
import { problemOf, valueOf } from '../../lib/typed/reading';
import { TrimmedInput } from '../../ui/TrimmedInput';

const seqOf = (message: Message) => message.seq;

interface Props {
  account: string;
  stream: Stream;
  search: StreamSearch;
}

/** Reads by sequence: no consumer is made and nothing is acknowledged, on work queues too. */
export function MessagesTab({ account, stream, search }: Props) {
  const navigate = useNavigate();
  const { zone, refreshSeconds } = usePrefs();
  const from = search.from ?? 'latest';
  const [seqText, setSeqText] = useState(search.seq ?? '');
  const [subjectText, setSubjectText] = useState(search.subject ?? '');
  // The chosen message stays in the viewer after it has left the list, or the stream.
  const [held, setHeld] = useState<Message | null>(null);
  const client = useQueryClient();
  const filter = useRef<HTMLInputElement>(null);
  const range: MessageWindow = useMemo(
    () => ({ from: from === 'sequence' && !search.seq ? 'first' : from, sequence: search.seq ?? '', subject: search.subject ?? '' }),
    [from, search.seq, search.subject],
  );
  const query = useMessages(account, stream.name, range, from === 'latest');
  const messages = useMemo(() => query.data?.pages.flatMap((page) => page.data) ?? [], [query.data]);
  const viewer = useRef<HTMLDivElement>(null);
  const chosen = search.message;
  const listed = messages.find((message) => message.seq === chosen);
  if (listed && held?.seq !== listed.seq) setHeld(listed);
  const known = listed ?? (held?.seq === chosen ? held : null);
  const linked = useQuery({ ...messageQuery(account, stream.name, chosen ?? ''), enabled: chosen !== undefined && !known && !query.isPending });
  const shown = chosen === undefined ? messages[0] : (known ?? linked.data);

  const go = (change: Partial<StreamSearch>) => {
    const next = { ...search, message: undefined, ...change };
    void navigate({
      to: '/accounts/$account/streams/$stream',
      params: { account, stream: stream.name },
      search: Object.fromEntries(Object.entries(next).filter(([, value]) => value !== undefined && value !== '')),
      replace: true,
      resetScroll: false,
    });
  };
  const select = (message: Message) => {
    setHeld(message);
    go({ message: message.seq });
  };
  // On a narrow window the viewer stands below the list.
  const show = (message: Message) => {
    select(message);
    if (window.matchMedia('(max-width: 860px)').matches) viewer.current?.scrollIntoView({ block: 'start' });
  };
  // Whoever works in the viewer is reading that message, so a newer one must not replace it.
  const keepShown = () => (chosen === undefined && shown ? select(shown) : undefined);
  const neighbour = (side: 'newer' | 'older') => {
    const ascending = [...messages].sort((a, b) => (big(a.seq) < big(b.seq) ? -1 : 1));
    const found = side === 'newer' ? ascending.find((message) => big(message.seq) > big(shown?.seq)) : ascending.reverse().find((message) => big(message.seq) < big(shown?.seq));
    return found ? () => select(found) : null;
  };
  const copy = async (message: Message) => (message.payload.truncated ? await client.fetchQuery(messageQuery(account, stream.name, message.seq)) : message).payload.data;
  const active = useTableKeys({ rows: messages, id: seqOf, onOpen: select, onMove: select, copy, filter });

  const seqReading = readSequence(seqText);
  const goToSequence = () => {
    const seq = valueOf(seqReading);
    if (seq && seq !== search.seq) go({ seq });
  };
  const seqWrong = from === 'sequence' ? problemOf(seqReading) : undefined;
  const subjectWrong = subjectText ? subjectProblem(subjectText) : null;
  const subjectSlip = subjectWrong ? null : subjectHint(subjectText);
  const own = stream.mirror ? undefined : stream.subjects[0];
  const empty = stream.state.messages === '0';

  if (empty && !query.isPending && messages.length === 0) {
    return (
      <Empty title="No message yet">
        <p className="ink2">{own ? `What is published on ${stream.subjects.join(', ')}` : 'What it copies'} shows up here.</p>
        {own ? <Command>{natsCommand('pub', [exampleSubject(own), stream.allow_msg_counter ? '' : '{"id":1}'], [stream.allow_msg_counter ? '--header=Nats-Incr:+1' : null])}</Command> : null}
      </Empty>
    );
  }

  return (
    <>
      <div className="toolbar" style={{ marginTop: 12, marginBottom: 8 }}>
        <Views
          label="Start from"
          value={from}
          onChange={(value) => go({ from: value === 'latest' ? undefined : value, ...(value === 'sequence' ? { seq: search.seq ?? stream.state.first_seq } : { seq: undefined }) })}
          options={[
            { value: 'latest', label: 'Latest' },
            { value: 'first', label: 'First' },
            { value: 'sequence', label: 'Sequence' },
          ]}
        />
        {from === 'sequence' ? (
          <form
            onSubmit={(event) => {
              event.preventDefault();
              goToSequence();
            }}
          >
            <label className={seqWrong ? 'input mono wrong' : 'input mono'} style={{ width: 150 }}>
              <span className="vh">From sequence</span>
              <input inputMode="numeric" value={seqText} placeholder={search.seq ?? 'sequence'} onChange={(event) => setSeqText(event.target.value)} aria-invalid={seqWrong ? true : undefined} onBlur={goToSequence} />
            </label>
          </form>
        ) : null}
        <form
          className="grow"
          style={{ maxWidth: 360 }}
          onSubmit={(event) => {
            event.preventDefault();
            if (!subjectWrong) go({ subject: subjectText });
          }}
        >
          <label className={subjectWrong ? 'input mono wrong' : 'input mono'}>
            <span className="vh">Only these subjects</span>
            <TrimmedInput
              ref={filter}
              value={subjectText}
              placeholder={stream.subjects[0] ?? 'subject'}
              aria-invalid={subjectWrong ? true : undefined}
              onChange={setSubjectText}
              onBlur={() => (subjectWrong || subjectText === (search.subject ?? '') ? undefined : go({ subject: subjectText }))}
            />
          </label>
        </form>
      </div>
      {(seqWrong ?? subjectWrong) ? (
        <p className="error-line" role="alert" style={{ marginBottom: 8 }}>
          {seqWrong ?? subjectWrong}
        </p>
      ) : subjectSlip ? (
        <p className="finding small ink2" role="status">
          <StateMark state="watch" size={14} hidden="Hint" />
          {subjectSlip.text}
        </p>
      ) : null}
      <div className="line wrap small ink3" style={{ marginBottom: 8 }}>
        {from === 'latest' && refreshSeconds > 0 ? <StateMark state="work">Follows the newest, read every {refreshSeconds} s</StateMark> : null}
        {from === 'latest' ? (
          // It keeps its place while hidden, so that nothing moves under the press that chooses a message.
          <button type="button" className="text-button" style={{ visibility: chosen === undefined ? 'hidden' : 'visible' }} onClick={() => go({})}>
            Let the viewer follow too
          </button>
        ) : null}
        <span className="to-end tiny">Reads by sequence: no consumer is made, nothing is acknowledged</span>
      </div>
      {query.isPending ? <Loading what={`messages of ${stream.name}`} columns={['Sequence', 'Time', 'Subject', 'Size']} /> : null}
      {query.error && messages.length === 0 ? (
        <ErrorPanel what="Messages could not be read" error={asApiError(query.error)} onRetry={() => void query.refetch()} />
      ) : null}
      {query.data && messages.length === 0 ? (
        <NoMatch
          title="No message matches"
          filters={[
            ...(search.subject ? [{ name: 'subject', value: search.subject, onRemove: () => { setSubjectText(''); go({ subject: undefined }); } }] : []),
            ...(from === 'sequence' ? [{ name: 'from sequence', value: search.seq ?? '', onRemove: () => go({ from: undefined, seq: undefined }) }] : []),
          ]}
          onClear={() => {
            setSubjectText('');
            go({ from: undefined, seq: undefined, subject: undefined });
          }}
        >
          {count(stream.state.messages)} messages are kept, {count(stream.state.first_seq)} to {count(stream.state.last_seq)}.
        </NoMatch>
      ) : null}
      {messages.length > 0 ? (
        <>
          <div className="split">
            <div className="scroll-x">
              <table className="pick">
                <caption className="vh">Messages, {from === 'latest' ? 'newest' : 'oldest'} first</caption>
                <thead>
                  <tr>
                    <th>Sequence</th>
                    <th className="from-desk">Time{zone === 'utc' ? ', UTC' : ''}</th>
                    <th>Subject</th>
                    <th className="num from-desk">Size</th>
                    <th className="from-desk from-wide">Payload</th>
                  </tr>
                </thead>
                <tbody>
                  {messages.map((message) => (
                    <tr
                      key={message.seq}
                      id={`row-${message.seq}`}
                      className={[message.seq === shown?.seq ? 'picked' : '', active === message.seq ? 'at-keys' : ''].join(' ').trim() || undefined}
                      onClick={() => show(message)}
                    >
                      <td className="mono nowrap">
                        <button type="button" className="row-button" aria-label={`Show message ${count(message.seq)}`} aria-pressed={message.seq === shown?.seq}>
                          {count(message.seq)}
                        </button>
                        <div className="only-phone ink3 tiny">
                          {clock(message.time, zone)}, {bytes(message.size)}
                        </div>
                      </td>
                      <td className="ink2 nowrap from-desk" title={dateTime(message.time, zone)}>
                        {clock(message.time, zone)}
                      </td>
                      <td>
                        <SubjectChip subject={message.subject} short />
                      </td>
                      <td className="num ink2 from-desk">{bytes(message.size)}</td>
                      <td className="mono ink3 from-desk from-wide payload-cell">
                        <div className="cut">{preview(message.payload)}</div>
                      </td>
                    </tr>
                  ))}
                </tbody>
              </table>
            </div>
            <div className="viewer" ref={viewer} onPointerDown={keepShown} onFocus={keepShown} onScrollCapture={keepShown}>
              {shown ? (
                <MessageViewer
                  account={account}
                  stream={stream.name}
                  message={shown}
                  onNewer={neighbour('newer')}
                  onOlder={neighbour('older')}
                  actions={<DeleteMessage account={account} stream={stream} message={shown} onDeleted={() => go({})} />}
                />
              ) : (
                <p className="viewer-body ink2" role="status">
                  {!linked.error ? `Reading message ${count(chosen ?? 0)}` : asApiError(linked.error).status === 404 ? `Message ${count(chosen ?? 0)} is not kept.` : asApiError(linked.error).message}
                </p>
              )}
            </div>
          </div>
          <div className="table-foot">
            <span>
              {count(big(messages.length))} of {count(stream.state.messages)}
            </span>
            {query.hasNextPage ? (
              <Button blocked={query.isFetchingNextPage ? 'The next ones are being read.' : null} onClick={() => void query.fetchNextPage()}>
                {from === 'latest' ? 'Older' : 'Next'} {MESSAGES_A_PAGE}
              </Button>
            ) : null}
            <span className="to-end from-desk">
              <kbd>J</kbd> <kbd>K</kbd> move, <kbd>C</kbd> copy payload, <kbd>/</kbd> filter
            </span>
          </div>
        </>
      ) : null}
    </>
  );
}
