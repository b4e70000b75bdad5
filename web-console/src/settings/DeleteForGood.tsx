import { useState } from 'react';
import { api } from '../api/client';
import { useRefresh } from '../api/queries';
import type { DeletedStream } from '../api/types';
import { useDenied } from '../frame/permissions';
import { bytes, count } from '../lib/format';
import { Button } from '../ui/Button';
import { DangerDialog } from '../ui/DangerDialog';
import { noteDone } from '../ui/done-notes';

const PREFIX = { stream: '', kv_bucket: 'KV_', object_bucket: 'OBJ_' };

/** Frees the name and storage of a deleted stream or bucket now. `name` has no bucket prefix. */
export function DeleteForGood({ account, row, name }: { account: string; row: DeletedStream; name: string }) {
  const [opened, setOpened] = useState(false);
  const refresh = useRefresh();
  const denied = useDenied('streams:write');
  const remove = async () => {
    // No living stream has this tag, so one that was restored or made anew meanwhile stays.
    const header = { 'If-Match': '"deleted"' };
    await api.DELETE('/v1/accounts/{account}/streams/{stream}', {
      params: { path: { account, stream: PREFIX[row.kind] + name }, query: { permanent: true }, header },
    });
    noteDone(`${name} deleted for good.`);
    await refresh('deleted-streams', 'account');
  };
  return (
    <>
      <Button
        size="compact"
        look="danger"
        aria-label={`Delete for good: ${name}`}
        blocked={denied}
        onClick={() => setOpened(true)}
      >
        Delete for good
      </Button>
      <DangerDialog
        opened={opened}
        onClose={() => setOpened(false)}
        act="Delete for good"
        title="Permanently delete"
        name={name}
        impact={[{ what: 'Messages', figure: count(row.messages), more: bytes(row.bytes) }]}
        consequence="There is no undo. Its snapshots stay."
        onConfirm={remove}
      />
    </>
  );
}
