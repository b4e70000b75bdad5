import { Link } from '@tanstack/react-router';
import { useState } from 'react';
import { useDenied } from '../frame/permissions';
import { bytes, count, dateTime } from '../lib/format';
import { usePrefs } from '../lib/prefs';
import { Button } from '../ui/Button';
import { type Column, DataTable } from '../ui/DataTable';
import { StateMark } from '../ui/StateMark';
import type { Snapshot } from './api';
import { DeleteDialog, DownloadDialog, RestoreDialog } from './SnapshotDialogs';

const RESTORING = 'It is being restored.';

type Act = 'download' | 'restore' | 'delete';

interface Props {
  caption: string;
  rows: readonly Snapshot[];
  withStream?: boolean;
}

export function SnapshotTable({ caption, rows, withStream }: Props) {
  const { zone } = usePrefs();
  const [dialog, setDialog] = useState<{ kind: Act; snapshot: Snapshot } | null>(null);
  const time = (row: Snapshot) => dateTime(row.taken_at ?? row.created_at, zone);
  const columns: Column<Snapshot>[] = [
    {
      id: 'time',
      header: 'Snapshot',
      cell: (row) => (
        <div className="two-lines">
          {withStream ? <span className="mono break wrap-words">{row.stream}</span> : null}
          <span className="wrap-words">{time(row)}</span>
          {row.scheduled ? <span className="tiny ink3">Scheduled</span> : null}
          {row.description ? <span className="tiny ink3 break wrap-words">{row.description}</span> : null}
          <div className="only-phone">
            <State snapshot={row} />
          </div>
        </div>
      ),
    },
    { id: 'state', header: 'State', className: 'from-desk', cell: (row) => <State snapshot={row} /> },
    { id: 'messages', header: 'Messages', className: 'num from-desk', cell: (row) => count(row.messages) },
    { id: 'consumers', header: 'Consumers', className: 'num from-wide', cell: (row) => count(row.consumers) },
    { id: 'size', header: 'Stored', className: 'num from-desk', cell: (row) => bytes(row.stored_bytes) },
    {
      id: 'actions',
      header: 'Actions',
      hiddenHeader: true,
      className: 'num',
      cell: (row) => (
        <Actions snapshot={row} time={time(row)} onChoose={(kind) => setDialog({ kind, snapshot: row })} />
      ),
    },
  ];
  const close = () => setDialog(null);
  return (
    <>
      <DataTable caption={caption} columns={columns} rows={rows} rowId={(row) => row.id} />
      {dialog?.kind === 'download' ? <DownloadDialog snapshot={dialog.snapshot} onClose={close} /> : null}
      {dialog?.kind === 'restore' ? <RestoreDialog snapshot={dialog.snapshot} onClose={close} /> : null}
      {dialog?.kind === 'delete' ? <DeleteDialog snapshot={dialog.snapshot} onClose={close} /> : null}
    </>
  );
}

interface ActionProps {
  snapshot: Snapshot;
  time: string;
  onChoose: (kind: Act) => void;
}

function Actions({ snapshot, time, onChoose }: ActionProps) {
  const denied = useDenied('streams:write');
  const noConsumers = useDenied('consumers:write');
  const noPayloads = useDenied('messages:read');
  const busy = snapshot.restore?.state === 'running' ? RESTORING : null;
  const notReady = snapshot.state === 'ready' ? null : 'The snapshot is not ready.';
  return (
    <span className="line row-actions">
      <Button
        size="compact"
        aria-label={`Download the snapshot of ${time}`}
        blocked={noPayloads ?? notReady}
        onClick={() => onChoose('download')}
      >
        Download
      </Button>
      <Button
        size="compact"
        aria-label={`Restore the snapshot of ${time}`}
        blocked={denied ?? (snapshot.consumers ? noConsumers : null) ?? notReady ?? busy}
        onClick={() => onChoose('restore')}
      >
        Restore
      </Button>
      <Button
        size="compact"
        look="danger"
        aria-label={`Delete the snapshot of ${time}`}
        blocked={denied ?? busy}
        onClick={() => onChoose('delete')}
      >
        Delete
      </Button>
    </span>
  );
}

function State({ snapshot }: { snapshot: Snapshot }) {
  const { state, restore } = snapshot;
  if (state === 'creating') return <StateMark state="work">Being taken</StateMark>;
  return (
    <div className="two-lines">
      {state === 'failed' ? <StateMark state="fault">Failed</StateMark> : null}
      {state === 'ready' && restore?.state !== 'running' ? <StateMark state="steady">Ready</StateMark> : null}
      {restore?.state === 'running' ? <StateMark state="work">Being restored</StateMark> : null}
      <span className="tiny ink3 break wrap-words">
        {snapshot.error}
        {restore?.state === 'running'
          ? `as ${restore.stream}, ${bytes(restore.sent_bytes)} of ${bytes(snapshot.stored_bytes)} sent`
          : null}
        {restore?.state === 'failed' ? `The restore as ${restore.stream} failed. ${restore.error ?? ''}` : null}
        {restore?.state === 'done' ? (
          <>
            Restored as{' '}
            <Link
              to="/accounts/$account/streams/$stream"
              params={{ account: snapshot.account_id, stream: restore.stream }}
              className="mono"
            >
              {restore.stream}
            </Link>
          </>
        ) : null}
      </span>
    </div>
  );
}
