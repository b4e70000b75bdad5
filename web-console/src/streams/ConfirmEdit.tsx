import type { Removal } from '../api/types';
import type { Change } from '../lib/changes';
import { removalFigures } from '../lib/removal';
import { ONE_WAY } from './stream-model';
import { DangerDialog } from '../ui/DangerDialog';

/** An edit that waits for its confirmation. */
export interface PendingEdit {
  changes: Change[];
  etag: string;
  removal: Removal | null;
  /** The changes that cannot be taken back. */
  forGood: Change[];
}

interface Props {
  name: string;
  /** What is stored, in the plural: "messages". */
  things: string;
  edit: PendingEdit;
  onConfirm: () => Promise<void>;
  onClose: () => void;
}

/** Asks before an edit of a stream, bucket or consumer that removes data or cannot be taken back. */
export function ConfirmEdit({ name, things, edit, onConfirm, onClose }: Props) {
  const { removal, forGood } = edit;
  const removed = removal ? [{ what: `Stored ${things} removed`, ...removalFigures(removal) }] : [];
  const fixed = forGood.map(({ field }) => ({ what: ONE_WAY[field] ?? field, figure: '', more: field }));
  return (
    <DangerDialog
      opened
      onClose={onClose}
      act={removal ? 'Save and remove data' : 'Save for good'}
      title={removal ? 'Save and remove data from' : undefined}
      name={name}
      impact={[...removed, ...fixed]}
      consequence={
        removal
          ? 'What the new settings no longer keep is removed at once. Changing them back does not restore it.'
          : 'There is no way back, not by the broker either.'
      }
      onConfirm={onConfirm}
    />
  );
}
