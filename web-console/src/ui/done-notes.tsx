import { Notifications, notifications, notificationsStore } from '@mantine/notifications';
import { IconX } from '@tabler/icons-react';
import { asApiError } from '../api/error';
import { Button } from './Button';
import { StateMark } from './StateMark';

// Notes tell of things that are done. What needs an answer never appears here.

const MOST = 3;
type Undo = () => Promise<void>;

function DoneNote({ text, undo, onClose }: { text: string; undo: Undo | undefined; onClose: () => void }) {
  return (
    <div className="done-note">
      <StateMark state="steady" />
      <span className="grow">{text}</span>
      {undo ? (
        <Button
          size="compact"
          onClick={() => {
            onClose();
            undo().catch((error: unknown) => noteDone(asApiError(error).message));
          }}
        >
          Undo
        </Button>
      ) : null}
      <Button look="ghost" size="compact" square aria-label="Close note" onClick={onClose}>
        <IconX size={14} stroke={1.6} aria-hidden="true" />
      </Button>
    </div>
  );
}

/** With `undo`, for ten seconds, a way back. The oldest note makes room, so that a new one never waits. */
export function noteDone(text: string, undo?: Undo): void {
  const oldest = notificationsStore.getState().notifications.at(-MOST)?.id;
  if (oldest) notifications.hide(oldest);
  const id: string = notifications.show({
    role: 'group',
    autoClose: undo ? 10_000 : 8_000,
    message: <DoneNote text={text} undo={undo} onClose={() => notifications.hide(id)} />,
  });
}

export function DoneNotes() {
  return (
    <div className="done-notes" role="status">
      <Notifications unstyled withinPortal={false} limit={MOST} transitionDuration={0} renderNotification={(note) => note.message} />
    </div>
  );
}
