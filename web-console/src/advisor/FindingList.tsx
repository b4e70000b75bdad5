import { useState } from 'react';
import { asApiError } from '../api/error';
import { fileStem } from '../lib/shell';
import { removalFigures } from '../lib/removal';
import { saveFile } from '../lib/save-file';
import { Button } from '../ui/Button';
import { DangerDialog } from '../ui/DangerDialog';
import { noteDone } from '../ui/done-notes';
import { ErrorLine } from '../ui/ErrorPanel';
import { Listing } from '../ui/Listing';
import { MoreRows } from '../ui/MoreRows';
import { SecretDialog } from '../ui/SecretDialog';
import { type Finding, type FindingScope, type Fix, useApplyFix, useFindings, useFixDryRun } from './api';
import { FindingCard } from './FindingCard';
import { SizeDialog } from './SizeDialog';

interface Choice {
  finding: Finding;
  fix: Fix;
}

interface Props {
  account: string;
  state: 'open' | 'dismissed';
  of?: FindingScope;
  only?: (finding: Finding) => boolean;
  empty: React.ReactNode;
}

/** The dialogs live here and not in a card, since a fix removes its card. */
export function FindingList({ account, state, of, only = () => true, empty }: Props) {
  const findings = useFindings(account, state, of);
  const apply = useApplyFix(account);
  const [asking, setAsking] = useState<Choice | null>(null);
  const [sizing, setSizing] = useState<Choice | null>(null);
  const [issued, setIssued] = useState<{ name: string; creds: string } | null>(null);

  const run = async (choice: Choice) => {
    const { name } = choice.finding.target;
    const { creds } = await apply.mutateAsync(choice);
    apply.reset();
    if (creds) setIssued({ name, creds });
    else noteDone(`Done for ${name}: ${choice.fix.label}.`);
  };
  // The mutation keeps the error, and the card shows it.
  const start = (choice: Choice) => (choice.fix.confirm ? setAsking(choice) : void run(choice).catch(() => undefined));
  const failed = asking ? null : apply.call.error;
  const failedId = apply.variables?.finding.id;

  return (
    <>
      {failed && !findings.data?.some(({ id }) => id === failedId) ? <ErrorLine error={failed} /> : null}
      <Listing query={findings} what="findings" columns={['Finding', 'Fix']} empty={empty}>
        {(rows) => (
          <>
            {rows.filter(only).map((finding) => (
              <FindingCard
                key={finding.id}
                finding={finding}
                busy={apply.isPending}
                onFix={(fix) => start({ finding, fix })}
                onResize={(fix) => setSizing({ finding, fix })}
              >
                {failed && finding.id === failedId ? <ErrorLine error={failed} /> : null}
              </FindingCard>
            ))}
            {findings.hasNextPage ? <MoreRows pages={findings} /> : null}
          </>
        )}
      </Listing>
      {asking ? (
        <ConfirmFix account={account} {...asking} onConfirm={() => run(asking)} onClose={() => setAsking(null)} />
      ) : null}
      {sizing ? <SizeDialog account={account} {...sizing} onClose={() => setSizing(null)} /> : null}
      {issued ? (
        <SecretDialog
          title={
            <>
              New credential for <span className="mono break">{issued.name}</span>
            </>
          }
          what="credentials file"
          lead="Save it now. Its key is stored nowhere, so it is never shown again."
          secret={issued.creds}
          commands={[]}
          onDone={() => setIssued(null)}
        >
          <div>
            <Button
              onClick={() =>
                saveFile(`${fileStem(issued.name)}.creds`, new Blob([issued.creds], { type: 'text/plain' }))
              }
            >
              Download
            </Button>
          </div>
        </SecretDialog>
      ) : null}
    </>
  );
}

interface ConfirmProps extends Choice {
  account: string;
  onConfirm: () => Promise<void>;
  onClose: () => void;
}

function ConfirmFix({ account, finding, fix, onConfirm, onClose }: ConfirmProps) {
  const dryRun = useFixDryRun(account, finding, fix);
  const removes = dryRun.data?.removes;
  const impact = [
    ...finding.evidence.map(({ label, text }) => ({ what: label, figure: text })),
    ...(dryRun.isPending ? [{ what: 'What it removes', figure: 'counting…' }] : []),
    ...(removes ? [{ what: 'Messages that are removed', ...removalFigures(removes) }] : []),
  ];
  return (
    <DangerDialog
      opened
      onClose={onClose}
      act={fix.label}
      name={fix.confirm ?? ''}
      impact={impact}
      consequence={fix.effect}
      onConfirm={onConfirm}
    >
      {dryRun.error ? <ErrorLine error={asApiError(dryRun.error)} /> : null}
    </DangerDialog>
  );
}
