import { type ConsumerForm, consumerReadings, type ConsumerFormApi, hasKeys } from './consumer-model';
import { Choice, Field } from '../ui/Field';
import { CheckField, Locked, More, TextField } from '../ui/FormFields';
import { SubjectInput } from '../streams/SubjectInput';
import { DeadLetterFields } from './DeadLetterFields';
import { textProps, unitProps } from '../lib/form-input';
import { CountField, DurationField, DurationsField, SizeField } from '../ui/TypedFields';
import { durationWords } from '../lib/duration';
import { replicasOf } from '../lib/replicas';
import { readDuration } from '../lib/typed/duration';
import { valueOf } from '../lib/typed/reading';

interface Props {
  form: ConsumerFormApi;
  editing: ConsumerForm | undefined;
}

export function Acknowledgement({ form, editing }: Props) {
  const values = form.values;
  const words = { explicit: 'Each message', all: 'Cumulative', none: 'None', flow_control: 'Flow control' };
  return (
    <div className="form-group">
      <h2>Acknowledgement</h2>
      <div>
        {editing ? (
          <Locked label="Ack policy" value={words[values.ack]} why="Fixed when the consumer is made." />
        ) : (
          <Choice
            label="Ack policy"
            value={values.ack}
            onChange={(value) => form.setFieldValue('ack', value)}
            options={(['explicit', 'all', 'none'] as const).map((value) => ({ value, label: words[value] }))}
          />
        )}
        {values.ack === 'none' ? null : (
          <>
            <div className="pair">
              <DurationField
                label="Ack wait"
                placeholder="30"
                help="After that it comes again."
                {...textProps(form, 'ackWait')}
                {...unitProps(form, 'ackWaitUnit')}
              />
              <CountField
                label="Maximum deliveries"
                help="Times, for one message."
                {...textProps(form, 'maxDeliver')}
              />
              <CountField
                label="Maximum pending acks"
                help="Messages; then delivery pauses. Default 1,000."
                {...textProps(form, 'maxAckPending')}
              />
              <DurationsField
                label="Backoff"
                optional
                {...textProps(form, 'backoff')}
                placeholder="1s 30s 5m"
                help="In place of the wait for the ack; the last one repeats."
              />
              {values.ack === 'explicit' ? (
                <DurationField
                  label="Hold messages for"
                  optional
                  placeholder="off"
                  help="A connected worker keeps its message this long. If it disconnects, another gets the message at once."
                  {...textProps(form, 'hold')}
                  {...unitProps(form, 'holdUnit')}
                />
              ) : null}
              {values.ack === 'flow_control' ? null : (
                <DurationsField
                  label="Delays after a nak"
                  optional
                  {...textProps(form, 'nakDelay')}
                  placeholder="1s 10s 1m"
                  help="For naks without a delay of their own; the last one repeats."
                />
              )}
            </div>
            {values.ack === 'flow_control' ? null : <DeadLetterFields form={form} />}
          </>
        )}
      </div>
    </div>
  );
}

const PRIORITY_HELP = {
  none: 'Workers get messages in turn.',
  overflow: 'A worker that pulls with a threshold gets messages only while the backlog is above it.',
  pinned_client: 'One worker gets all messages; another takes over when it goes silent.',
  prioritized: 'Pulls with the lowest priority number are served first.',
};

function Priority({ form }: Pick<Props, 'form'>) {
  const values = form.values;
  const choose = (priority: ConsumerForm['priority']) => {
    form.setFieldValue('priority', priority);
    if (priority !== 'none' && values.groups.length === 0) form.setFieldValue('groups', ['workers']);
  };
  return (
    <>
      <Choice
        label="Priority"
        value={values.priority}
        onChange={choose}
        options={[
          { value: 'none', label: 'None' },
          { value: 'overflow', label: 'Overflow' },
          { value: 'pinned_client', label: 'One pinned client' },
          { value: 'prioritized', label: 'By priority' },
        ]}
        help={PRIORITY_HELP[values.priority]}
      />
      {values.priority === 'none' ? null : (
        <Field label="Priority group" error={form.errors.groups} help="Every pull has to name it.">
          {(id, described) => (
            <SubjectInput
              id={id}
              describedBy={described}
              subjects={values.groups}
              wrong={Boolean(form.errors.groups)}
              plain
              placeholder=""
              onChange={(groups) => form.setFieldValue('groups', groups)}
            />
          )}
        </Field>
      )}
      {values.priority === 'pinned_client' ? (
        <DurationField
          label="Priority timeout"
          placeholder="120"
          {...textProps(form, 'priorityTimeout')}
          {...unitProps(form, 'priorityTimeoutUnit')}
        />
      ) : null}
    </>
  );
}

/** `example` is a subject of the consumer, to show which token is the key. */
function KeyToken({ form, example }: Pick<Props, 'form'> & { example: string | undefined }) {
  const token = valueOf(consumerReadings(form.values).keyToken);
  const tokens = example?.split('.') ?? [];
  const key = token ? tokens[token - 1] : undefined;
  const same =
    key && key !== '*' && key !== '>'
      ? ` In ${example} that is always ${key}, so all those messages share one key.`
      : '';
  const beyond = token && example && !key && tokens.at(-1) !== '>' ? ` ${example} has no token ${token}.` : '';
  return (
    <CountField
      label="Order by key: subject token"
      optional
      placeholder="no order"
      help={`The values of this token take turns, each with one message at a time. In orders.eu.4711, token 3 is 4711.${same}${beyond}`}
      {...textProps(form, 'keyToken')}
    />
  );
}

export function PullOrPush({ form, editing, example }: Props & { example: string | undefined }) {
  const values = form.values;
  const heartbeat = valueOf(readDuration(values.heartbeat, values.heartbeatUnit));
  const pullSet = values.maxBatch !== '' || values.maxBytes !== '' || values.maxExpires !== '';
  return (
    <div className="form-group">
      <h2>Delivery</h2>
      <div>
        {editing ? (
          <Locked label="Kind" value={values.type} why="Fixed: a pull consumer does not become a push consumer." />
        ) : (
          <Choice
            label="Kind"
            short
            value={values.type}
            onChange={(value) => form.setFieldValue('type', value)}
            options={[
              { value: 'pull', label: 'Pull: clients ask' },
              { value: 'push', label: 'Push: sent to a subject' },
            ]}
          />
        )}
        {values.ack === 'explicit' ? <KeyToken form={form} example={example} /> : null}
        {hasKeys(values) ? (
          <CountField
            label="Messages of a key at a time"
            optional
            placeholder="one, in order"
            help="With a number, a key's messages run in any order, and one that waits for a retry holds up no other."
            {...textProps(form, 'keyLimit')}
          />
        ) : null}
        <TextField
          form={form}
          path="rate"
          label="Delivery rate"
          optional
          placeholder="no limit"
          help="For all workers together, including retries: 50/s, 600/m or 1,000 per hour."
        />
        {values.type === 'pull' ? <Priority form={form} /> : null}
        {values.type === 'pull' ? (
          <More title="Pull limits" open={pullSet}>
            <div className="pair">
              {editing ? (
                <Locked
                  label="Maximum waiting pulls"
                  value={values.maxWaiting || '512'}
                  why="Fixed when the consumer is made."
                />
              ) : (
                <CountField label="Maximum waiting pulls" placeholder="512" {...textProps(form, 'maxWaiting')} />
              )}
              <CountField label="Maximum batch" {...textProps(form, 'maxBatch')} />
              <SizeField label="Maximum bytes per pull" unit="B" {...textProps(form, 'maxBytes')} />
              <DurationField
                label="Maximum pull wait"
                {...textProps(form, 'maxExpires')}
                {...unitProps(form, 'maxExpiresUnit')}
              />
            </div>
          </More>
        ) : (
          <>
            <div className="pair">
              <TextField form={form} path="deliverSubject" label="Delivers to" mono subject placeholder="work.orders" />
              <TextField form={form} path="deliverGroup" label="Queue group" mono optional />
              {editing ? (
                <Locked
                  label="Heartbeat"
                  value={heartbeat ? durationWords(heartbeat) : 'none'}
                  why="Fixed when the consumer is made."
                />
              ) : (
                <DurationField
                  label="Heartbeat when idle"
                  placeholder="none"
                  {...textProps(form, 'heartbeat')}
                  {...unitProps(form, 'heartbeatUnit')}
                />
              )}
              <CountField label="Rate limit in bits per second" {...textProps(form, 'rateLimit')} />
            </div>
            <CheckField
              checked={values.flowControl}
              onChange={(checked) => form.setFieldValue('flowControl', checked)}
              text="Flow control"
              help="The broker waits for slow clients."
              fixed={editing ? 'Fixed when the consumer is made.' : undefined}
            />
          </>
        )}
      </div>
    </div>
  );
}

export function Lifetime({ form, editing, streamReplicas }: Props & { streamReplicas: number }) {
  const values = form.values;
  // A consumer has at most as many replicas as its stream.
  const replicas = [1, 2, 3, 4, 5]
    .filter((n) => (n % 2 && n <= streamReplicas) || String(n) === editing?.replicas)
    .map(replicasOf);
  return (
    <div className="form-group">
      <h2>Lifetime</h2>
      <div>
        <DurationField
          label="Inactive threshold"
          placeholder="never"
          help={
            values.inactive
              ? 'Ephemeral: it ends when no client used it for so long.'
              : 'Durable: it keeps its place while no client is connected.'
          }
          {...textProps(form, 'inactive')}
          {...unitProps(form, 'inactiveUnit')}
        />
        <More title="Replicas, memory" open={values.replicas !== '0' || values.memory}>
          <Choice
            label="Consumer replicas"
            short
            value={values.replicas}
            onChange={(value) => form.setFieldValue('replicas', value)}
            options={[
              { value: '0' as const, label: 'As the stream' },
              ...replicas.map((value) => ({ value, label: value })),
            ]}
          />
          <CheckField
            checked={values.memory}
            onChange={(checked) => form.setFieldValue('memory', checked)}
            text="Keep its state in memory only"
            help="If the stream has one replica, its place can be lost when the node restarts."
            fixed={editing ? 'Fixed when the consumer is made.' : undefined}
          />
        </More>
      </div>
    </div>
  );
}
