import { useState } from 'react';
import { useDenied } from '../frame/permissions';
import { bytes } from '../lib/format';
import { hexDump, payloadBytes, payloadText, preview } from '../lib/payload';
import { Ago } from '../ui/Ago';
import { Button } from '../ui/Button';
import { DangerDialog } from '../ui/DangerDialog';
import { type Column, DataTable } from '../ui/DataTable';
import { Dialog } from '../ui/Dialog';
import { noteDone } from '../ui/done-notes';
import { Listing } from '../ui/Listing';
import { MoreRows } from '../ui/MoreRows';
import { PayloadCode } from '../ui/PayloadCode';
import { Empty } from '../ui/states';
import { type Retained, useRemoveRetained, useRetained } from './api';
import { useSearchField } from './parts';

const COLUMNS: Column<Retained>[] = [
  { id: 'topic', header: 'Topic', cellClassName: 'mqtt-text mono bold', cell: (row) => row.topic },
  {
    id: 'payload',
    header: 'Payload',
    className: 'from-desk',
    cellClassName: 'mqtt-text',
    cell: (row) => <div className="mono cut">{preview(row.payload)}</div>,
  },
  { id: 'qos', header: 'QoS', className: 'num from-wide', cell: (row) => row.qos },
  { id: 'size', header: 'Size', className: 'num from-wide', cell: (row) => bytes(row.size) },
  { id: 'time', header: 'Stored', className: 'num from-desk', cell: (row) => <Ago time={row.time} /> },
];

export function RetainedTab({ account }: { account: string }) {
  const { search, field } = useSearchField('Topic filter', 'plant/+/state');
  const retained = useRetained(account, search);
  const remove = useRemoveRetained(account);
  const denied = useDenied('messages:write');
  const [viewed, setViewed] = useState<Retained | null>(null);
  const [removing, setRemoving] = useState<Retained | null>(null);
  const actions: Column<Retained> = {
    id: 'actions',
    header: 'Actions',
    hiddenHeader: true,
    className: 'num',
    cell: (row) => (
      <>
        <Button size="compact" aria-label={`View ${row.topic}`} onClick={() => setViewed(row)}>
          View
        </Button>{' '}
        <Button size="compact" blocked={denied} aria-label={`Remove ${row.topic}`} onClick={() => setRemoving(row)}>
          Remove
        </Button>
      </>
    ),
  };
  const empty = search ? (
    <p className="ink2">No retained message matches. End the filter with /# to include the levels below it.</p>
  ) : (
    <Empty title="No retained message yet">
      <p className="ink2">
        A topic keeps the last message that was published with the retain flag (mosquitto_pub -r), and gives it to each
        new subscriber.
      </p>
    </Empty>
  );
  return (
    <>
      {search || retained.data?.length !== 0 ? field : null}
      <Listing query={retained} what="retained messages" columns={['Topic', 'Payload']} empty={empty}>
        {(rows) => (
          <>
            <DataTable
              caption="Retained messages"
              columns={[...COLUMNS, actions]}
              rows={rows}
              rowId={(row) => row.topic}
            />
            <MoreRows pages={retained} />
          </>
        )}
      </Listing>
      {viewed ? <Viewer message={viewed} onClose={() => setViewed(null)} /> : null}
      {removing ? (
        <DangerDialog
          opened
          onClose={() => setRemoving(null)}
          act="Remove message"
          title="Remove the retained message of"
          name={removing.topic}
          impact={[{ what: 'Size', figure: bytes(removing.size) }]}
          consequence="This has no undo. New subscribers no longer get it. Copies in your streams stay."
          onConfirm={async () => {
            await remove.mutateAsync(removing.topic);
            noteDone(`Retained message of ${removing.topic} removed.`);
          }}
        />
      ) : null}
    </>
  );
}

function Viewer({ message, onClose }: { message: Retained; onClose: () => void }) {
  const { topic, payload, size, qos } = message;
  const text = payload.encoding === 'base64' ? hexDump(payloadBytes(payload)) : payloadText(payload);
  return (
    <Dialog
      opened
      onClose={onClose}
      title={<span className="mono break">{topic}</span>}
      lead={`${bytes(size)} at QoS ${qos}.${payload.truncated ? ' Only its start is shown; subscribe to get all of it.' : ''}`}
      foot={<Button onClick={onClose}>Done</Button>}
    >
      <PayloadCode text={text} json={false} label="Payload" />
    </Dialog>
  );
}
