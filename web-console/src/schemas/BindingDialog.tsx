import { useState } from 'react';
import { useHere } from '../frame/here';
import { useDenied } from '../frame/permissions';
import { count, plural } from '../lib/format';
import { subjectProblem, subjectsOverlap } from '../lib/subject';
import { Button } from '../ui/Button';
import { noteDone } from '../ui/done-notes';
import { ErrorLine } from '../ui/ErrorPanel';
import { Choice } from '../ui/Field';
import { FormDialog } from '../ui/FormDialog';
import { PlainField } from '../ui/FormFields';
import { Note } from '../ui/states';
import { type Binding, type Bindings, type Trial, useSaveBindings, useTrial } from './api';
import { SchemaNameField } from './parts';
import { VersionField } from './ReferenceFields';
import { readVersion } from './schema-text';
import { ViolationTable } from './ViolationTable';

const SHOWN_VIOLATIONS = 5;

export const MODES = [
  { value: 'off', label: 'Off', help: 'Messages are not checked.' },
  { value: 'warn', label: 'Warn', help: 'An invalid message is stored and counted.' },
  {
    value: 'reject',
    label: 'Reject',
    help: 'The stream refuses an invalid message. Core subscribers still receive it.',
  },
] as const;

interface Props {
  /** The stream's bindings when the dialog opened. Their ETag protects a later change by someone else. */
  base: Bindings;
  /** One of `base`, or the start of a new one. */
  binding: Binding;
  onClose: () => void;
}

function filterProblem(filter: string, others: readonly Binding[]): string | null {
  const overlap = others.find((other) => subjectsOverlap(filter, other.filter));
  return subjectProblem(filter) ?? (overlap ? `It overlaps the binding of ${overlap.filter}.` : null);
}

export function BindingDialog({ base, binding, onClose }: Props) {
  const account = useHere().account.id;
  const noMessages = useDenied('messages:read');
  const save = useSaveBindings(account, base);
  const trial = useTrial(account, base.stream);
  const [form, setForm] = useState(binding);
  const { filter, schema, framing = 'plain', mode = 'reject' } = form;
  const plain = framing === 'plain';
  const at = base.bindings.indexOf(binding);
  const version = plain ? readVersion(form.version ?? '') : 'latest';
  const wanted = {
    filter,
    schema,
    framing,
    mode,
    version: String(version),
    message_type: (plain && form.message_type) || null,
  };
  const wrongFilter = filterProblem(
    filter,
    base.bindings.filter((other) => other !== binding),
  );
  const blocked = wrongFilter ?? (!schema ? 'Name a schema.' : version === null ? 'Correct the version.' : null);
  const change = (more: Partial<Binding>) => {
    setForm({ ...form, ...more });
    if (!more.mode) trial.reset();
  };
  const onSuccess = () => {
    noteDone('Binding saved.');
    onClose();
  };
  return (
    <FormDialog
      opened
      onClose={onClose}
      title={at < 0 ? 'Add binding' : 'Edit binding'}
      lead="New messages on these subjects are checked. Stored ones stay as they are."
      act="Save binding"
      blocked={blocked}
      call={save.call}
      onSubmit={() => save.mutate(at < 0 ? [...base.bindings, wanted] : base.bindings.with(at, wanted), { onSuccess })}
    >
      <div className="pair stacks">
        <PlainField
          label="Subject filter"
          mono
          subject
          autoFocus
          value={filter}
          error={filter ? wrongFilter : null}
          onChange={(next) => change({ filter: next })}
        />
        <SchemaNameField label="Schema name" value={schema} onChange={(next) => change({ schema: next })} />
      </div>
      <Choice
        label="Framing"
        short
        value={framing}
        onChange={(next) => change({ framing: next })}
        options={[
          { value: 'plain', label: 'Plain' },
          { value: 'confluent', label: 'Confluent' },
        ]}
        help={
          plain
            ? 'The payload is only the encoded value.'
            : 'The payload starts with a schema id, as Confluent’s serializers write it.'
        }
      />
      {plain ? (
        <div className="pair stacks">
          <VersionField
            value={form.version ?? ''}
            onChange={(next) => change({ version: next })}
            help="The header Penstock-Schema-Id overrides it."
          />
          <PlainField
            label="Protobuf message"
            mono
            optional
            placeholder="the first in the file"
            value={form.message_type ?? ''}
            onChange={(next) => change({ message_type: next })}
          />
        </div>
      ) : null}
      <Choice
        label="Mode"
        short
        value={mode}
        options={MODES}
        help={MODES.find(({ value }) => value === mode)?.help}
        onChange={(next) => change({ mode: next })}
      />
      <div>
        <Button
          blocked={noMessages ?? blocked ?? (trial.isPending ? 'The trial is under way.' : null)}
          onClick={() => trial.mutate(wanted)}
        >
          Try on stored messages
        </Button>
      </div>
      {trial.call.error ? <ErrorLine error={trial.call.error} /> : null}
      {trial.data ? <TrialResult stream={base.stream} trial={trial.data} /> : null}
    </FormDialog>
  );
}

function TrialResult({ stream, trial: { examined, checked, violations, warnings } }: { stream: string; trial: Trial }) {
  const [all, setAll] = useState(false);
  const failed = violations.length;
  return (
    <div>
      <Note
        role="status"
        tone={checked === 0 ? 'held' : failed ? 'watch' : 'steady'}
        title={
          checked === 0
            ? 'No message was checked'
            : `${count(failed || checked)} of ${plural(checked, 'message')} ${failed ? 'failed' : 'passed'}`
        }
        actions={
          failed > SHOWN_VIOLATIONS && !all ? (
            <Button size="compact" onClick={() => setAll(true)}>
              Show all
            </Button>
          ) : null
        }
      >
        {examined === 0
          ? 'No stored message was found.'
          : `The filter matches ${count(checked)} of the last ${plural(examined, 'stored message')}.`}
        {warnings.map((warning) => (
          <p key={warning} className="break">
            {warning}
          </p>
        ))}
      </Note>
      {failed ? (
        <ViolationTable stream={stream} violations={all ? violations : violations.slice(0, SHOWN_VIOLATIONS)} />
      ) : null}
    </div>
  );
}

export function RemoveBindingDialog({ base, binding, onClose }: Props) {
  const save = useSaveBindings(useHere().account.id, base);
  return (
    <FormDialog
      opened
      danger
      onClose={onClose}
      title="Remove binding"
      act="Remove binding"
      call={save.call}
      onSubmit={() =>
        save.mutate(
          base.bindings.filter((other) => other !== binding),
          { onSuccess: onClose },
        )
      }
    >
      <p className="break">
        Messages on <span className="mono">{binding.filter}</span> will be stored without a check. The schema stays
        registered.
      </p>
    </FormDialog>
  );
}
