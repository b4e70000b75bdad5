import { type ReactElement, useState } from 'react';
import { api, body } from '../api/client';
import type { components } from '../api/schema';
import { plural } from '../lib/format';
import { useCall } from '../lib/use-call';
import { Button } from '../ui/Button';
import { Dialog } from '../ui/Dialog';
import { ErrorLine } from '../ui/ErrorPanel';

type Verification = components['schemas']['AuditVerification'];

function Result({ part }: { part: Verification | null }): ReactElement {
  const events = plural(part?.verified ?? 0, 'event');
  if (!part || part.more) return <p>Checking: {events} so far.</p>;
  if (part.broken_event_id) {
    return (
      <p>
        <b>The log was altered.</b> After {events}, <span className="mono break">{part.broken_event_id}</span> was
        changed or follows a gap. Contact support.
      </p>
    );
  }
  return (
    <>
      <p>
        <b>The log is intact:</b> {events} checked. Keep the newest hash to show later that none of them was replaced.
      </p>
      <p className="mono small break">{part.hash}</p>
    </>
  );
}

/** Checks the hash chain of the organisation's audit log, part by part. */
export function VerifyAudit({ org }: { org: string }): ReactElement {
  const call = useCall();
  const [opened, setOpened] = useState(false);
  const [part, setPart] = useState<Verification | null>(null);
  const verify = async (after: number): Promise<void> => {
    if (after === 0) setPart(null);
    const next = body(
      await api.GET('/v1/orgs/{org}/audit-events/verification', { params: { path: { org }, query: { after } } }),
    );
    setPart(next);
    if (next.more) await verify(next.verified);
  };
  const open = (): void => {
    setOpened(true);
    void call.run(() => verify(0));
  };
  const close = (): void => setOpened(false);
  return (
    <>
      <Button onClick={open}>Verify log</Button>
      <Dialog opened={opened} onClose={close} title="Verify the audit log" foot={<Button onClick={close}>Done</Button>}>
        <div className="stack" role="status">
          {call.error ? <ErrorLine error={call.error} /> : <Result part={part} />}
        </div>
      </Dialog>
    </>
  );
}
