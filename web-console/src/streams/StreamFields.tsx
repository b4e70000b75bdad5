import { Link } from '@tanstack/react-router';
import type { Stream } from '../api/types';
import { textProps, unitProps } from '../lib/form-input';
import type { StreamForm, StreamFormApi } from './stream-form';
import { subjectsOverlap } from '../lib/subject';
import { Button } from '../ui/Button';
import { Choice, Field } from '../ui/Field';
import { CheckField, Locked, More, TextField } from '../ui/FormFields';
import { useDeletedNamed } from './deleted';
import { NameOfDeleted } from './DeletedActions';
import { MetadataField, NameField } from './SharedFields';
import { GuardRails, StorageAndBehaviour } from './StreamFieldsMore';
import { SubjectInput } from './SubjectInput';
import { CountField, DurationField, SizeField } from '../ui/TypedFields';
import { OriginFields, setOrigins } from '../origins/OriginFields';
import { TITLED_STREAM_FIELDS } from '../lib/titled-fields';
import { TitledFields } from '../ui/TitledFields';

interface Props {
  form: StreamFormApi;
  /** Other streams of the account, for names and subjects that are taken. */
  others: readonly Stream[];
  account: string;
  /** On edit, the stream as it was read: the fixed fields show a lock. */
  editing?: StreamForm;
}

export function overlapOf(subjects: readonly string[], others: readonly Stream[]): { subject: string; stream: string } | null {
  for (const subject of subjects) {
    for (const other of others) {
      if (!other.mirror && !other.superseded_by && other.subjects.some((kept) => subjectsOverlap(subject, kept))) return { subject, stream: other.name };
    }
  }
  return null;
}

export function StreamFields({ form, others, account, editing }: Props) {
  return (
    <>
      <Identity form={form} others={others} account={account} editing={editing} />
      <Input form={form} others={others} account={account} editing={editing} />
      <Retention form={form} editing={editing} />
      <StorageAndBehaviour form={form} editing={editing} />
      <GuardRails form={form} editing={editing} />
      <TitledFields fields={TITLED_STREAM_FIELDS} form={form} editing={editing} />
    </>
  );
}

function Identity({ form, others, account, editing }: Props) {
  const values = form.values;
  const deleted = useDeletedNamed(account, values.name);
  const taken = !editing && others.some((other) => other.name === values.name);
  return (
    <div className="form-group">
      <h2>Identity</h2>
      <div>
        <NameField form={form} taken={taken ? `${values.name} exists already in this account.` : deleted && <NameOfDeleted row={deleted} />} free="Free in this account" fixed={editing ? 'Fixed: clients and consumers know the stream by it.' : null} />
        <TextField form={form} path="description" label="Description" optional />
        <MetadataField {...textProps(form, 'metadata')} help="Name and value, one a line. The broker keeps them with the stream." />
      </div>
    </div>
  );
}

function Input({ form, others, account, editing }: Props) {
  const changeOrigins = (change: Partial<StreamForm>) => {
    setOrigins(form, change);
    // A mirror's form hides the transform, so it must be neither checked nor sent.
    if (change.mirror) form.setValues({ transformSrc: '', transformDest: '' });
  };
  return (
    <div className="form-group">
      <h2>Input</h2>
      <div>
        <OriginFields of="stream" value={form.values} errors={form.errors} editing={editing !== undefined} onChange={changeOrigins}>
          <OwnSubjects form={form} others={others} account={account} />
        </OriginFields>
      </div>
    </div>
  );
}

function OwnSubjects({ form, others, account }: Props) {
  const values = form.values;
  const overlap = overlapOf(values.subjects, others);
  return (
    <>
      <Field
        label="Subjects"
        optional={values.sources.length > 0}
        help="Enter or comma adds one. * is one token, > is the rest."
        error={
          overlap ? (
            <>
              <span className="mono">{overlap.subject}</span> overlaps with a subject of{' '}
              <Link to="/accounts/$account/streams/$stream" params={{ account, stream: overlap.stream }}>
                {overlap.stream}
              </Link>
              . Two streams cannot share a subject.{' '}
              <Button size="compact" onClick={() => form.setFieldValue('subjects', values.subjects.filter((subject) => subject !== overlap.subject))}>
                Remove it here
              </Button>
            </>
          ) : (
            form.errors.subjects
          )
        }
      >
        {(id, described) => (
          <SubjectInput id={id} describedBy={described} subjects={values.subjects} wrong={Boolean(overlap ?? form.errors.subjects)} onChange={(subjects) => form.setFieldValue('subjects', subjects)} />
        )}
      </Field>
      <More title="Subject transform" open={values.transformDest !== ''}>
        <div className="pair">
          <TextField form={form} path="transformSrc" label="Transform subjects of" mono subject optional placeholder="orders.>" help="Empty takes every subject." />
          <TextField form={form} path="transformDest" label="To" mono optional placeholder="archive.orders.>" />
        </div>
      </More>
    </>
  );
}

function Retention({ form, editing }: Pick<Props, 'form' | 'editing'>) {
  const values = form.values;
  return (
    <div className="form-group">
      <h2>Retention</h2>
      <div>
        {editing ? (
          <Locked label="Keep messages" value={values.retention} why="Fixed: the broker does not change the retention of a stream with messages." />
        ) : (
          <Choice
            label="Keep messages"
            value={values.retention}
            onChange={(value) => form.setFieldValue('retention', value)}
            options={[
              { value: 'limits', label: 'Up to limits' },
              { value: 'interest', label: 'While someone is interested' },
              { value: 'workqueue', label: 'Until one worker acks' },
            ]}
          />
        )}
        <div className="pair">
          <DurationField label="Maximum age" {...textProps(form, 'maxAge')} {...unitProps(form, 'maxAgeUnit')} />
          <SizeField label="Maximum size" {...textProps(form, 'maxBytes')} {...unitProps(form, 'maxBytesUnit')} />
          <CountField label="Maximum messages" {...textProps(form, 'maxMsgs')} />
          <SizeField label="Maximum message size" placeholder="account’s limit" {...textProps(form, 'maxMsgSize')} {...unitProps(form, 'maxMsgSizeUnit')} />
          <CountField label="Maximum messages per subject" {...textProps(form, 'maxMsgsPerSubject')} />
          <DurationField
            label="Duplicate window"
            placeholder="2"
            help="The same Nats-Msg-Id within this time is stored once."
            {...textProps(form, 'dupWindow')}
            {...unitProps(form, 'dupWindowUnit')}
          />
        </div>
        <Choice
          label="When full"
          short
          value={values.discard}
          onChange={(value) => form.setFieldValue('discard', value)}
          options={[
            { value: 'old', label: 'Drop the oldest' },
            { value: 'new', label: 'Refuse new ones' },
          ]}
          help="Refusing gives publishers error 10077 until there is room."
        />
        <More title="Per-message lifetime, limits by subject, consumers" open={values.allowMsgTtl || values.discardPerSubject || (!editing && values.maxConsumers !== '')}>
          <CheckField
            checked={values.discardPerSubject}
            onChange={(checked) => form.setFieldValue('discardPerSubject', checked)}
            text="Refuse new messages of a subject that is full"
            help="Instead of dropping that subject’s oldest one."
            error={form.errors.discardPerSubject}
          />
          <CheckField
            checked={values.allowMsgTtl}
            onChange={(checked) => form.setFieldValue('allowMsgTtl', checked)}
            text="Messages may carry a time to live"
            help="By the header Nats-TTL. Cannot be forbidden again."
            fixed={editing?.allowMsgTtl ? 'Allowed, which cannot be taken back.' : undefined}
          />
          <div className="pair">
            <DurationField
              label="Delete marker TTL"
              placeholder="no marker"
              help="When the last message of a subject ends by its age."
              {...textProps(form, 'markerTtl')}
              {...unitProps(form, 'markerTtlUnit')}
            />
            {editing ? (
              <Locked label="Maximum consumers" value={values.maxConsumers || 'no limit'} why="Fixed when the stream is made." />
            ) : (
              <CountField label="Maximum consumers" {...textProps(form, 'maxConsumers')} />
            )}
          </div>
        </More>
      </div>
    </div>
  );
}
