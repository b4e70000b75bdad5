import type { KvBucket, KvBucketCreate, ObjectBucket, ObjectBucketCreate, Project } from '../api/types';
import { metadataBeyondFlags, metadataFlags, originsBeyondFlags, singleReplica } from '../lib/code-tabs';
import { durationWords, type FormUnit, toDuration } from '../lib/duration';
import { bytes } from '../lib/format';
import { pairsFrom, pairsProblem, pairsText } from '../lib/pairs';
import { type Replicas, replicasOf, replicaWords } from '../lib/replicas';
import { fromOrigins, originErrors, type OriginsForm, toOrigins } from '../origins/source-form';
import { readCount } from '../lib/typed/count';
import { durationField, readDuration } from '../lib/typed/duration';
import { aboveZero, allRead, andThen, NOT_READ_YET, problemsOf, value, valueOf, wrong } from '../lib/typed/reading';
import { readSize, sizeField, type SizeUnit } from '../lib/typed/size';
import { FLAG_A_LINE, natsCommand, shell } from '../lib/shell';

export type BucketKind = 'kv' | 'object';

/** What the form of a KV or object bucket edits; empty means no limit, or the default. */
export interface BucketForm extends OriginsForm {
  kind: BucketKind;
  name: string;
  description: string;
  metadata: string;
  history: string;
  ttl: string;
  ttlUnit: FormUnit;
  maxValue: string;
  maxValueUnit: SizeUnit;
  maxBytes: string;
  maxBytesUnit: SizeUnit;
  markerTtl: string;
  markerTtlUnit: FormUnit;
  storage: 'file' | 'memory';
  replicas: Replicas;
  compress: boolean;
  placementCluster: string;
  placementTags: string[];
  protect: boolean;
}

export function emptyBucket(kind: BucketKind, project: Project): BucketForm {
  return {
    kind,
    name: '',
    description: '',
    metadata: '',
    history: '1',
    ttl: '',
    ttlUnit: 'days',
    maxValue: '',
    maxValueUnit: 'KiB',
    maxBytes: '',
    maxBytesUnit: 'GiB',
    markerTtl: '',
    markerTtlUnit: 'minutes',
    storage: 'file',
    replicas: replicasOf(project.default_replicas),
    compress: false,
    placementCluster: '',
    placementTags: [],
    mirror: null,
    sources: [],
    protect: project.environment === 'production',
  };
}

export type BucketErrors = Partial<Record<keyof BucketForm, string>>;

/** The amounts of the form, read from their text. */
export function bucketReadings(form: BucketForm) {
  return {
    history: andThen(readCount(form.history), (kept) =>
      kept >= 1 && kept <= 64 ? value(kept) : wrong('A whole number from 1 to 64.'),
    ),
    ttl: aboveZero(readDuration(form.ttl, form.ttlUnit), 'A time'),
    maxValue: aboveZero(readSize(form.maxValue, form.maxValueUnit), 'A size'),
    maxBytes: aboveZero(readSize(form.maxBytes, form.maxBytesUnit), 'A size'),
    markerTtl: aboveZero(readDuration(form.markerTtl, form.markerTtlUnit), 'A time'),
  };
}

export function bucketErrors(form: BucketForm): BucketErrors {
  const errors: BucketErrors = { ...problemsOf(bucketReadings(form)), ...originErrors(form) };
  const note = (field: keyof BucketForm, reason: string | undefined | null) => {
    if (reason) errors[field] = reason;
  };
  note(
    'name',
    form.name === ''
      ? 'A name is needed.'
      : /^[A-Za-z0-9_-]{1,251}$/.test(form.name)
        ? null
        : `${form.name} holds a character other than letters, digits, _ and -.`,
  );
  note('metadata', pairsProblem(form.metadata));
  return errors;
}

export function toBucket(form: BucketForm): KvBucketCreate | ObjectBucketCreate {
  const read = bucketReadings(form);
  const ttl = valueOf(read.ttl);
  const largest = valueOf(read.maxValue);
  const size = valueOf(read.maxBytes);
  const marker = valueOf(read.markerTtl);
  const metadata = pairsFrom(form.metadata);
  const placement = {
    ...(form.placementCluster ? { cluster: form.placementCluster } : {}),
    ...(form.placementTags.length ? { tags: form.placementTags } : {}),
  };
  return {
    name: form.name,
    description: form.description,
    storage: form.storage,
    num_replicas: Number(form.replicas),
    max_bytes: size ?? -1,
    ttl: ttl === null ? '0s' : toDuration(ttl),
    compression: form.compress,
    ...(Object.keys(placement).length ? { placement } : {}),
    ...(Object.keys(metadata).length ? { metadata } : {}),
    deletion_protection: form.protect,
    ...(form.kind === 'kv'
      ? {
          history: valueOf(read.history) ?? 1,
          max_value_size: largest ?? -1,
          ...(marker === null ? {} : { limit_marker_ttl: toDuration(marker) }),
          ...toOrigins(form),
        }
      : {}),
  };
}

export function fromBucket(kind: BucketKind, bucket: KvBucket | ObjectBucket): BucketForm {
  const kv = 'history' in bucket ? bucket : null;
  const ttl = durationField(bucket.ttl, 'days');
  const marker = durationField(kv?.limit_marker_ttl, 'minutes');
  const largest = sizeField(kv?.max_value_size ?? -1, 'KiB');
  const whole = sizeField(bucket.max_bytes, 'GiB');
  return {
    kind,
    name: bucket.name,
    description: bucket.description,
    metadata: pairsText(
      Object.fromEntries(
        Object.entries(bucket.metadata as Record<string, string>).filter(([key]) => !key.startsWith('_nats.')),
      ),
    ),
    history: String(kv?.history ?? 1),
    ttl: ttl.text,
    ttlUnit: ttl.unit,
    maxValue: largest.text,
    maxValueUnit: largest.unit,
    maxBytes: whole.text,
    maxBytesUnit: whole.unit,
    markerTtl: marker.text,
    markerTtlUnit: marker.unit,
    storage: bucket.storage,
    replicas: replicasOf(bucket.num_replicas),
    compress: bucket.compression,
    placementCluster: bucket.placement?.cluster ?? '',
    placementTags: [...(bucket.placement?.tags ?? [])],
    ...fromOrigins(kv),
    protect: bucket.deletion_protection,
  };
}

export function bucketCommand(form: BucketForm, minReplicas: number): string {
  const { mirror, sources = [] } = toOrigins(form);
  if (originsBeyondFlags({ mirror, sources }))
    return '# The CLI has no flags for the start, the filters or the account of an origin; send the JSON with curl.';
  if (metadataBeyondFlags(pairsFrom(form.metadata)))
    return '# The CLI cannot set a metadata key with a colon; send the JSON with curl.';
  const read = bucketReadings(form);
  const size = valueOf(read.maxBytes);
  const ttl = valueOf(read.ttl);
  const largest = valueOf(read.maxValue);
  const marker = valueOf(read.markerTtl);
  const flags = [
    form.description ? `--description=${shell(form.description)}` : null,
    form.kind === 'kv' ? `--history=${valueOf(read.history) ?? 1}` : null,
    ttl ? `--ttl=${toDuration(ttl)}` : null,
    `--storage=${form.storage}`,
    `--replicas=${form.replicas}`,
    form.kind === 'kv' && largest ? `--max-value-size=${largest}` : null,
    size ? `--max-bucket-size=${size}` : null,
    form.compress ? '--compress' : null,
    form.kind === 'kv' && marker ? `--marker-ttl=${toDuration(marker)}` : null,
    mirror ? `--mirror=${shell(mirror.name)}` : null,
    ...sources.map((source) => `--source=${shell(source.name)}`),
    form.placementCluster ? `--cluster=${shell(form.placementCluster)}` : null,
    ...form.placementTags.map((tag) => `--tags=${shell(tag)}`),
    ...metadataFlags({ ...pairsFrom(form.metadata), ...singleReplica(Number(form.replicas), minReplicas) }),
  ];
  return natsCommand(`${form.kind} add`, [form.name || 'NAME'], flags, FLAG_A_LINE);
}

export function bucketSentence(form: BucketForm): string {
  const read = bucketReadings(form);
  if (!allRead(read)) return NOT_READ_YET;
  const ttl = valueOf(read.ttl);
  const size = valueOf(read.maxBytes);
  const history = valueOf(read.history) ?? 1;
  const parts: string[] = [];
  if (form.kind === 'kv')
    parts.push(
      history > 1
        ? `Keeps the last ${history} values of each key${ttl ? ` for ${durationWords(ttl)}` : ''}.`
        : `Keeps the newest value of each key${ttl ? ` for ${durationWords(ttl)}` : ''}.`,
    );
  else parts.push(`Keeps objects of any size, in pieces${ttl ? `, for ${durationWords(ttl)}` : ''}.`);
  if (form.mirror) parts.push(`Follows ${form.mirror.name || 'another bucket'} and takes no writes of its own.`);
  else if (form.sources.length)
    parts.push(
      `Also takes the keys of ${form.sources.map((source) => source.name || 'another bucket').join(' and ')}.`,
    );
  if (size) parts.push(`Refuses writes once it holds ${bytes(size)}.`);
  parts.push(
    form.storage === 'memory' && form.replicas === '1'
      ? 'It is held in memory and lost when its node restarts.'
      : replicaWords(form.replicas, 'bucket'),
  );
  return parts.join(' ');
}
