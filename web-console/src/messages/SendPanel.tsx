import { Link } from '@tanstack/react-router';
import { useState } from 'react';
import { api, body } from '../api/client';
import type { MessageSend, PublishResult, RequestResult } from './api';
import { useWrite } from '../api/use-write';
import { useDenied } from '../frame/permissions';
import { parseDuration } from '../lib/duration';
import { draftCommand, readDraft } from './draft';
import { problemOf, valueOf } from '../lib/typed/reading';
import { Button } from '../ui/Button';
import { Command } from '../ui/Copy';
import { ErrorLine } from '../ui/ErrorPanel';
import { SelectField } from '../ui/FormFields';
import { Note } from '../ui/states';
import { MessageViewer } from '../streams/MessageViewer';
import { MessageFields } from './MessageFields';
import { leftOutWords, publishedWords, type Publishing, usePublish } from './PublishDialog';

const TIMEOUTS = [2, 5, 10, 30].map((seconds) => ({ value: `${seconds}s`, label: `${seconds} s` }));

interface Props {
  account: string;
  what: Publishing;
  onChange: (what: Publishing) => void;
}

/** Publishes a message or sends it as a request, and shows what came of it. */
export function SendPanel({ account, what, onChange }: Props) {
  const [wait, setWait] = useState('5s');
  const publish = usePublish(account);
  const request = useWrite({
    changes: [],
    send: async (message: MessageSend) =>
      body(
        await api.POST('/v1/accounts/{account}/messages/actions/request', {
          params: { path: { account }, query: { timeout: wait } },
          body: message,
        }),
      ),
  });
  const reading = readDraft(what.draft);
  const busy = publish.isPending || request.isPending;
  const blocked = useDenied('messages:write') ?? (busy ? 'The call is under way.' : problemOf(reading));
  const error = publish.call.error ?? request.call.error;
  const command = draftCommand(what.draft, request.isIdle ? 'pub' : 'request');
  const send = (write: typeof publish | typeof request) => {
    publish.reset();
    request.reset();
    const message = valueOf(reading);
    if (message) write.mutate(message);
  };

  return (
    <div className="workbench">
      <div className="stack" style={{ gap: 12 }}>
        <MessageFields
          draft={what.draft}
          onChange={(draft) => onChange({ ...what, draft })}
          headersHelp={leftOutWords(what.leftOut ?? [])}
        />
        <div className="line wrap" style={{ alignItems: 'flex-end' }}>
          <Button look="primary" blocked={blocked} onClick={() => send(publish)}>
            Publish message
          </Button>
          <Button blocked={blocked} onClick={() => send(request)}>
            Send request
          </Button>
          <SelectField label="Wait for a reply" value={wait} onChange={setWait} options={TIMEOUTS} />
        </div>
      </div>
      <div className="stack">
        {command ? <Command>{command}</Command> : null}
        {error ? <ErrorLine error={error} /> : null}
        {request.isPending ? <p role="status">Waiting for a reply</p> : null}
        {publish.data ? <Published account={account} result={publish.data} /> : null}
        {request.data ? <Requested account={account} result={request.data} /> : null}
      </div>
    </div>
  );
}

function Published({ account, result }: { account: string; result: PublishResult }) {
  return (
    <p role="status">
      {publishedWords(result)}{' '}
      {result.stream && result.seq ? (
        <Link
          to="/accounts/$account/streams/$stream"
          params={{ account, stream: result.stream }}
          search={{ message: result.seq }}
        >
          Show it
        </Link>
      ) : null}
    </p>
  );
}

function Requested({ account, result }: { account: string; result: RequestResult }) {
  if (!result.reply) {
    const title =
      result.outcome === 'no_responders'
        ? 'Nobody subscribes to this subject.'
        : 'No reply came in time. A live tail counts as a subscriber that never replies.';
    return <Note tone="watch" role="status" title={title} />;
  }
  return (
    <div>
      <p role="status">Replied after {Math.round(parseDuration(result.elapsed) ?? 0)} ms</p>
      <MessageViewer account={account} stream={null} message={result.reply} title="Reply" />
    </div>
  );
}
