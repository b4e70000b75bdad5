import type { Stream, StreamCreate, StreamPatch } from '../api/types';
import { type Change, changesOf, toPatch as patchOf } from '../lib/changes';
import { durationWords, toDuration } from '../lib/duration';
import { bytes, plural } from '../lib/format';
import { pairsFrom, pairsText } from '../lib/pairs';
import { replicasOf } from '../lib/replicas';
import { archivedWords } from '../lib/stream-words';
import { fromOrigins, toOrigins } from '../origins/source-form';
import { EMPTY_STREAM, type StreamForm, streamReadings } from './stream-form';
import { countText } from '../lib/typed/count';
import { durationField } from '../lib/typed/duration';
import { allRead, NOT_READ_YET, valueOf } from '../lib/typed/reading';
import { sizeField } from '../lib/typed/size';
import { fromTitled, TITLED_STREAM_FIELDS, toTitled } from '../lib/titled-fields';

export { EMPTY_STREAM, type StreamErrors, streamErrors, type StreamForm } from './stream-form';
export type { Change } from '../lib/changes';

function extras(form: StreamForm): Partial<StreamCreate> {
  const read = streamReadings(form);
  const consumers = valueOf(read.maxConsumers);
  const firstSeq = valueOf(read.firstSeq);
  const inactive = valueOf(read.limitInactive);
  const ackPending = valueOf(read.limitAckPending);
  const marker = valueOf(read.markerTtl);
  const after = valueOf(read.archiveAfter);
  const local = valueOf(read.localBytes);
  const limits = {
    ...(inactive === null ? {} : { inactive_threshold: toDuration(inactive) }),
    ...(ackPending === null ? {} : { max_ack_pending: ackPending }),
  };
  const placement = {
    ...(form.placementCluster ? { cluster: form.placementCluster } : {}),
    ...(form.placementTags.length ? { tags: form.placementTags } : {}),
  };
  const metadata = pairsFrom(form.metadata);
  const given = <T extends object>(field: string, value: T) => (Object.keys(value).length ? { [field]: value } : {});
  const set = (field: string, value: boolean) => (value ? { [field]: true } : {});
  return {
    ...given('metadata', metadata),
    ...toOrigins(form),
    ...(form.transformDest ? { subject_transform: { src: form.transformSrc, dest: form.transformDest } } : {}),
    ...(consumers ? { max_consumers: consumers } : {}),
    ...set('discard_new_per_subject', form.discardPerSubject),
    ...set('allow_msg_ttl', form.allowMsgTtl),
    ...(marker === null ? {} : { subject_delete_marker_ttl: toDuration(marker) }),
    ...(after ? { archive_after: toDuration(after) } : {}),
    ...(local ? { local_bytes: local } : {}),
    ...given('placement', placement),
    ...(form.persist === 'async' ? { persist_mode: 'async' as const } : {}),
    ...(firstSeq ? { first_seq: firstSeq } : {}),
    ...set('no_ack', form.noAck),
    ...set('mirror_direct', form.mirrorDirect && form.mirror !== null),
    ...set('allow_atomic', form.allowAtomic),
    ...set('allow_batched', form.allowBatched),
    ...set('allow_msg_counter', form.allowCounter),
    ...set('allow_msg_schedules', form.allowSchedules),
    ...(form.republishDest
      ? {
          republish: {
            ...(form.republishSrc ? { src: form.republishSrc } : {}),
            dest: form.republishDest,
            ...(form.republishHeaders ? { headers_only: true } : {}),
          },
        }
      : {}),
    ...set('sealed', form.sealed),
    ...given('consumer_limits', limits),
  };
}

/** The configuration of the whole form, with the broker's words for "no limit". */
export function toConfig(form: StreamForm): StreamCreate {
  const read = streamReadings(form);
  const age = valueOf(read.maxAge);
  const size = valueOf(read.maxBytes);
  const messages = valueOf(read.maxMsgs);
  const perSubject = valueOf(read.maxMsgsPerSubject);
  const largest = valueOf(read.maxMsgSize);
  const window = valueOf(read.dupWindow);
  return {
    name: form.name,
    description: form.description,
    ...(form.mirror ? {} : { subjects: form.subjects }),
    retention: form.retention,
    storage: form.storage,
    num_replicas: Number(form.replicas),
    max_age: age === null ? '0s' : toDuration(age),
    max_bytes: size ?? -1,
    max_msgs: messages ?? -1,
    max_msgs_per_subject: perSubject ?? -1,
    max_msg_size: largest ?? -1,
    discard: form.discard,
    ...(window === null ? {} : { duplicate_window: toDuration(window) }),
    compression: form.compress ? 's2' : 'none',
    allow_direct: form.allowDirect,
    // The broker turns this on for a stream with schedules.
    allow_rollup_hdrs: form.allowRollup || form.allowSchedules,
    deny_delete: form.denyDelete,
    deny_purge: form.denyPurge,
    deletion_protection: form.protect,
    ...extras(form),
    ...toTitled(TITLED_STREAM_FIELDS, form),
  };
}

/** The configuration without what equals the broker's default, for code a person reads. */
export function briefConfig(form: StreamForm): StreamCreate {
  const whole = toConfig(form);
  const plain = toConfig({ ...EMPTY_STREAM, allowDirect: false });
  // The broker gives a mirror, and some streams with sources, no duplicate window by default.
  if (whole.mirror || whole.sources?.length) delete plain.duplicate_window;
  const brief: Record<string, unknown> = {};
  for (const [field, value] of Object.entries(whole)) {
    const always = ['name', 'subjects', 'retention', 'storage', 'num_replicas', 'discard'].includes(field);
    if (always || JSON.stringify(value) !== JSON.stringify(plain[field as keyof StreamCreate])) brief[field] = value;
  }
  return brief as StreamCreate;
}

/** What a person wrote; the broker's own entries are not theirs to change. */
function ownMetadata(map: Record<string, string> | undefined): Record<string, string> {
  return Object.fromEntries(Object.entries(map ?? {}).filter(([key]) => !key.startsWith('_nats.')));
}

export function fromStream(stream: Stream): StreamForm {
  const age = durationField(stream.max_age, 'days');
  const window = durationField(stream.duplicate_window, 'minutes');
  const marker = durationField(stream.subject_delete_marker_ttl, 'minutes');
  const inactive = durationField(stream.consumer_limits?.inactive_threshold, 'minutes');
  const maxBytes = sizeField(stream.max_bytes, 'GiB');
  const after = durationField(stream.archive_after, 'days');
  const local = sizeField(stream.local_bytes ?? -1, 'GiB');
  const largest = sizeField(stream.max_msg_size, 'MiB');
  return {
    ...fromTitled(TITLED_STREAM_FIELDS, stream),
    name: stream.name,
    description: stream.description ?? '',
    metadata: pairsText(ownMetadata(stream.metadata)),
    subjects: stream.mirror ? [] : [...stream.subjects],
    ...fromOrigins(stream),
    transformSrc: stream.subject_transform?.src ?? '',
    transformDest: stream.subject_transform?.dest ?? '',
    retention: stream.retention,
    maxAge: age.text,
    maxAgeUnit: age.unit,
    maxBytes: maxBytes.text,
    maxBytesUnit: maxBytes.unit,
    maxConsumers: countText(stream.max_consumers),
    maxMsgs: countText(stream.max_msgs),
    maxMsgsPerSubject: countText(stream.max_msgs_per_subject),
    maxMsgSize: largest.text,
    maxMsgSizeUnit: largest.unit,
    discard: stream.discard,
    dupWindow: window.text,
    dupWindowUnit: window.unit,
    storage: stream.storage,
    compress: stream.compression === 's2',
    archiveAfter: after.text,
    archiveAfterUnit: after.unit,
    localBytes: local.text,
    localBytesUnit: local.unit,
    allowDirect: stream.allow_direct ?? false,
    allowRollup: stream.allow_rollup_hdrs ?? false,
    denyDelete: stream.deny_delete ?? false,
    denyPurge: stream.deny_purge ?? false,
    protect: stream.deletion_protection,
    discardPerSubject: stream.discard_new_per_subject ?? false,
    allowMsgTtl: stream.allow_msg_ttl ?? false,
    markerTtl: marker.text,
    markerTtlUnit: marker.unit,
    replicas: replicasOf(stream.num_replicas),
    placementCluster: stream.placement?.cluster ?? '',
    placementTags: [...(stream.placement?.tags ?? [])],
    persist: stream.persist_mode === 'async' ? 'async' : 'default',
    firstSeq: stream.first_seq && !['0', '1'].includes(stream.first_seq) ? stream.first_seq : '',
    noAck: stream.no_ack ?? false,
    mirrorDirect: stream.mirror_direct ?? false,
    allowAtomic: stream.allow_atomic ?? false,
    allowBatched: stream.allow_batched ?? false,
    allowCounter: stream.allow_msg_counter ?? false,
    allowSchedules: stream.allow_msg_schedules ?? false,
    republishSrc: stream.republish?.src ?? '',
    republishDest: stream.republish?.dest ?? '',
    republishHeaders: stream.republish?.headers_only ?? false,
    sealed: stream.sealed ?? false,
    limitAckPending: countText(stream.consumer_limits?.max_ack_pending),
    limitInactive: inactive.text,
    limitInactiveUnit: inactive.unit,
  };
}

/** Fields that differ between two forms, by the broker's names. */
export function changes(before: StreamForm, after: StreamForm): Change[] {
  return changesOf(toConfig(before), toConfig(after));
}

/** The merge patch that turns one into the other. */
export function toPatch(list: readonly Change[]): StreamPatch {
  return patchOf(list) as StreamPatch;
}

/** Changes that cannot be taken back. */
export const ONE_WAY: Record<string, string> = {
  sealed: 'Nothing is added to or taken from the stream any more, and it cannot be changed back.',
  deny_delete: 'Single messages cannot be deleted any more.',
  deny_purge: 'The stream cannot be purged any more.',
};

export function oneWay(list: readonly Change[]): Change[] {
  return list.filter((change) => change.field in ONE_WAY && change.to === true);
}

function durabilitySentence({ storage, replicas, mirror }: StreamForm): string {
  if (storage === 'memory' && replicas === '1')
    return 'Messages are held in memory and are lost when the node restarts.';
  if (mirror)
    return `The copy is on disk${replicas === '1' ? '' : `, with ${replicas} replicas,`} and may lag behind its origin.`;
  return `Every message is ${replicas === '1' ? 'on disk' : `with a majority of ${replicas} replicas`} before its publisher hears OK.`;
}

/** What the stream will do, in one or two plain sentences. */
export function streamSentence(form: StreamForm): string {
  const read = streamReadings(form);
  if (!allRead(read)) return NOT_READ_YET;
  const age = valueOf(read.maxAge);
  const size = valueOf(read.maxBytes);
  const messages = valueOf(read.maxMsgs);
  const bounds = [
    age ? durationWords(age) : null,
    size ? bytes(size) : null,
    messages ? plural(messages, 'message') : null,
  ].filter((bound) => bound !== null);
  const list = bounds.length > 1 ? `${bounds.slice(0, -1).join(', ')} or ${bounds[bounds.length - 1]}` : bounds[0];
  const least = bounds.length > 1 ? ', whichever is less' : '';
  const parts: string[] = [];
  if (form.mirror) parts.push(`Follows ${form.mirror.name || 'another stream'} and takes nothing from publishers.`);
  else if (form.sources.length)
    parts.push(
      `Copies the messages of ${form.sources.map((source) => source.name || 'another stream').join(' and ')}.`,
    );
  if (form.retention === 'limits') {
    parts.push(
      list ? `Keeps the last ${list}${least}.` : 'Keeps every message until the account is full or you purge it.',
    );
  } else if (form.retention === 'interest') {
    parts.push(
      `Keeps a message until every consumer that wants it has acknowledged it${list ? `, at most ${list}${least}` : ''}.`,
    );
    parts.push('With no consumer, nothing is kept.');
  } else {
    parts.push(`Keeps a message until one worker acknowledges it${list ? `, at most ${list}${least}` : ''}.`);
  }
  if (size || messages) {
    parts.push(
      form.discard === 'old'
        ? 'When full, the oldest go first.'
        : 'When full, new messages are refused until there is room.',
    );
  }
  parts.push(durabilitySentence(form));
  const archived = archivedWords(valueOf(read.archiveAfter), valueOf(read.localBytes));
  if (archived) parts.push(`Archives messages ${archived}.`);
  if (form.allowCounter) parts.push('Each subject is a counter.');
  if (form.allowSchedules) parts.push('Publishes messages on a schedule.');
  if (form.noAck) parts.push('Publishers get no answer.');
  if (form.sealed) parts.push('Sealed: nothing changes in it any more.');
  return parts.join(' ');
}
