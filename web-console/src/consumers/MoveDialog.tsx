import { useState } from 'react';
import { asApiError } from '../api/error';
import type { Consumer } from '../api/types';
import { count, dateTime } from '../lib/format';
import { usePrefs } from '../lib/prefs';
import { removalOf } from '../lib/removal';
import { readSequence } from '../lib/typed/count';
import { andThen, problemOf, type Reading, value, valueOf } from '../lib/typed/reading';
import { type Clock, readTime } from '../lib/typed/time';
import { useDebounced } from '../lib/use-debounced';
import { ImpactTable } from '../ui/DangerDialog';
import { noteDone } from '../ui/done-notes';
import { ErrorPanel } from '../ui/ErrorPanel';
import { Choice, Field } from '../ui/Field';
import { FormDialog } from '../ui/FormDialog';
import { Note } from '../ui/states';
import { SequenceField, TimeField } from '../ui/TypedFields';
import { type MoveTarget, useMove, useMovePreview } from './api';
import type { Move } from './move-search';

const HOUR_MS = 3_600_000;
const TYPING_PAUSE_MS = 400;

const CHOICES: { value: Move; label: string }[] = [
  { value: 'hour', label: '1 h ago' },
  { value: 'time', label: 'Time' },
  { value: 'start', label: 'Start' },
  { value: 'end', label: 'End' },
  { value: 'seq', label: 'Sequence' },
];

function readTarget(choice: Move, text: string, clock: Clock): Reading<MoveTarget> {
  if (choice === 'start' || choice === 'end') return value({ to: choice });
  if (choice === 'hour') return value({ time: new Date(clock.now - HOUR_MS).toISOString() });
  if (choice === 'time') return andThen(readTime(text, clock), (time) => value({ time }));
  const seq = readSequence(text);
  return seq.state === 'empty' ? value({}) : andThen(seq, (read) => value({ seq: read }));
}

/** A relative time counts from the moment it was entered. */
const entry = (choice: Move, text = '') => ({ choice, text, now: Date.now(), passed: false });

/** Shows what a move repeats, skips and removes, and then makes that move. */
export function MoveDialog({ consumer, initial, onClose }: { consumer: Consumer; initial: Move; onClose: () => void }) {
  const { zone } = usePrefs();
  const [{ choice, text, now, passed }, setEntry] = useState(() => entry(initial));
  const [name, setName] = useState('');
  const reading = readTarget(choice, text, { zone, now });
  const target = valueOf(reading);
  const settled = useDebounced(text, TYPING_PAUSE_MS) === text;
  const preview = useMovePreview(consumer, settled ? target : null);
  const moving = useMove(consumer);
  const move = preview.data?.move;
  const removal = preview.data ? removalOf(preview.data) : null;
  // A consumer that is further behind than the chosen time skips messages, although the user came to replay.
  const skips = move !== undefined && move.skipped !== '0';
  const figure = (messages: string) => `${move?.exact ? '' : 'about '}${count(messages)}`;
  const field = { value: text, onChange: (typed: string) => setEntry(entry(choice, typed)), error: problemOf(reading) };

  const blocked = () => {
    if (!target) return field.error ?? 'Enter a time.';
    if (!move || preview.isFetching) return 'The messages are not counted yet.';
    const confirmed = name.trim().normalize() === consumer.name.normalize();
    return removal && !confirmed ? `Type ${consumer.name} first.` : null;
  };
  const submit = () => {
    if (!move || !target) return;
    // The counted sequence is sent, so that messages which arrived since are not skipped unseen.
    const counted = { target: choice === 'seq' ? target : { seq: move.seq }, repeats: move.repeated !== '0' };
    moving.mutate(counted, {
      onSuccess: (outcome) => {
        if (outcome === 'passed') {
          setEntry((before) => ({ ...before, passed: true }));
          void preview.refetch();
          return;
        }
        noteDone(`Consumer ${consumer.name} moved.`);
        onClose();
      },
    });
  };

  return (
    <FormDialog
      opened
      onClose={onClose}
      title={
        <>
          Replay or skip for <span className="mono break">{consumer.name}</span>
        </>
      }
      lead="Workers stay connected and go on from the new position."
      act={removal ? 'Move and delete messages' : skips ? 'Move and skip messages' : 'Move consumer'}
      danger={removal !== null || skips}
      blocked={blocked()}
      call={moving.call}
      onSubmit={submit}
    >
      <Choice
        label="Move to"
        short
        value={choice}
        onChange={(next) => setEntry(entry(next))}
        options={CHOICES}
        help={choice === 'hour' && target?.time ? dateTime(target.time, zone) : undefined}
      />
      {choice === 'time' ? <TimeField label="From" placeholder="3h ago" {...field} /> : null}
      {choice === 'seq' ? (
        <SequenceField label="Next sequence" optional help="Empty means the first unacknowledged message." {...field} />
      ) : null}
      <div className="stack" aria-live="polite">
        {passed ? (
          <Note tone="held" title="The consumer was not moved">
            It had passed that position by itself, so the messages were counted again.
          </Note>
        ) : null}
        {move ? (
          <ImpactTable
            rows={[
              { what: 'Messages replayed', figure: figure(move.repeated) },
              { what: 'Messages skipped', figure: figure(move.skipped) },
              ...(removal
                ? [
                    {
                      what: 'Deleted from the stream for good',
                      figure: `${removal.exact ? '' : 'up to '}${count(removal.messages)}`,
                    },
                  ]
                : []),
              { what: 'Goes on at sequence', figure: count(move.seq) },
            ]}
          />
        ) : preview.error ? (
          <ErrorPanel
            what="The messages could not be counted"
            error={asApiError(preview.error)}
            onRetry={() => void preview.refetch()}
          />
        ) : target ? (
          <p className="ink2">Counting the messages…</p>
        ) : null}
        {preview.data?.warnings.map((warning) => (
          <p key={warning} className="small ink2">
            {warning}
          </p>
        ))}
      </div>
      {removal ? (
        <Field label={`Type ${consumer.name} to go on`}>
          {(id) => (
            <span className="input mono">
              <input
                id={id}
                value={name}
                onChange={(event) => setName(event.target.value)}
                autoComplete="off"
                spellCheck={false}
              />
            </span>
          )}
        </Field>
      ) : null}
    </FormDialog>
  );
}
