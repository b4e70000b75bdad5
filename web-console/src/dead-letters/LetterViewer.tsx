import { Link } from '@tanstack/react-router';
import { messageQuery } from '../api/queries';
import type { DeadLetter } from '../api/types';
import { useQuery } from '../api/use-query';
import { reasonWords } from './dead-letters';
import { count } from '../lib/format';
import { MessageViewer } from '../streams/MessageViewer';

interface Props {
  account: string;
  letter: DeadLetter;
  onNewer: (() => void) | null;
  onOlder: (() => void) | null;
  /** The buttons that act on it. */
  children: React.ReactNode;
}

export function LetterViewer({ account, letter, onNewer, onOlder, children }: Props) {
  const { stream, consumer } = letter;
  // The list of dead letters has no decoded payloads.
  const decoded = useQuery(messageQuery(account, letter.dead_letter_stream, letter.seq)).data?.decoded;
  const facts = (
    <>
      <dt>Reason</dt>
      <dd>{reasonWords(letter.reason)}</dd>
      {letter.detail ? (
        <>
          <dt>Worker’s error</dt>
          <dd>{letter.detail}</dd>
        </>
      ) : null}
      <dt>Attempts</dt>
      <dd>{count(letter.deliveries)}</dd>
      <dt>Consumer</dt>
      <dd>
        <Link
          className="mono"
          to="/accounts/$account/streams/$stream/consumers/$consumer"
          params={{ account, stream, consumer }}
        >
          {consumer}
        </Link>
      </dd>
      <dt>Origin</dt>
      <dd>
        <Link
          className="mono"
          to="/accounts/$account/streams/$stream"
          params={{ account, stream }}
          search={{ message: letter.stream_seq }}
        >
          {stream}, sequence {count(letter.stream_seq)}
        </Link>
      </dd>
    </>
  );
  return (
    <MessageViewer
      account={account}
      stream={letter.dead_letter_stream}
      message={decoded ? { ...letter, decoded } : letter}
      onNewer={onNewer}
      onOlder={onOlder}
      facts={facts}
      actions={children}
    />
  );
}
