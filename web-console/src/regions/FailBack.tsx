import { useState } from 'react';
import { asApiError } from '../api/error';
import { useOperations } from '../api/resources';
import type { Stream } from '../api/types';
import { useDenied } from '../frame/permissions';
import { count } from '../lib/format';
import { Button } from '../ui/Button';
import { DangerDialog } from '../ui/DangerDialog';
import { noteDone } from '../ui/done-notes';
import { ErrorLine } from '../ui/ErrorPanel';
import { Note } from '../ui/states';
import { useFailBack, useFailbackPlan } from './api';

const STEPS: Record<string, string> = {
  keep_uncopied: 'The messages that only this stream has are being copied to a side stream.',
  replace_with_mirror: 'This stream is being replaced with a mirror of the live one.',
  promote: 'This mirror is promoted once it has caught up.',
};

export function FailBackButton({ stream }: { stream: Stream }): React.ReactElement {
  const [asked, setAsked] = useState(false);
  const denied = useDenied('streams:write');
  return (
    <>
      <Button blocked={denied} onClick={() => setAsked(true)}>
        Fail back
      </Button>
      {asked ? <FailBackDialog stream={stream} onClose={() => setAsked(false)} /> : null}
    </>
  );
}

function FailBackDialog({ stream, onClose }: { stream: Stream; onClose: () => void }): React.ReactElement {
  const plan = useFailbackPlan(stream);
  const failBack = useFailBack(stream);
  const from = plan.data?.kept_from_seq;
  const kept = from ? `from sequence ${count(from)}` : 'none';
  return (
    <DangerDialog
      opened
      onClose={onClose}
      act="Fail back"
      name={stream.name}
      impact={[
        {
          what: 'Messages that only it may have',
          figure: plan.data ? kept : 'not known',
          more: from ? 'kept in a side stream' : null,
        },
      ]}
      consequence={`${stream.name} is replaced with a mirror of ${stream.superseded_by?.stream ?? ''}, which is promoted once it has caught up. Clients go on meanwhile, apart from a short pause at the end.`}
      onConfirm={async () => {
        await failBack.mutateAsync(undefined);
        noteDone(`Failing back to ${stream.name} has begun.`);
      }}
    >
      {plan.error && !failBack.isSuccess ? <ErrorLine error={asApiError(plan.error)} /> : null}
    </DangerDialog>
  );
}

/** The latest failback of a stream, unless that has succeeded. */
export function FailBackProgress({ stream }: { stream: Stream }): React.ReactElement | null {
  const latest = useOperations(stream.account_id).data?.find(
    ({ kind, target }) => kind === 'stream.fail_back' && target.endsWith(`/${stream.name}`),
  );
  const step = latest?.steps.find(({ state }) => state !== 'succeeded');
  if (!step) return null;
  return step.state === 'failed' ? (
    <Note tone="fault" title="Failing back has stopped.">
      {step.error}
    </Note>
  ) : (
    <Note tone={step.error ? 'watch' : 'held'} title="Failing back.">
      {STEPS[step.name]} {step.error}
    </Note>
  );
}
