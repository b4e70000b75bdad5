import { Progress } from '@mantine/core';
import { useCancelRedrive } from './api';
import type { Redrive } from '../api/types';
import { useDenied } from '../frame/permissions';
import { isRunning, redriveWords } from './dead-letters';
import { big, count, share } from '../lib/format';
import { Button } from '../ui/Button';
import { ErrorLine } from '../ui/ErrorPanel';
import { Note } from '../ui/states';

interface Props {
  account: string;
  stream: string;
  consumer: string;
  redrive: Redrive | null | undefined;
}

/** A redrive that runs or has failed. */
export function RedriveNote({ redrive, ...path }: Props) {
  const cancel = useCancelRedrive(path);
  const no = useDenied('consumers:write');
  const name = `${path.stream} / ${path.consumer}`;
  if (redrive?.state === 'failed') {
    return (
      <Note
        tone="fault"
        title={
          <span className="break">
            The redrive of {name} {redriveWords(redrive)}.
          </span>
        }
      >
        {redrive.error} The rest is still among the dead letters.
      </Note>
    );
  }
  if (!redrive || !isRunning(redrive)) return null;
  return (
    <Note
      tone={redrive.error ? 'watch' : 'info'}
      role="status"
      title={
        <span className="break">
          Redriving {name}: {redriveWords(redrive)}
        </span>
      }
      actions={
        <Button
          size="compact"
          blocked={no ?? (cancel.isPending ? 'The call is under way.' : null)}
          onClick={() => cancel.mutate(undefined)}
        >
          Stop redrive
        </Button>
      }
    >
      <Progress
        my={6}
        maw={480}
        aria-label={`Redrive of ${name}`}
        value={share(big(redrive.done) + big(redrive.skipped), redrive.total) ?? 0}
      />
      <span className="break">
        {redrive.subject ? `To ${redrive.subject}` : 'To the consumer, as its workers acknowledge'}
        {redrive.rate ? `, at most ${count(redrive.rate)} a second` : ''}. {redrive.error}
      </span>
      {cancel.call.error ? <ErrorLine error={cancel.call.error} /> : null}
    </Note>
  );
}
