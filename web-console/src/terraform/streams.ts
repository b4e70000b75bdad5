import { type ApiField, defaultOf } from '../api/field';
import { CONSUMER_FIELDS, KV_BUCKET_FIELDS, OBJECT_BUCKET_FIELDS, STREAM_FIELDS } from '../api/fields.gen';
import { type Attribute, duration, metadata, needed, reference, text } from './attributes';

/** `omitted` gives the value at which a field is left out, where that is not its default; with null it is always written. */
function fromApi(fields: readonly ApiField[], omitted: Record<string, string | null> = {}): Attribute[] {
  return fields.map((field) => {
    const standard = field.name in omitted ? omitted[field.name] : defaultOf(field);
    return {
      name: field.name,
      type: field.type === 'durations' ? 'list' : field.type,
      ...(field.required ? { required: true } : {}),
      ...(standard == null ? {} : { default: standard }),
      ...(field.members ? { attributes: fromApi(field.members) } : {}),
    };
  });
}

const except = (fields: readonly ApiField[], ...names: string[]) => fields.filter((field) => !names.includes(field.name));

export const STREAM: readonly Attribute[] = [reference('account', 'account_id'), ...fromApi(except(STREAM_FIELDS, 'managed_fields'), { duplicate_window: '2m', allow_direct: null })];

export const CONSUMER: readonly Attribute[] = [
  reference('account', 'account_id'),
  { ...reference('stream', 'stream_name'), key: (object) => `stream ${object.account_id}/${object.stream_name}` },
  ...fromApi(except(CONSUMER_FIELDS, 'pause_until', 'metadata', 'managed_fields'), { ack_wait: '30s', max_waiting: null, inactive_threshold: '0s', priority_policy: 'none', priority_timeout: '0s' }),
  metadata,
];

export const STREAM_SHARE: readonly Attribute[] = [
  reference('account', 'account_id'),
  { ...reference('stream', 'stream'), key: (object) => `stream ${object.account_id}/${object.stream}` },
  reference('target_account', 'target_account_id', false),
  text('target_public_key'),
  duration('expires_in'),
];

export const KV_BUCKET: readonly Attribute[] = [reference('account', 'account_id'), ...fromApi(except(KV_BUCKET_FIELDS, 'managed_fields'), { compression: null, history: null })];

export const OBJECT_BUCKET: readonly Attribute[] = [reference('account', 'account_id'), ...fromApi(except(OBJECT_BUCKET_FIELDS, 'managed_fields'), { compression: null })];

export const KV_ENTRY: readonly Attribute[] = [reference('account', 'account_id'), { ...reference('bucket', 'bucket'), key: (object) => `kv_bucket ${object.account_id}/${object.bucket}` }, needed('key'), needed('value')];
