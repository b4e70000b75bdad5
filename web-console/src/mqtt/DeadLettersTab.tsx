import { useState } from 'react';
import { useDenied } from '../frame/permissions';
import { bytesOf, plural } from '../lib/format';
import { Ago } from '../ui/Ago';
import { Button } from '../ui/Button';
import { type Column, DataTable } from '../ui/DataTable';
import { Listing } from '../ui/Listing';
import { MoreRows } from '../ui/MoreRows';
import { Section } from '../ui/Page';
import { Empty } from '../ui/states';
import { useStatus } from './api';
import { type DeadLetter, useDeadLetters } from './dead-letters-api';
import { DiscardDialog, LetterViewer, SendDialog } from './DeadLetterDialogs';

/** An open dialog. Without a letter it is about all of them. */
type Opened = { kind: 'view'; letter: DeadLetter } | { kind: 'send' | 'discard'; letter: DeadLetter | null };

const COLUMNS: Column<DeadLetter>[] = [
  { id: 'topic', header: 'Topic', cellClassName: 'mqtt-text mono bold', cell: (row) => row.topic },
  { id: 'detail', header: 'Reason', className: 'from-desk', cellClassName: 'mqtt-text', cell: (row) => row.detail },
  {
    id: 'client',
    header: 'Client ID',
    className: 'from-wide',
    cellClassName: 'mqtt-text',
    cell: (row) => row.client_id ?? <span className="ink3">a will</span>,
  },
  { id: 'time', header: 'Refused', className: 'num from-desk', cell: (row) => <Ago time={row.time} /> },
];

const EMPTY = (
  <Empty title="No dead letters">
    <p className="ink2">
      MQTT 3.1.1 cannot tell a device that its message was refused. Such messages and refused wills are kept here, so
      that you can send them again.
    </p>
  </Empty>
);

export function DeadLettersTab({ account }: { account: string }) {
  const letters = useDeadLetters(account);
  const status = useStatus(account).data;
  const sendDenied = useDenied('messages:write');
  const discardDenied = useDenied('streams:write');
  const [opened, setOpened] = useState<Opened | null>(null);
  const close = () => setOpened(null);
  const buttons = (letter: DeadLetter | null) => (
    <>
      <Button
        size="compact"
        blocked={sendDenied}
        aria-label={letter ? `Send again: ${letter.topic}` : undefined}
        onClick={() => setOpened({ kind: 'send', letter })}
      >
        {letter ? 'Send again' : 'Send all again'}
      </Button>{' '}
      <Button
        size="compact"
        blocked={discardDenied}
        aria-label={letter ? `Discard ${letter.topic}` : undefined}
        onClick={() => setOpened({ kind: 'discard', letter })}
      >
        {letter ? 'Discard' : 'Discard all'}
      </Button>
    </>
  );
  const actions: Column<DeadLetter> = {
    id: 'actions',
    header: 'Actions',
    hiddenHeader: true,
    className: 'num',
    cell: (letter) => (
      <>
        <Button size="compact" aria-label={`View ${letter.topic}`} onClick={() => setOpened({ kind: 'view', letter })}>
          View
        </Button>{' '}
        {buttons(letter)}
      </>
    ),
  };
  const held = status
    ? `${plural(status.dead_letters, 'message')}, ${bytesOf(status.dead_letter_bytes, status.dead_letter_max_bytes)}`
    : '';
  return (
    <>
      <Listing query={letters} what="dead letters" columns={['Topic', 'Reason']} empty={EMPTY}>
        {(rows) => (
          <Section first title="Dead letters" aside={held} end={<span className="line">{buttons(null)}</span>}>
            <DataTable caption="Dead letters" columns={[...COLUMNS, actions]} rows={rows} rowId={(row) => row.seq} />
            <MoreRows pages={letters} />
          </Section>
        )}
      </Listing>
      {opened?.kind === 'view' ? <LetterViewer letter={opened.letter} onClose={close} /> : null}
      {opened?.kind === 'send' ? <SendDialog account={account} letter={opened.letter} onClose={close} /> : null}
      {opened?.kind === 'discard' ? <DiscardDialog account={account} letter={opened.letter} onClose={close} /> : null}
    </>
  );
}
