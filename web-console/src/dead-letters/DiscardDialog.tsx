import { useState } from 'react';
import { useDiscard, useDiscardCount } from './api';
import { asApiError } from '../api/error';
import type { DiscardRequest } from '../api/types';
import { count, plural } from '../lib/format';
import { DangerDialog } from '../ui/DangerDialog';
import { noteDone } from '../ui/done-notes';
import { ErrorLine } from '../ui/ErrorPanel';

interface Props {
  account: string;
  requests: readonly DiscardRequest[];
  /** What is typed to confirm. */
  name: string;
  onClose: () => void;
  onDone: () => void;
}

export function DiscardDialog({ account, requests, name, onClose, onDone }: Props) {
  const [discarded, setDiscarded] = useState<bigint | null>(null);
  const { data, error } = useDiscardCount(account, requests);
  const discard = useDiscard(account, setDiscarded);
  const figure = data ? `${data.more ? 'at least ' : ''}${count(data.messages)}` : error ? 'unknown' : 'counting';
  return (
    <DangerDialog
      opened
      onClose={onClose}
      act="Discard dead letters"
      title="Discard dead letters of"
      name={name}
      impact={[
        {
          what: 'Dead letters removed',
          figure,
          more: `from ${requests.map((request) => request.dead_letter_stream).join(', ')}`,
        },
        ...(discarded === null ? [] : [{ what: 'Removed so far', figure: count(discarded) }]),
      ]}
      consequence={
        error ? <ErrorLine error={asApiError(error)} /> : 'They cannot be redriven afterwards. There is no undo.'
      }
      onConfirm={async () => {
        noteDone(`${plural(await discard.mutateAsync(requests), 'dead letter')} discarded.`);
        onDone();
      }}
    />
  );
}
