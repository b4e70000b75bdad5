import { IconTrash } from '@tabler/icons-react';
import { useState } from 'react';
import { api } from '../api/client';
import { useRefresh } from '../api/queries';
import type { Message, Stream } from '../api/types';
import { useDenied } from '../frame/permissions';
import { bytes } from '../lib/format';
import { Button } from '../ui/Button';
import { DangerDialog } from '../ui/DangerDialog';
import { noteDone } from '../ui/done-notes';

interface Props {
  account: string;
  stream: Stream;
  message: Message;
  onDeleted: () => void;
}

export function DeleteMessage({ account, stream, message, onDeleted }: Props) {
  const refresh = useRefresh();
  const no = useDenied('streams:write');
  const [deleting, setDeleting] = useState(false);
  return (
    <>
      <Button
        size="compact"
        square
        look="danger"
        aria-label="Delete message"
        blocked={no ?? (stream.deny_delete ? 'This stream forbids deleting single messages.' : null)}
        onClick={() => setDeleting(true)}
      >
        <IconTrash size={15} stroke={1.6} aria-hidden="true" />
      </Button>
      <DangerDialog
        opened={deleting}
        onClose={() => setDeleting(false)}
        act="Delete message"
        name={message.seq}
        impact={[{ what: 'Message', figure: bytes(message.size), more: message.subject }]}
        consequence="Consumers that have not had it yet will not get it. There is no undo."
        onConfirm={async () => {
          await api.DELETE('/v1/accounts/{account}/streams/{stream}/messages/{seq}', {
            params: { path: { account, stream: stream.name, seq: message.seq } },
          });
          await refresh('messages', 'stream', 'streams');
          onDeleted();
          noteDone(`Message ${message.seq} deleted.`);
        }}
      />
    </>
  );
}
