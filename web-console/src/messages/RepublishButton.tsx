import type { LiveMessage } from './api';
import { useDenied } from '../frame/permissions';
import { draftOf } from './draft';
import { Button } from '../ui/Button';
import { useWholeMessage } from '../streams/MessageViewer';
import type { Publishing } from './PublishDialog';

interface Props {
  account: string;
  stream: string | null;
  message: LiveMessage;
  onEdit: (copy: Publishing) => void;
}

export function RepublishButton({ account, stream, message, onEdit }: Props) {
  const denied = useDenied('messages:write');
  const { payload, partial } = useWholeMessage(account, stream, message);
  return (
    <Button size="compact" blocked={denied ?? partial} onClick={() => onEdit(draftOf({ ...message, payload }))}>
      Republish
    </Button>
  );
}
