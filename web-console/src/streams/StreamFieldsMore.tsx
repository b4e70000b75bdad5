import { textProps, unitProps } from '../lib/form-input';
import type { StreamForm, StreamFormApi } from './stream-form';
import { RegionField } from '../regions/RegionField';
import { Choice } from '../ui/Field';
import { CheckField, Locked, More, TextField } from '../ui/FormFields';
import { MediumField, NodeTagsField, ReplicasField } from './SharedFields';
import { CountField, DurationField, SequenceField, SizeField } from '../ui/TypedFields';

interface Props {
  form: StreamFormApi;
  editing: StreamForm | undefined;
}

type Flag = 'compress' | 'allowDirect' | 'mirrorDirect' | 'allowRollup' | 'allowAtomic' | 'allowBatched' | 'allowCounter' | 'allowSchedules' | 'noAck' | 'denyDelete' | 'denyPurge' | 'protect' | 'sealed' | 'republishHeaders';

function Check({ form, field, text, help, fixed }: { form: StreamFormApi; field: Flag; text: string; help: string; fixed?: string | undefined }) {
  return <CheckField checked={form.values[field]} onChange={(checked) => form.setFieldValue(field, checked)} text={text} help={help} fixed={fixed} error={form.errors[field]} />;
}

function Archive({ form }: Pick<Props, 'form'>) {
  return (
    <div className="form-group">
      <h2>Archive</h2>
      <div>
        <div className="pair">
          <DurationField label="Archive after" placeholder="never" {...textProps(form, 'archiveAfter')} {...unitProps(form, 'archiveAfterUnit')} />
          <SizeField label="Keep on disk" {...textProps(form, 'localBytes')} {...unitProps(form, 'localBytesUnit')} />
        </div>
        <p className="small ink3">With either set, older messages move to object storage and are stored once. Clients read them as before, and the limits under Retention still count them.</p>
      </div>
    </div>
  );
}

export function StorageAndBehaviour({ form, editing }: Props) {
  const values = form.values;
  const check = (field: Flag, text: string, help: string, fixed?: string) => <Check form={form} field={field} text={text} help={help} fixed={fixed} />;
  const setReplicas = (replicas: StreamForm['replicas']) => {
    form.setFieldValue('replicas', replicas);
    form.clearFieldError('persist');
  };
  const stays = 'Fixed when the stream is made.';
  return (
    <>
      <div className="form-group">
        <h2>Storage</h2>
        <div>
          <MediumField value={values.storage} onChange={(value) => form.setFieldValue('storage', value)} fixed={editing ? 'Fixed: stored messages do not move between disk and memory.' : null} />
          <RegionField value={values.placementCluster} onChange={(value) => form.setFieldValue('placementCluster', value)} editing={editing !== undefined} error={form.errors.placementCluster} />
          <ReplicasField value={values.replicas} onChange={setReplicas} of="stream" />
          {check('compress', 'Compress on disk (s2)', 'Does not change what clients see.')}
          <More title="Placement, persistence, first sequence" open={values.placementTags.length > 0 || values.persist === 'async' || (!editing && values.firstSeq !== '')}>
            <NodeTagsField tags={values.placementTags} onChange={(tags) => form.setFieldValue('placementTags', tags)} />
            {editing ? (
              <Locked label="Persistence" value={values.persist} why={stays} />
            ) : (
              <Choice
                label="Persistence"
                short
                value={values.persist}
                onChange={(value) => form.setFieldValue('persist', value)}
                options={[
                  { value: 'default', label: 'Synchronous' },
                  { value: 'async', label: 'Asynchronous', ...(values.replicas === '1' ? {} : { blocked: 'Only with one replica.' }) },
                ]}
                help={values.persist === 'async' ? 'Faster; the last moments before a crash may be lost. One replica only.' : 'What a publisher heard OK for is on disk.'}
              />
            )}
            {form.errors.persist ? <p className="error-line">{form.errors.persist}</p> : null}
            {editing ? null : <SequenceField label="First sequence" optional placeholder="1" {...textProps(form, 'firstSeq')} />}
          </More>
        </div>
      </div>
      <Archive form={form} />
      <div className="form-group">
        <h2>Behaviour</h2>
        <div>
          {check('allowDirect', 'Allow direct get', 'Clients read single messages without a consumer; this console does too.')}
          {check('allowRollup', 'Allow roll-up headers', 'A publisher may replace all earlier messages of a subject by one.')}
          {values.mirror ? check('mirrorDirect', 'Answer direct gets of the origin', 'While the origin itself does not answer them. A mirror created with this follows the origin’s deletions and purges.') : null}
          {check('allowSchedules', 'Allow schedules', 'The stream publishes messages at a time, at an interval or by a cron pattern. Allows roll-up headers too, and cannot be forbidden again.', editing?.allowSchedules ? 'Allowed, which cannot be taken back.' : undefined)}
          {check('allowCounter', 'Keep counters', 'A message adds the number in its Nats-Incr header to the total of its subject.', editing ? stays : undefined)}
          <More title="Acknowledgement, batches" open={values.noAck || values.allowAtomic || values.allowBatched}>
            {check('noAck', 'Do not acknowledge', 'Publishers get no answer and do not know whether a message is kept.')}
            {check('allowAtomic', 'Allow atomic batches', 'A publisher may send several messages that are kept all or not at all.')}
            {check('allowBatched', 'Allow fast batches', 'A publisher may send many messages with few answers.')}
          </More>
          <More title="Republish" open={values.republishDest !== ''}>
            <div className="pair">
              <TextField form={form} path="republishSrc" label="Messages of" mono subject optional placeholder=">" />
              <TextField form={form} path="republishDest" label="On subject" mono optional placeholder="kept.>" />
            </div>
            {check('republishHeaders', 'Headers only', 'The payload is left out.')}
          </More>
        </div>
      </div>
    </>
  );
}

export function GuardRails({ form, editing }: Props) {
  const values = form.values;
  const check = (field: Flag, text: string, help: string, fixed?: string) => <Check form={form} field={field} text={text} help={help} fixed={fixed} />;
  const oneWay = 'Set, which cannot be taken back.';
  return (
    <div className="form-group">
      <h2>Guard rails</h2>
      <div>
        {check('protect', 'Protect from deletion', 'The stream cannot be deleted, by a NATS client either, until this is taken off; messages go by its limits as ever.')}
        {check('denyDelete', 'Forbid deleting single messages', 'One way: it cannot be allowed again.', editing?.denyDelete ? oneWay : undefined)}
        {check('denyPurge', 'Forbid purging', 'One way: it cannot be allowed again.', editing?.denyPurge ? oneWay : undefined)}
        {editing ? check('sealed', 'Seal: nothing is added or taken any more', 'One way: a sealed stream stays sealed.', editing.sealed ? oneWay : undefined) : null}
        <More title="Consumer limits" open={values.limitAckPending !== '' || values.limitInactive !== ''}>
          <div className="pair">
            <CountField label="Maximum pending acks" {...textProps(form, 'limitAckPending')} help="Messages, for each consumer." />
            <DurationField
              label="Inactive threshold"
              placeholder="never"
              {...textProps(form, 'limitInactive')}
              {...unitProps(form, 'limitInactiveUnit')}
              help="The longest a consumer may ask for."
            />
          </div>
        </More>
      </div>
    </div>
  );
}
