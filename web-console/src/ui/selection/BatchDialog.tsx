import { useEffect, useRef, useState } from 'react';
import { count, plural } from '../../lib/format';
import { Button } from '../Button';
import { Dialog } from '../Dialog';
import { CheckField, PlainField } from '../FormFields';
import { StateMark } from '../StateMark';
import { usePauseEnd } from '../use-pause-end';
import { type Consent, type Item, neededBy, staying, withConsent } from './batch';
import { type Job, useBatch } from './use-batch';

const STATES = {
  checking: { word: 'Checking', mark: null },
  ready: { word: 'Ready', mark: null },
  running: { word: 'Running', mark: null },
  done: { word: 'Done', mark: 'steady' },
  skipped: { word: 'Skipped', mark: 'held' },
  failed: { word: 'Failed', mark: 'fault' },
  unknown: { word: 'Unconfirmed', mark: 'watch' },
} as const;

/** "18 done, 2 skipped". */
function tally(items: readonly Item[]): string {
  return Object.entries(STATES)
    .flatMap(([state, { word }]) => {
      const { length } = items.filter((item) => item.state === state);
      return length ? `${count(length)} ${word.toLowerCase()}` : [];
    })
    .join(', ');
}

function Items({ items }: { items: readonly Item[] }) {
  return (
    <ul className="batch" aria-label="Selected items">
      {items.map((item) => {
        const { word, mark } = STATES[item.state];
        const dependents = item.state === 'ready' ? staying(item, items) : [];
        return (
          <li key={item.id}>
            <span className="mono break">{item.name}</span>
            {mark ? <StateMark state={mark}>{word}</StateMark> : <span className="ink3">{word}</span>}
            <p className="ink2 break">
              {item.text} {dependents.length ? <b>{neededBy(dependents)}</b> : null}
            </p>
          </li>
        );
      })}
    </ul>
  );
}

function ManagedQuestion(props: { number: number; answer: boolean | null; onAnswer: (include: boolean) => void }) {
  const option = (include: boolean, label: string) => (
    <label className="check">
      <input type="radio" name="managed" checked={props.answer === include} onChange={() => props.onAnswer(include)} />
      {label}
    </label>
  );
  return (
    <fieldset className="plain-set">
      <legend className="field-label">Terraform may own {count(props.number)} of these</legend>
      <span className="help tiny ink3">
        They have managed fields, which the console and the REST API set too. Terraform recreates what it owns.
      </span>
      {option(true, 'Include them')}
      {option(false, 'Skip them')}
    </fieldset>
  );
}

interface Props<Row> {
  job: Job<Row>;
  noun: string;
  /** Gets the ids of the items that are done. */
  onClose: (done: string[]) => void;
}

/** Asks its questions above the impact on each item, and then shows each result. */
export function BatchDialog<Row>({ job, noun, onClose }: Props<Row>) {
  const { verb, kind, consequence } = job.action;
  const { items: checked, phase, run, stop } = useBatch(job);
  const [consent, setConsent] = useState<Consent>({ managed: null, needed: false });
  const [typed, setTyped] = useState('');
  const pause = usePauseEnd();
  const leave = useRef<HTMLButtonElement>(null);
  const started = phase === 'running' || phase === 'ended';
  // The control that started the run is gone, and had the focus.
  useEffect(() => {
    if (started) leave.current?.focus();
  }, [started]);

  const items = phase === 'checked' ? withConsent(checked, consent) : checked;
  const ready = items.filter(({ state }) => state === 'ready').length;
  const managed = checked.filter(({ plan }) => plan?.managed).length;
  const phrase = `${verb.toLowerCase()} ${ready}`;
  const whyBlocked = () => {
    if (phase !== 'checked') return 'The check is under way.';
    if (ready === 0) return `Every ${noun} is skipped.`;
    if (managed && consent.managed === null) return 'Say whether to include those that Terraform may own.';
    if (kind === 'timed' && !pause.until) return 'Say until when.';
    return kind === 'destructive' && typed.trim().toLowerCase().replace(/\s+/g, ' ') !== phrase
      ? `Type ${phrase} first.`
      : null;
  };
  const start = () => {
    if (!whyBlocked()) void run(consent, pause.until ?? '');
  };
  const close =
    phase === 'running' ? stop : () => onClose(items.filter(({ state }) => state === 'done').map(({ id }) => id));

  return (
    <Dialog
      opened
      onClose={close}
      easyToClose={phase !== 'running'}
      closeLabel={phase === 'running' ? 'Stop' : 'Close'}
      title={`${verb} ${noun}s`}
      lead={consequence}
      foot={
        <>
          {started ? null : (
            <Button look={kind === 'destructive' ? 'danger' : 'primary'} blocked={whyBlocked()} onClick={start}>
              {verb} {plural(ready, noun)}
            </Button>
          )}
          <Button
            ref={leave}
            look={started ? 'plain' : 'ghost'}
            onClick={(event) => (event.detail > 1 ? undefined : close())}
            data-autofocus
          >
            {phase === 'running' ? 'Stop' : started ? 'Close' : 'Cancel'}
          </Button>
          <span className="small ink2 to-end" role="status">
            {tally(items)}
          </span>
        </>
      }
    >
      {phase === 'checked' ? (
        <>
          {managed ? (
            <ManagedQuestion
              number={managed}
              answer={consent.managed}
              onAnswer={(answer) => setConsent({ ...consent, managed: answer })}
            />
          ) : null}
          {items.some((item) => staying(item, items).length) ? (
            <CheckField
              checked={consent.needed}
              onChange={(needed) => setConsent({ ...consent, needed })}
              text="Include those that something else needs."
            />
          ) : null}
          {kind === 'timed' && ready > 0 ? pause.fields : null}
          {kind === 'destructive' && ready > 0 ? (
            <form
              onSubmit={(event) => {
                event.preventDefault();
                start();
              }}
            >
              <PlainField label={`Type “${phrase}” to go on`} mono value={typed} onChange={setTyped} />
            </form>
          ) : null}
        </>
      ) : null}
      <Items items={items} />
    </Dialog>
  );
}
