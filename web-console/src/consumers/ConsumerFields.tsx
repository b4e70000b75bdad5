import type { ApiError } from '../api/error';
import type { Stream } from '../api/types';
import type { ConsumerForm, ConsumerFormApi } from './consumer-model';
import { textProps } from '../lib/form-input';
import { count } from '../lib/format';
import { subjectsOverlap } from '../lib/subject';
import { Choice, Field } from '../ui/Field';
import { CheckField, Locked, More, TextField } from '../ui/FormFields';
import { MetadataField, NameField } from '../streams/SharedFields';
import { SubjectInput } from '../streams/SubjectInput';
import { Acknowledgement, Lifetime, PullOrPush } from './ConsumerFieldsMore';
import { PercentField, SequenceField, TimeField } from '../ui/TypedFields';
import { TITLED_CONSUMER_FIELDS } from '../lib/titled-fields';
import { TitledFields } from '../ui/TitledFields';

const FIELD_OF: Record<string, keyof ConsumerForm> = {
  name: 'name',
  metadata: 'metadata',
  filter_subject: 'filters',
  filter_subjects: 'filters',
  ack_wait: 'ackWait',
  backoff: 'backoff',
  hold: 'hold',
  nak_delay: 'nakDelay',
  max_deliver: 'maxDeliver',
  dead_letter_subject: 'deadSubject',
  key_token: 'keyToken',
  key_limit: 'keyLimit',
  rate: 'rate',
  max_ack_pending: 'maxAckPending',
  opt_start_seq: 'startSeq',
  opt_start_time: 'startTime',
  sample_freq: 'sample',
  inactive_threshold: 'inactive',
  max_waiting: 'maxWaiting',
  max_batch: 'maxBatch',
  max_bytes: 'maxBytes',
  max_expires: 'maxExpires',
  priority_groups: 'groups',
  priority_policy: 'groups',
  priority_timeout: 'priorityTimeout',
  deliver_subject: 'deliverSubject',
  idle_heartbeat: 'heartbeat',
  rate_limit_bps: 'rateLimit',
};

/** Server reasons by the field of the form that can mend them. */
export function consumerReasons(error: ApiError): Partial<Record<keyof ConsumerForm, string>> {
  return error.reasonsAt(FIELD_OF);
}

interface Props {
  form: ConsumerFormApi;
  streamName: string;
  stream: Stream | undefined;
  taken: boolean;
  /** On edit, the consumer as it was read: what the broker does not change shows a lock. */
  editing?: ConsumerForm;
}

const DELIVER = [
  { value: 'all', label: 'First' },
  { value: 'last', label: 'Last' },
  { value: 'new', label: 'From now on' },
  { value: 'by_start_sequence', label: 'Sequence' },
  { value: 'by_start_time', label: 'Time' },
  { value: 'last_per_subject', label: 'Last per subject' },
] as const;

export function ConsumerFields({ form, streamName, stream, taken, editing }: Props) {
  const values = form.values;
  const kept = stream?.subjects ?? [];
  const outside = kept.length
    ? values.filters.find((filter) => !kept.some((subject) => subjectsOverlap(filter, subject)))
    : undefined;
  return (
    <>
      <div className="form-group">
        <h2>Identity</h2>
        <div>
          <NameField
            form={form}
            taken={taken ? `${values.name} exists already on ${streamName}.` : null}
            free={`Free on ${streamName}`}
            fixed={editing ? 'Fixed: clients know the consumer by it.' : null}
          />
          <TextField form={form} path="description" label="Description" optional />
          <MetadataField {...textProps(form, 'metadata')} />
        </div>
      </div>
      <div className="form-group">
        <h2>Messages</h2>
        <div>
          <Field
            label="Filter subjects"
            optional
            error={form.errors.filters}
            help={
              outside
                ? `${outside} matches nothing that ${streamName} keeps (${kept.join(', ')}).`
                : 'Empty takes every subject of the stream.'
            }
          >
            {(id, described) => (
              <SubjectInput
                id={id}
                describedBy={described}
                subjects={values.filters}
                wrong={Boolean(form.errors.filters)}
                placeholder={kept[0] ?? 'add a subject'}
                onChange={(filters) => form.setFieldValue('filters', filters)}
              />
            )}
          </Field>
          {editing ? (
            <Locked
              label="Started with"
              value={`${DELIVER.find((entry) => entry.value === values.deliver)?.label ?? values.deliver}${values.startSeq ? ` ${values.startSeq}` : values.startTime ? ` ${values.startTime}` : ''}`}
              why="Fixed: where it stands now is its own. A new consumer may start elsewhere."
            />
          ) : (
            <Choice
              label="Start with"
              value={values.deliver}
              onChange={(value) => form.setFieldValue('deliver', value)}
              options={DELIVER}
            />
          )}
          {!editing && values.deliver === 'by_start_sequence' ? (
            <SequenceField
              label="Sequence"
              placeholder=""
              {...textProps(form, 'startSeq')}
              help={stream ? `Kept now: ${count(stream.state.first_seq)} to ${count(stream.state.last_seq)}.` : null}
            />
          ) : null}
          {!editing && values.deliver === 'by_start_time' ? (
            <TimeField label="Time" {...textProps(form, 'startTime')} />
          ) : null}
          <CheckField
            checked={values.headersOnly}
            onChange={(checked) => form.setFieldValue('headersOnly', checked)}
            text="Deliver headers only, no payload"
          />
          <More title="Replay, sampling" open={(!editing && values.replay === 'original') || values.sample !== ''}>
            {editing ? (
              <Locked label="Replay" value={values.replay} why="Fixed when the consumer is made." />
            ) : (
              <Choice
                label="Replay"
                short
                value={values.replay}
                onChange={(value) => form.setFieldValue('replay', value)}
                options={[
                  { value: 'instant', label: 'Instant' },
                  { value: 'original', label: 'Original timing' },
                ]}
              />
            )}
            <PercentField
              label="Sample acknowledgements"
              {...textProps(form, 'sample')}
              optional
              placeholder="0"
              help="Percent of them that are reported with their latency."
            />
          </More>
        </div>
      </div>
      <Acknowledgement form={form} editing={editing} />
      <PullOrPush form={form} editing={editing} example={values.filters[0] ?? kept[0]} />
      <Lifetime form={form} editing={editing} streamReplicas={stream?.num_replicas ?? 1} />
      <TitledFields fields={TITLED_CONSUMER_FIELDS} form={form} editing={editing} />
    </>
  );
}
