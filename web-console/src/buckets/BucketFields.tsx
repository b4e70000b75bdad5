import type { UseFormReturnType } from '@mantine/form';
import type { DeletedStream } from '../api/types';
import { NameOfDeleted } from '../streams/DeletedActions';
import type { BucketForm } from './bucket-model';
import { textProps, unitProps } from '../lib/form-input';
import { CheckField, More, TextField } from '../ui/FormFields';
import { MediumField, MetadataField, NameField, NodeTagsField, ReplicasField } from '../streams/SharedFields';
import { CountField, DurationField, SizeField } from '../ui/TypedFields';
import { OriginFields, setOrigins } from '../origins/OriginFields';
import { RegionField } from '../regions/RegionField';

export type BucketFormApi = UseFormReturnType<BucketForm & Record<string, unknown>>;

export function BucketFields({ form, taken, deleted, editing }: { form: BucketFormApi; taken: boolean; deleted: DeletedStream | undefined; editing: boolean }) {
  const values = form.values;
  const kv = values.kind === 'kv';
  return (
    <>
      <div className="form-group">
        <h2>Identity</h2>
        <div>
          <NameField form={form} taken={deleted ? <NameOfDeleted row={deleted} /> : taken ? `${values.name} exists already in this account.` : null} free="Free in this account" rule="Letters, digits, _ and -." fixed={editing ? 'Fixed: clients know the bucket by it.' : null} />
          <TextField form={form} path="description" label="Description" optional />
          <MetadataField {...textProps(form, 'metadata')} />
        </div>
      </div>
      {kv ? (
        <div className="form-group">
          <h2>Input</h2>
          <div>
            <OriginFields of="bucket" value={values} errors={form.errors} editing={editing} onChange={(change) => setOrigins(form, change)} />
          </div>
        </div>
      ) : null}
      <div className="form-group">
        <h2>Limits</h2>
        <div>
          <div className="pair">
            {kv ? <CountField label="History per key" placeholder="1" help="Revisions to keep, from 1 to 64." {...textProps(form, 'history')} /> : null}
            <DurationField label="Time to live" placeholder="no limit" {...textProps(form, 'ttl')} {...unitProps(form, 'ttlUnit')} />
            {kv ? <SizeField label="Maximum value size" placeholder="account’s limit" {...textProps(form, 'maxValue')} {...unitProps(form, 'maxValueUnit')} /> : null}
            <SizeField label="Maximum size" help="Then writes are refused." {...textProps(form, 'maxBytes')} {...unitProps(form, 'maxBytesUnit')} />
          </div>
          {kv ? (
            <More title="Expiry markers" open={values.markerTtl !== ''}>
              <DurationField label="Delete marker TTL" placeholder="no marker" help="A marker tells watchers that a value has expired." {...textProps(form, 'markerTtl')} {...unitProps(form, 'markerTtlUnit')} />
            </More>
          ) : null}
        </div>
      </div>
      <div className="form-group">
        <h2>Storage</h2>
        <div>
          <MediumField value={values.storage} onChange={(value) => form.setFieldValue('storage', value)} fixed={editing ? 'Fixed: contents do not move between disk and memory.' : null} />
          <RegionField value={values.placementCluster} onChange={(value) => form.setFieldValue('placementCluster', value)} editing={Boolean(editing)} error={form.errors.placementCluster} />
          <ReplicasField value={values.replicas} onChange={(value) => form.setFieldValue('replicas', value)} of="bucket" />
          <CheckField checked={values.compress} onChange={(checked) => form.setFieldValue('compress', checked)} text="Compress on disk (s2)" help="Does not change what clients see." />
          <More title="Placement" open={values.placementTags.length > 0}>
            <NodeTagsField tags={values.placementTags} onChange={(tags) => form.setFieldValue('placementTags', tags)} />
          </More>
        </div>
      </div>
      <div className="form-group">
        <h2>Protection</h2>
        <div>
          <CheckField checked={values.protect} onChange={(checked) => form.setFieldValue('protect', checked)} text="Protect from deletion" help="The bucket cannot be deleted until this is taken off." />
        </div>
      </div>
    </>
  );
}
