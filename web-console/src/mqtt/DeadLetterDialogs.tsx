import { useState } from 'react';
import { bytes, count, plural } from '../lib/format';
import { hexDump, payloadBytes, payloadText } from '../lib/payload';
import { Button } from '../ui/Button';
import { Dialog } from '../ui/Dialog';
import { noteDone } from '../ui/done-notes';
import { FormDialog } from '../ui/FormDialog';
import { PlainField } from '../ui/FormFields';
import { PayloadCode } from '../ui/PayloadCode';
import { Note } from '../ui/states';
import { type DeadLetter, type SendResult, useDiscardDeadLetters, useSendDeadLetters } from './dead-letters-api';

interface Props {
  account: string;
  /** Null for all dead letters. */
  letter: DeadLetter | null;
  onClose: () => void;
}

const selection = (letter: DeadLetter | null) => (letter ? { sequences: [letter.seq] } : { all: true });

export function LetterViewer({ letter, onClose }: { letter: DeadLetter; onClose: () => void }) {
  const { payload } = letter;
  const text = payload.encoding === 'base64' ? hexDump(payloadBytes(payload)) : payloadText(payload);
  return (
    <Dialog
      opened
      onClose={onClose}
      title={<span className="mono break">{letter.topic}</span>}
      lead={`Dead letter ${letter.seq}, ${bytes(letter.size)}.${payload.truncated ? ' Only its start is shown; REST gives all of it.' : ''}`}
      foot={<Button onClick={onClose}>Done</Button>}
    >
      <div className="stack">
        <dl className="pairs">
          <dt>Reason</dt>
          <dd className="break">{letter.detail}</dd>
          <dt>Code</dt>
          <dd className="mono">{letter.reason}</dd>
          <dt>Client ID</dt>
          <dd className="break">{letter.client_id ?? 'None, since this is a will'}</dd>
        </dl>
        <PayloadCode text={text} json={false} label="Payload" />
      </div>
    </Dialog>
  );
}

export function SendDialog({ account, letter, onClose }: Props) {
  const [topic, setTopic] = useState(letter?.topic ?? '');
  const send = useSendDeadLetters(account);
  const moved = letter && topic !== letter.topic ? { topic } : {};
  const [refusal] = send.data?.refused ?? [];
  const finished = ({ sent, refused }: SendResult) => {
    if (refused.length) return;
    noteDone(`${plural(sent, 'message')} sent again.`);
    onClose();
  };
  return (
    <FormDialog
      opened
      onClose={onClose}
      title={letter ? 'Send this message again' : 'Send all again'}
      lead="Messages go out at QoS 1 and are not retained. Subscribers may have received them before. Each leaves this list once it is acknowledged."
      act="Send"
      call={send.call}
      onSubmit={() => send.mutate({ ...selection(letter), ...moved }, { onSuccess: finished })}
    >
      {letter ? (
        <PlainField label="Topic" value={topic} onChange={setTopic} error={send.call.error?.fieldReasons.topic} />
      ) : (
        <p className="small ink2">
          This sends what your streams refused, oldest first. Messages with a denied or invalid topic stay.
        </p>
      )}
      {letter?.reason === 'publish_denied' ? (
        <Note tone="watch" title="The device was not allowed to publish this">
          It is sent with your rights, so check its topic and payload first.
        </Note>
      ) : null}
      {send.data && refusal ? (
        <Note tone="watch" title={`${count(send.data.sent)} sent, ${count(send.data.refused.length)} refused again`}>
          {refusal.detail}
        </Note>
      ) : null}
    </FormDialog>
  );
}

export function DiscardDialog({ account, letter, onClose }: Props) {
  const discard = useDiscardDeadLetters(account);
  const finished = ({ discarded }: { discarded: number }) => {
    noteDone(`${plural(discarded, 'dead letter')} discarded.`);
    onClose();
  };
  return (
    <FormDialog
      opened
      danger
      onClose={onClose}
      title={letter ? 'Discard this dead letter' : 'Discard all dead letters'}
      act="Discard permanently"
      call={discard.call}
      onSubmit={() => discard.mutate(selection(letter), { onSuccess: finished })}
    >
      {letter ? <p className="mono break">{letter.topic}</p> : null}
      <p className="ink2">This has no undo, and devices do not send acknowledged messages again.</p>
    </FormDialog>
  );
}
