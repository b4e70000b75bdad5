import { useState } from 'react';
import { useRefresh } from '../api/queries';
import type { DeletedStream } from '../api/types';
import { useDenied } from '../frame/permissions';
import { bytes, count, dateTime } from '../lib/format';
import { usePrefs } from '../lib/prefs';
import { useCall } from '../lib/use-call';
import { Button } from '../ui/Button';
import { DangerDialog } from '../ui/DangerDialog';
import { noteDone } from '../ui/done-notes';
import { ErrorLine } from '../ui/ErrorPanel';
import { bareName, deleteForGood, restoreDeleted } from './deleted';

const TO_RESTORE = { stream: 'streams:write', kv_bucket: 'kv:write', object_bucket: 'objects:write' } as const;

/** The buttons that restore a deleted stream or bucket, or free its name and storage now. */
export function DeletedActions({ row }: { row: DeletedStream }) {
  const [asking, setAsking] = useState(false);
  const refresh = useRefresh();
  const call = useCall();
  const noRestore = useDenied(TO_RESTORE[row.kind]);
  const noDelete = useDenied('streams:write');
  const name = bareName(row);
  const finish = async (done: string) => {
    noteDone(`${name} ${done}.`);
    await refresh('deleted-streams', 'streams', 'kv', 'objects', 'account');
  };
  const restore = () =>
    call.run(async (key) => {
      await restoreDeleted(row, key);
      await finish('restored');
    }, row.name);
  return (
    // React passes the dialog's submit on to a form around these buttons.
    <div onSubmit={(event) => event.stopPropagation()}>
      <span className="line row-actions">
        <Button
          size="compact"
          aria-label={`Restore ${name}`}
          blocked={call.busy ? 'A call is under way.' : noRestore}
          onClick={restore}
        >
          Restore
        </Button>
        <Button
          size="compact"
          look="danger"
          aria-label={`Delete for good: ${name}`}
          blocked={noDelete}
          onClick={() => setAsking(true)}
        >
          Delete for good
        </Button>
      </span>
      {call.error ? <ErrorLine error={call.error} /> : null}
      <DangerDialog
        opened={asking}
        onClose={() => setAsking(false)}
        act="Delete for good"
        title="Permanently delete"
        name={name}
        impact={[{ what: 'Messages', figure: count(row.messages), more: bytes(row.bytes) }]}
        consequence="There is no undo. Its snapshots stay."
        onConfirm={async () => {
          await deleteForGood(row);
          await finish('deleted for good');
        }}
      />
    </div>
  );
}

/** Says in a form that a deleted stream or bucket keeps the name, and offers the ways on. */
export function NameOfDeleted({ row }: { row: DeletedStream }) {
  const { zone } = usePrefs();
  return (
    <span className="stack name-of-deleted">
      <span>
        {bareName(row)} was deleted, and keeps its name until {dateTime(row.purge_at, zone)} so that it can be restored.
        Choose another name, or:
      </span>
      <DeletedActions row={row} />
    </span>
  );
}
