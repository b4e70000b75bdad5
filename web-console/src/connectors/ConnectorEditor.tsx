import { useRef } from 'react';
import { useStreams } from '../api/queries';
import { useHere } from '../frame/here';
import { textProps } from '../lib/form-input';
import { plural } from '../lib/format';
import type { CallStatus } from '../lib/use-call';
import { SubjectInput } from '../streams/SubjectInput';
import { Button } from '../ui/Button';
import { ErrorLine } from '../ui/ErrorPanel';
import { Choice, Field } from '../ui/Field';
import { Locked, SelectField, TextField } from '../ui/FormFields';
import { StateMark } from '../ui/StateMark';
import { CountField, DurationsField } from '../ui/TypedFields';
import { useChangeDenied } from './api';
import { prefixOf, retriesEach, suggestedPrefix } from './connector-form';
import { Guarantee } from './parts';
import { type FieldsProps, RemoteFields } from './RemoteFields';
import { isInbound, TYPES } from './words';

interface Props extends FieldsProps {
  act: string;
  call: CallStatus;
  onSubmit: () => unknown;
  cancel: React.ReactNode;
  /** The outcome of the last submission. */
  children: React.ReactNode;
}

/** The form that creates or edits a connector. */
export function ConnectorEditor({ form, editing, act, call, onSubmit, cancel, children }: Props) {
  const { type, guarantee } = form.values;
  const blocked = useChangeDenied(type) ?? (call.busy ? 'The call is under way.' : null);
  const wrong = Object.keys(form.errors).length;
  const element = useRef<HTMLFormElement>(null);
  // The button is always in view, but the wrong field may not be.
  const showError = () =>
    requestAnimationFrame(() => element.current?.querySelector('.wrong')?.scrollIntoView({ block: 'center' }));
  return (
    <div className="form-grid">
      <form ref={element} noValidate onSubmit={(event) => form.onSubmit(() => void onSubmit(), showError)(event)}>
        <Group title="Connector">
          {editing ? null : (
            <Choice
              label="Type"
              options={Object.entries(TYPES).map(([value, label]) => ({ value, label }))}
              value={type}
              onChange={(next) => {
                form.clearErrors();
                form.setFieldValue('type', next as typeof type);
              }}
            />
          )}
          <TextField form={form} path="name" label="Name" />
        </Group>
        <Group title={isInbound(type) ? 'Source' : 'Destination'}>
          <RemoteFields form={form} editing={editing} />
        </Group>
        <Group title="Stream">
          <StreamFields form={form} editing={editing} />
        </Group>
        <Group title="Failures">
          <Choice
            label="If a message can never be copied"
            options={[
              { value: 'stall', label: 'Stall the connector' },
              { value: 'dead_letter', label: 'Make it a dead letter' },
            ]}
            help="Outages are always retried."
            {...textProps(form, 'on_error')}
          />
          {form.values.on_error === 'dead_letter' ? (
            <TextField
              form={form}
              path="dead_letter_subject"
              label="Dead-letter subject"
              mono
              subject
              help="Another stream must store it."
            />
          ) : null}
          {form.values.type === 'webhook_out' && retriesEach(form.values.on_error, Number(form.values.concurrency)) ? (
            <div className="pair stacks">
              <CountField
                label="Attempts"
                optional
                placeholder="10"
                help="Then the message is a dead letter. Calls during an outage do not count."
                {...textProps(form, 'max_attempts')}
              />
              <DurationsField
                label="Retry delays"
                optional
                placeholder="10s 1m 5m"
                help="The last one repeats."
                {...textProps(form, 'retry_delays')}
              />
            </div>
          ) : null}
        </Group>
        <div className="action-bar">
          <div className="outcome">
            {children}
            {call.error?.code === 'validation_failed' ? (
              <p className="error-line break" role="alert">
                {call.error.message}
              </p>
            ) : call.error ? (
              <ErrorLine error={call.error} />
            ) : null}
          </div>
          <Button type="submit" look="primary" blocked={blocked}>
            {act}
          </Button>
          {cancel}
          {wrong ? <StateMark state="fault">{plural(wrong, 'field')} to fix</StateMark> : null}
        </div>
      </form>
      <aside className="stack">
        <div>
          <div className="label">Delivery</div>
          <Guarantee type={type} guarantee={guarantee} />
        </div>
        <div>
          <div className="label">Secrets</div>
          They are stored encrypted and never shown. Enter them again when you change the hosts, TLS or the CA
          certificates.
        </div>
      </aside>
    </div>
  );
}

function Group({ title, children }: { title: string; children: React.ReactNode }) {
  return (
    <section className="form-group">
      <h2>{title}</h2>
      <div>{children}</div>
    </section>
  );
}

function StreamChoice({ form }: FieldsProps) {
  const query = useStreams(useHere().account.id);
  const streams = query.data?.data ?? [];
  const { type, stream, subject_prefix: prefix } = form.values;
  const suggested = (name: string) => suggestedPrefix(streams.find((one) => one.name === name)?.subjects ?? []);
  return (
    <>
      <SelectField
        label="Stream"
        mono
        value={stream}
        error={form.errors.stream ?? query.error?.message}
        options={[
          { value: '', label: isInbound(type) ? 'Create a new stream' : 'Choose a stream' },
          ...streams.map(({ name }) => ({ value: name, label: name })),
        ]}
        onChange={(name) => {
          form.setFieldValue('stream', name);
          form.clearFieldError('new_stream');
          if (prefix === suggested(stream)) form.setFieldValue('subject_prefix', suggested(name));
        }}
      />
      {isInbound(type) && !stream ? (
        <TextField
          form={form}
          path="new_stream"
          label="Name of the new stream"
          mono
          placeholder="ORDERS"
          help="It stores every subject below the prefix, with default settings."
        />
      ) : null}
    </>
  );
}

function StreamFields({ form, editing }: FieldsProps) {
  const { type } = form.values;
  const error = form.errors.filter_subjects;
  return (
    <>
      {editing ? (
        <Locked label="Stream" value={editing.stream} why="Another stream needs a new connector." />
      ) : (
        <StreamChoice form={form} />
      )}
      {isInbound(type) ? (
        <TextField
          form={form}
          path="subject_prefix"
          label="Subject prefix"
          mono
          placeholder="orders"
          help={`Messages get the subject ${prefixOf(form.values) || '<prefix>'}.<${type === 'kafka_in' ? 'partition' : 'routing key'}>.`}
        />
      ) : (
        <Field label="Only these subjects" optional error={error} help="Empty copies the whole stream.">
          {(id, described) => (
            <SubjectInput
              id={id}
              describedBy={described}
              wrong={Boolean(error)}
              subjects={form.values.filter_subjects}
              onChange={(subjects) => form.setFieldValue('filter_subjects', subjects)}
            />
          )}
        </Field>
      )}
      {type === 'rabbitmq_in' ? null : (
        <Choice
          label="Start with"
          short
          options={[
            { value: 'all', label: 'All messages' },
            { value: 'new', label: 'New messages' },
          ]}
          help={editing ? 'A change applies at the next reset.' : undefined}
          {...textProps(form, 'start')}
        />
      )}
    </>
  );
}
