import { useId, useState } from 'react';
import { useHere } from '../frame/here';
import { useDenied } from '../frame/permissions';
import { Ago } from '../ui/Ago';
import { Button } from '../ui/Button';
import { noteDone } from '../ui/done-notes';
import { ErrorLine } from '../ui/ErrorPanel';
import { FormDialog } from '../ui/FormDialog';
import { PlainField } from '../ui/FormFields';
import { StateMark } from '../ui/StateMark';
import { type Finding, type Fix, useDismiss, useRestore } from './api';
import { remedyLink, SeverityMark, TargetLink } from './parts';

interface Props {
  finding: Finding;
  /** Whether a fix is under way. */
  busy: boolean;
  onFix: (fix: Fix) => void;
  onResize: (fix: Fix) => void;
  /** Why this finding's last fix failed. */
  children?: React.ReactNode;
}

export function FindingCard({ finding, busy, onFix, onResize, children }: Props) {
  const { account } = useHere();
  const id = useId();
  const { dismissal } = finding;
  return (
    <article className="finding" aria-labelledby={`${id}-title ${id}-target`}>
      <div className="finding-part">
        <div className="line wrap small">
          <SeverityMark severity={finding.severity} />
          <span id={`${id}-target`}>
            <TargetLink account={account.id} target={finding.target} />
          </span>
          <span className="ink3">
            found <Ago time={finding.since} />
          </span>
          {finding.confirmed ? null : <StateMark state="stale">The last check could not confirm it</StateMark>}
        </div>
        <h2 id={`${id}-title`}>{finding.title}</h2>
        <p>{finding.summary}</p>
        <dl className="finding-evidence">
          {finding.evidence.map(({ label, text }) => (
            <div key={label}>
              <dt>{label}</dt>
              <dd>{text}</dd>
            </div>
          ))}
        </dl>
        <p className="small ink2">{finding.advice}</p>
      </div>
      <div className="finding-part">
        {finding.fixes.map((fix, at) => (
          <FixButton
            key={fix.id}
            fix={fix}
            first={at === 0}
            busy={busy}
            onClick={() => onFix(fix)}
            onResize={() => onResize(fix)}
          />
        ))}
        {finding.fixes.length === 0
          ? (remedyLink(account.id, finding) ?? <p className="small ink2">This has no automatic fix.</p>)
          : null}
        {children}
        {dismissal ? (
          <p className="small ink2">
            Dismissed by {dismissal.by} <Ago time={dismissal.at} />
            {dismissal.reason ? `: ${dismissal.reason}` : null}
          </p>
        ) : null}
        <Dismissal finding={finding} />
      </div>
    </article>
  );
}

interface FixProps {
  fix: Fix;
  first: boolean;
  busy: boolean;
  onClick: () => void;
  onResize: () => void;
}

function FixButton({ fix, first, busy, onClick, onResize }: FixProps) {
  const blocked = useDenied(fix.permission) ?? (busy ? 'A fix is under way.' : null);
  const effect = useId();
  return (
    <div className="finding-fix">
      <div className="line wrap">
        <Button
          look={first && !fix.confirm ? 'primary' : 'plain'}
          blocked={blocked}
          aria-describedby={effect}
          onClick={onClick}
        >
          {fix.label}
        </Button>
        {fix.max_bytes === null ? null : (
          <Button look="ghost" blocked={blocked} aria-describedby={effect} onClick={onResize}>
            Other size
          </Button>
        )}
      </div>
      <div id={effect} className="small ink2">
        {fix.changes.map(({ field, from, to }) => (
          <div key={field} className="mono">
            {field}: {from} → {to}
          </div>
        ))}
        {fix.effect}
      </div>
    </div>
  );
}

function Dismissal({ finding }: { finding: Finding }) {
  const { account } = useHere();
  const { type, stream } = finding.target;
  const byTarget =
    type === 'consumer' || finding.kind === 'consumer_behind'
      ? 'consumers:write'
      : stream
        ? 'streams:write'
        : 'credentials:write';
  const no = useDenied(finding.kind === 'connector_stalled' ? 'connectors:write' : byTarget);
  const dismiss = useDismiss(account.id, finding.id);
  const restore = useRestore(account.id, finding.id);
  const [reason, setReason] = useState<string | null>(null);
  if (finding.dismissal) {
    return (
      <>
        <Button
          size="compact"
          blocked={no}
          onClick={() => restore.mutate(undefined, { onSuccess: () => noteDone('The finding is open again.') })}
        >
          Show again
        </Button>
        {restore.call.error ? <ErrorLine error={restore.call.error} /> : null}
      </>
    );
  }
  return (
    <>
      <Button size="compact" blocked={no} onClick={() => setReason('')}>
        Dismiss
      </Button>
      {reason === null ? null : (
        <FormDialog
          opened
          onClose={() => setReason(null)}
          title="Dismiss finding"
          lead="It stays dismissed for everybody until it ends or gets worse, and its alerts are closed."
          act="Dismiss finding"
          call={dismiss.call}
          onSubmit={() =>
            dismiss.mutate(reason, {
              onSuccess: () => {
                setReason(null);
                noteDone('Finding dismissed.');
              },
            })
          }
        >
          <PlainField label="Reason" optional value={reason} onChange={setReason} autoFocus />
        </FormDialog>
      )}
    </>
  );
}
