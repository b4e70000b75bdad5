import type { UpdateImpact } from '../api/types';
import type { DryRunState } from '../api/use-dry-run';
import { removalFigures, removalOf } from '../lib/removal';
import { Section } from '../ui/Page';
import { Refusal } from '../ui/Remedy';
import { StateMark } from '../ui/StateMark';

const PROGRESS = {
  none: null,
  incomplete: 'shown when the form is complete',
  asking: 'dry run under way',
  fits: 'dry run: the broker would take it',
  refused: 'dry run: refused',
};

interface Props {
  dryRun: DryRunState<{ impact?: UpdateImpact }>;
  /** What is stored, in the plural: "messages". */
  things: string;
  children?: React.ReactNode;
}

/** The answer of a form's dry run: the refusal, or what saving would remove. */
export function DryRunImpact({ dryRun, things, children }: Props) {
  const removal = dryRun.state === 'fits' ? removalOf(dryRun.answer) : null;
  const figures = removal && removalFigures(removal);
  return (
    <Section title="Impact" aside={PROGRESS[dryRun.state]}>
      <div aria-live="polite">
        {dryRun.state === 'refused' ? (
          <p className="finding">
            <StateMark state="fault" size={14} hidden="Refused" />
            <Refusal error={dryRun.error} />
          </p>
        ) : null}
        {figures ? (
          <p className="finding">
            <StateMark state="watch" size={14} hidden="Warning" />
            <span>
              Saving removes <b>{figures.figure}</b> of the stored {things} for good, {figures.more}.
            </span>
          </p>
        ) : null}
      </div>
      {children}
    </Section>
  );
}
