import { useState } from 'react';
import { countRedrive, useRedrive } from './api';
import { type DryRunState, useDryRun } from '../api/use-dry-run';
import { consumerId, type RedriveTarget } from './dead-letters';
import { plural, span } from '../lib/format';
import { literalProblem } from '../lib/subject';
import { readRate } from '../lib/typed/rate';
import { problemOf, valueOf } from '../lib/typed/reading';
import { ImpactTable } from '../ui/DangerDialog';
import { noteDone } from '../ui/done-notes';
import { ErrorLine } from '../ui/ErrorPanel';
import { Choice } from '../ui/Field';
import { FormDialog } from '../ui/FormDialog';
import { PlainField } from '../ui/FormFields';
import { StateMark } from '../ui/StateMark';
import { RateField } from '../ui/TypedFields';

interface Props {
  account: string;
  targets: readonly RedriveTarget[];
  /** The subject that a single message first had. */
  original: string | undefined;
  onClose: () => void;
  onDone: () => void;
}

type Counted = Awaited<ReturnType<typeof countRedrive>>;

const HELP = {
  consumer: 'Only the consumer that failed gets them, with a fresh count of deliveries.',
  subject: 'A stream has to take the subject. Every consumer of that subject gets them as new messages.',
};

export function RedriveDialog({ account, targets, original, onClose, onDone }: Props) {
  const [to, setTo] = useState<'consumer' | 'subject'>('consumer');
  const [subject, setSubject] = useState(original ?? '');
  const [rateText, setRateText] = useState('');
  // After a failure, the consumers whose redrive has started are not asked again.
  const [left, setLeft] = useState(targets);
  const redrive = useRedrive(account);
  const reading = readRate(rateText, false);
  const rate = valueOf(reading);
  const subjectWrong = to === 'subject' ? literalProblem(subject) : null;
  const wrong = subjectWrong ?? problemOf(reading) ?? null;
  const options = { ...(rate ? { rate } : {}), ...(to === 'subject' ? { subject } : {}) };
  const dryRun = useDryRun(['redrive', account, left, options], wrong ? 'incomplete' : 'yes', () =>
    countRedrive(account, left, options),
  );
  const matched = dryRun.state === 'fits' ? dryRun.answer.filter(({ messages }) => messages > 0n) : [];
  const total = matched.reduce((sum, { messages }) => sum + messages, 0n);
  const waits = {
    none: null,
    incomplete: wrong,
    asking: 'The dry run is under way.',
    refused: 'The dry run was refused.',
    fits: total ? null : 'None of them is left.',
  };
  const start = async () => {
    for (const { target } of matched) {
      const started = await redrive.mutateAsync({ target, options }).catch(() => null);
      if (!started) return setLeft(left.slice(left.map(consumerId).indexOf(consumerId(target))));
    }
    noteDone(`Redrive of ${plural(total, 'message')} started.`);
    onDone();
    onClose();
  };
  return (
    <FormDialog
      opened
      onClose={onClose}
      title="Redrive dead letters"
      lead="A message leaves the dead letters once it is safely handed over."
      act={total ? `Redrive ${plural(total, 'message')}` : 'Redrive'}
      blocked={waits[dryRun.state]}
      call={redrive.call}
      onSubmit={start}
    >
      <Choice
        label="Send them to"
        short
        value={to}
        onChange={setTo}
        options={[
          { value: 'consumer', label: 'Their consumer' },
          { value: 'subject', label: 'A subject' },
        ]}
        help={HELP[to]}
      />
      {to === 'subject' ? (
        <PlainField
          label="Subject"
          mono
          subject
          value={subject}
          onChange={setSubject}
          error={subject ? subjectWrong : null}
        />
      ) : null}
      <RateField
        size={false}
        label="Messages per second"
        optional
        value={rateText}
        onChange={setRateText}
        error={problemOf(reading)}
        help={targets.length > 1 ? 'For each consumer.' : null}
      />
      <DryRun dryRun={dryRun} rate={rate} />
    </FormDialog>
  );
}

function DryRun({ dryRun, rate }: { dryRun: DryRunState<Counted>; rate: number | null }) {
  const counted = dryRun.state === 'fits' ? dryRun.answer : [];
  const rows = counted.map(({ target, messages }) => ({
    what: `${target.stream} / ${target.consumer}`,
    figure: plural(messages, 'message'),
    more: rate && messages > rate ? `${span((Number(messages) / rate) * 1_000)} or more` : null,
  }));
  return (
    <div aria-live="polite" style={{ minHeight: 56 }}>
      <div className="label">Dry run</div>
      {dryRun.state === 'asking' ? <StateMark state="work">Counting</StateMark> : null}
      {dryRun.state === 'refused' ? <ErrorLine error={dryRun.error} /> : null}
      {rows.length ? <ImpactTable rows={rows} caption="What the redrive would take" /> : null}
      {counted.map(({ target, warnings }) => (
        <p key={consumerId(target)} className="tiny ink3">
          {warnings.join(' ')}
        </p>
      ))}
    </div>
  );
}
