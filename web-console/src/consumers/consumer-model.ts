import type { UseFormReturnType } from '@mantine/form';
import type { Consumer, ConsumerCreate } from '../api/types';
import { durationWords, type FormUnit, toDuration } from '../lib/duration';
import { count, plural } from '../lib/format';
import { pairsFrom, pairsProblem, pairsText } from '../lib/pairs';
import { currentClock } from '../lib/prefs';
import { type Replicas, replicasOf } from '../lib/replicas';
import { literalProblem, nameProblem, subjectProblem } from '../lib/subject';
import { countText, readCount, readPercent, readSequence } from '../lib/typed/count';
import { durationField, durationsWords, readDuration, readDurations } from '../lib/typed/duration';
import {
  aboveZero,
  allRead,
  andThen,
  EMPTY,
  NOT_READ_YET,
  problemsOf,
  type Reading,
  required,
  value,
  valueOf,
  wrong,
} from '../lib/typed/reading';
import { readSize } from '../lib/typed/size';
import { readTime, timeWords } from '../lib/typed/time';
import { fromTitled, TITLED_CONSUMER_FIELDS, type TitledForm, titledReadings, toTitled } from '../lib/titled-fields';

/** What the consumer form edits; amounts are text as typed, empty means the default. */
export interface ConsumerForm extends TitledForm {
  /** Not edited; the default dead-letter subject has it. */
  stream: string;
  name: string;
  description: string;
  metadata: string;
  type: 'pull' | 'push';
  filters: string[];
  deliver: 'all' | 'last' | 'new' | 'by_start_sequence' | 'by_start_time' | 'last_per_subject';
  startSeq: string;
  startTime: string;
  ack: Consumer['ack_policy'];
  ackWait: string;
  ackWaitUnit: FormUnit;
  /** Durations, parted by commas or spaces: "1s 5s 1m". */
  backoff: string;
  hold: string;
  holdUnit: FormUnit;
  nakDelay: string;
  maxDeliver: string;
  maxAckPending: string;
  deadLetters: boolean;
  deadSubject: string;
  /** The region in the default names of dead letters; empty for the plain names. */
  deadRegion: string;
  keyToken: string;
  keyLimit: string;
  /** As typed; the service reads it. */
  rate: string;
  sample: string;
  replay: 'instant' | 'original';
  headersOnly: boolean;
  inactive: string;
  inactiveUnit: FormUnit;
  replicas: '0' | Replicas;
  memory: boolean;
  maxWaiting: string;
  maxBatch: string;
  maxBytes: string;
  maxExpires: string;
  maxExpiresUnit: FormUnit;
  priority: 'none' | 'overflow' | 'pinned_client' | 'prioritized';
  groups: string[];
  priorityTimeout: string;
  priorityTimeoutUnit: FormUnit;
  deliverSubject: string;
  deliverGroup: string;
  flowControl: boolean;
  heartbeat: string;
  heartbeatUnit: FormUnit;
  rateLimit: string;
}

export const EMPTY_CONSUMER: ConsumerForm = {
  stream: '',
  name: '',
  description: '',
  metadata: '',
  type: 'pull',
  filters: [],
  deliver: 'all',
  startSeq: '',
  startTime: '',
  ack: 'explicit',
  ackWait: '30',
  ackWaitUnit: 'seconds',
  backoff: '',
  hold: '',
  holdUnit: 'minutes',
  nakDelay: '',
  maxDeliver: '',
  maxAckPending: '1000',
  deadLetters: false,
  deadSubject: '',
  deadRegion: '',
  keyToken: '',
  keyLimit: '',
  rate: '',
  sample: '',
  replay: 'instant',
  headersOnly: false,
  inactive: '',
  inactiveUnit: 'minutes',
  replicas: '0',
  memory: false,
  maxWaiting: '',
  maxBatch: '',
  maxBytes: '',
  maxExpires: '',
  maxExpiresUnit: 'seconds',
  priority: 'none',
  groups: [],
  priorityTimeout: '',
  priorityTimeoutUnit: 'seconds',
  deliverSubject: '',
  deliverGroup: '',
  flowControl: false,
  heartbeat: '',
  heartbeatUnit: 'seconds',
  rateLimit: '',
};

export type ConsumerErrors = Partial<Record<keyof ConsumerForm, string>>;

export const hasKeys = (form: ConsumerForm) => form.ack === 'explicit' && form.keyToken.trim() !== '';

/** The amounts of the form, read from their text. A field that the chosen kind of consumer does not show is empty. */
export function consumerReadings(form: ConsumerForm) {
  const when = <T>(shown: boolean, reading: Reading<T>): Reading<T> => (shown ? reading : EMPTY);
  const most = (text: string) => aboveZero(readCount(text), 'A limit');
  const time = (text: string, unit: FormUnit) => aboveZero(readDuration(text, unit), 'A time');
  const acked = form.ack !== 'none';
  const pull = form.type === 'pull';
  const ackWait = andThen(readDuration(form.ackWait, form.ackWaitUnit), (ms) =>
    ms > 0 ? value(ms) : wrong('The wait is more than zero.'),
  );
  return {
    ...titledReadings(TITLED_CONSUMER_FIELDS, form),
    startSeq: when(form.deliver === 'by_start_sequence', readSequence(form.startSeq)),
    startTime: when(form.deliver === 'by_start_time', readTime(form.startTime, currentClock())),
    ackWait: when(acked, required(ackWait, 'A time to wait is needed.')),
    backoff: when(acked, readDurations(form.backoff)),
    hold: when(form.ack === 'explicit', time(form.hold, form.holdUnit)),
    nakDelay: when(form.ack === 'explicit' || form.ack === 'all', readDurations(form.nakDelay)),
    maxDeliver: when(acked, most(form.maxDeliver)),
    maxAckPending: when(acked, most(form.maxAckPending)),
    keyToken: when(
      form.ack === 'explicit',
      andThen(readCount(form.keyToken), (token) =>
        token > 0 && token <= 255 ? value(token) : wrong('Tokens are counted from 1 to 255.'),
      ),
    ),
    keyLimit: when(
      hasKeys(form),
      andThen(readCount(form.keyLimit), (limit) =>
        limit > 0 && limit <= 1000 ? value(limit) : wrong('The limit is from 1 to 1,000.'),
      ),
    ),
    sample: readPercent(form.sample),
    inactive: time(form.inactive, form.inactiveUnit),
    maxWaiting: when(pull, most(form.maxWaiting)),
    maxBatch: when(pull, most(form.maxBatch)),
    maxBytes: when(pull, aboveZero(readSize(form.maxBytes, 'B'), 'A size')),
    maxExpires: when(pull, time(form.maxExpires, form.maxExpiresUnit)),
    priorityTimeout: when(
      pull && form.priority === 'pinned_client',
      time(form.priorityTimeout, form.priorityTimeoutUnit),
    ),
    heartbeat: when(!pull, time(form.heartbeat, form.heartbeatUnit)),
    rateLimit: when(!pull, most(form.rateLimit)),
  };
}

export function deadLetterSubject({ deadSubject, deadRegion, stream, name }: ConsumerForm): string {
  return deadSubject || `dead${deadRegion && `-${deadRegion}`}.${stream}.${name || 'NAME'}`;
}

const keepsDeadLetters = (form: ConsumerForm) => form.deadLetters && (form.ack === 'explicit' || form.ack === 'all');

export function consumerErrors(form: ConsumerForm): ConsumerErrors {
  const read = consumerReadings(form);
  const errors: ConsumerErrors = problemsOf(read);
  const note = (field: keyof ConsumerForm, reason: string | null | undefined) => {
    if (reason) errors[field] = reason;
  };
  note('name', nameProblem(form.name));
  note('metadata', pairsProblem(form.metadata));
  for (const subject of form.filters) note('filters', subjectProblem(subject));
  if (form.deliver === 'last_per_subject' && form.filters.length === 0)
    note('filters', 'Last per subject needs a filter. Add > for all subjects.');
  if (form.deliver === 'by_start_sequence' && read.startSeq.state === 'empty')
    note('startSeq', 'The sequence to start from is needed.');
  if (form.deliver === 'by_start_time' && read.startTime.state === 'empty')
    note('startTime', 'The time to start from is needed.');
  const waits = valueOf(read.backoff)?.length ?? 0;
  const tries = valueOf(read.maxDeliver);
  if (tries && waits > tries) note('backoff', `${waits} waits are more than the ${tries} deliveries a message gets.`);
  if (keepsDeadLetters(form) && form.deadSubject) note('deadSubject', literalProblem(form.deadSubject));
  if (form.memory && keepsDeadLetters(form))
    note('deadSubject', 'Dead letters need the consumer’s state on disk, not in memory only.');
  if (form.type === 'pull') {
    const bad = form.priority === 'none' ? undefined : form.groups.find((group) => !/^[\w/=-]{1,16}$/.test(group));
    if (bad) note('groups', `${bad} is not 1 to 16 letters, digits and - _ / =.`);
    if (form.priority !== 'none' && form.groups.length === 0) note('groups', 'A priority policy needs a group.');
  } else {
    note(
      'deliverSubject',
      form.deliverSubject === ''
        ? 'A push consumer needs the subject it delivers to.'
        : subjectProblem(form.deliverSubject),
    );
    if (form.flowControl && read.heartbeat.state === 'empty') note('heartbeat', 'Flow control needs a heartbeat.');
  }
  return errors;
}

export function toConsumer(form: ConsumerForm): ConsumerCreate {
  const read = consumerReadings(form);
  const given = <T>(reading: Reading<T>, fields: (found: T) => Partial<ConsumerCreate>) =>
    reading.state === 'value' ? fields(reading.value) : {};
  const metadata = pairsFrom(form.metadata);
  const pull = {
    ...given(read.maxWaiting, (most) => ({ max_waiting: most })),
    ...given(read.maxBatch, (most) => ({ max_batch: most })),
    ...given(read.maxBytes, (most) => ({ max_bytes: most })),
    ...given(read.maxExpires, (ms) => ({ max_expires: toDuration(ms) })),
    ...(form.priority === 'none' ? {} : { priority_policy: form.priority, priority_groups: form.groups }),
    ...given(read.priorityTimeout, (ms) => ({ priority_timeout: toDuration(ms) })),
  };
  const push = {
    deliver_subject: form.deliverSubject,
    ...(form.deliverGroup ? { deliver_group: form.deliverGroup } : {}),
    ...(form.flowControl ? { flow_control: true } : {}),
    ...given(read.heartbeat, (ms) => ({ idle_heartbeat: toDuration(ms) })),
    ...given(read.rateLimit, (most) => ({ rate_limit_bps: most })),
  };
  return {
    name: form.name,
    ...(form.description ? { description: form.description } : {}),
    ...(Object.keys(metadata).length ? { metadata } : {}),
    deliver_policy: form.deliver,
    ...given(read.startSeq, (seq) => ({ opt_start_seq: seq })),
    ...given(read.startTime, (time) => ({ opt_start_time: time })),
    ack_policy: form.ack,
    ...given(read.ackWait, (ms) => ({ ack_wait: toDuration(ms) })),
    ...(form.ack === 'none'
      ? {}
      : { max_deliver: valueOf(read.maxDeliver) ?? -1, max_ack_pending: valueOf(read.maxAckPending) ?? -1 }),
    ...(keepsDeadLetters(form) ? { dead_letter_subject: deadLetterSubject(form) } : {}),
    ...given(read.keyToken, (token) => ({ key_token: token })),
    ...given(read.keyLimit, (limit) => ({ key_limit: limit })),
    ...(form.rate.trim() ? { rate: form.rate.trim() } : {}),
    ...given(read.backoff, (steps) => ({ backoff: steps.map(toDuration) })),
    ...given(read.hold, (ms) => ({ hold: toDuration(ms) })),
    ...given(read.nakDelay, (steps) => ({ nak_delay: steps.map(toDuration) })),
    ...(form.filters.length === 1
      ? { filter_subject: form.filters[0] as string }
      : form.filters.length
        ? { filter_subjects: form.filters }
        : {}),
    replay_policy: form.replay,
    ...given(read.sample, (share) => ({ sample_freq: `${share}%` })),
    ...(form.headersOnly ? { headers_only: true } : {}),
    ...given(read.inactive, (ms) => ({ inactive_threshold: toDuration(ms) })),
    ...(form.replicas === '0' ? {} : { num_replicas: Number(form.replicas) }),
    ...(form.memory ? { mem_storage: true } : {}),
    ...(form.type === 'pull' ? pull : push),
    ...toTitled(TITLED_CONSUMER_FIELDS, form),
  };
}

export function fromConsumer(consumer: Consumer): ConsumerForm {
  const wait = durationField(consumer.ack_wait, 'seconds');
  const hold = durationField(consumer.hold, 'minutes');
  const inactive = durationField(consumer.inactive_threshold, 'minutes');
  const expires = durationField(consumer.max_expires, 'seconds');
  const timeout = durationField(consumer.priority_timeout, 'seconds');
  const beat = durationField(consumer.idle_heartbeat, 'seconds');
  return {
    ...fromTitled(TITLED_CONSUMER_FIELDS, consumer),
    stream: consumer.stream_name,
    name: consumer.name,
    description: consumer.description ?? '',
    metadata: pairsText(
      Object.fromEntries(Object.entries(consumer.metadata ?? {}).filter(([key]) => !key.startsWith('_nats.'))),
    ),
    type: consumer.type,
    filters: consumer.filter_subjects?.length
      ? [...consumer.filter_subjects]
      : consumer.filter_subject
        ? [consumer.filter_subject]
        : [],
    deliver: consumer.deliver_policy,
    startSeq: consumer.opt_start_seq && consumer.opt_start_seq !== '0' ? consumer.opt_start_seq : '',
    startTime: consumer.opt_start_time ?? '',
    ack: consumer.ack_policy,
    ackWait: wait.text || '30',
    ackWaitUnit: wait.text ? wait.unit : 'seconds',
    backoff: (consumer.backoff ?? []).join(' '),
    hold: hold.text,
    holdUnit: hold.unit,
    nakDelay: (consumer.nak_delay ?? []).join(' '),
    maxDeliver: countText(consumer.max_deliver),
    maxAckPending: countText(consumer.max_ack_pending),
    deadLetters: Boolean(consumer.dead_letter_subject),
    deadSubject: consumer.dead_letter_subject ?? '',
    deadRegion: '',
    keyToken: countText(consumer.key_token),
    keyLimit: countText(consumer.key_limit),
    rate: consumer.rate ?? '',
    sample: (consumer.sample_freq ?? '').replace('%', ''),
    replay: consumer.replay_policy,
    headersOnly: consumer.headers_only ?? false,
    inactive: inactive.text,
    inactiveUnit: inactive.unit,
    replicas: consumer.num_replicas ? replicasOf(consumer.num_replicas) : '0',
    memory: consumer.mem_storage ?? false,
    maxWaiting: countText(consumer.max_waiting),
    maxBatch: countText(consumer.max_batch),
    maxBytes: countText(consumer.max_bytes),
    maxExpires: expires.text,
    maxExpiresUnit: expires.unit,
    priority: consumer.priority_policy ?? 'none',
    groups: [...(consumer.priority_groups ?? [])],
    priorityTimeout: timeout.text,
    priorityTimeoutUnit: timeout.unit,
    deliverSubject: consumer.deliver_subject ?? '',
    deliverGroup: consumer.deliver_group ?? '',
    flowControl: consumer.flow_control ?? false,
    heartbeat: beat.text,
    heartbeatUnit: beat.unit,
    rateLimit: countText(consumer.rate_limit_bps),
  };
}

const START: Record<ConsumerForm['deliver'], string> = {
  all: 'Starts with the first message kept',
  last: 'Starts with the newest message',
  new: 'Starts with messages that arrive from now on',
  by_start_sequence: 'Starts at a sequence',
  by_start_time: 'Starts at a time',
  last_per_subject: 'Starts with the newest message of each subject',
};

/** What the consumer will do, in plain sentences. */
export function consumerSentence(form: ConsumerForm): string {
  const read = consumerReadings(form);
  if (!allRead(read)) return NOT_READ_YET;
  const seq = valueOf(read.startSeq);
  const time = valueOf(read.startTime);
  const at = seq
    ? `Starts at sequence ${count(seq)}`
    : time
      ? `Starts at ${timeWords(time, 'utc')}`
      : START[form.deliver];
  const what = form.filters.length ? `, only ${form.filters.join(', ')}` : '';
  const to = form.type === 'push' ? ` and is sent to ${form.deliverSubject || 'a subject'}` : '';
  const paced = form.rate.trim() ? ` Deliveries are limited to ${form.rate.trim()}.` : '';
  if (form.ack === 'none')
    return `${at}${what}${to}. A message counts as done once it is delivered; a client that fails loses it.${paced}`;
  const steps = valueOf(read.backoff);
  const wait = steps ? durationsWords(steps) : durationWords(valueOf(read.ackWait) ?? 0);
  const mostTries = valueOf(read.maxDeliver);
  const mostOut = valueOf(read.maxAckPending);
  const tries = mostTries ? `, ${plural(mostTries, 'time')} at most` : '';
  const dead = keepsDeadLetters(form)
    ? mostTries
      ? ' Then, or when it is terminated, it is kept as a dead letter.'
      : ' One that is terminated is kept as a dead letter.'
    : '';
  const token = valueOf(read.keyToken);
  const limit = valueOf(read.keyLimit);
  const handled = limit ? `at most ${count(limit)} at a time, in any order` : 'one at a time, in order';
  const keyed = token ? ` Messages with the same token ${token} in their subject are handled ${handled}.` : '';
  const out = mostOut ? ` At most ${plural(mostOut, 'message is', 'messages are')} unacknowledged at once.` : '';
  const hold = valueOf(read.hold);
  const again = hold
    ? `A message comes again when its worker disconnects or has held it for ${durationWords(hold)}`
    : `A message that is not acknowledged within ${wait} comes again`;
  const delays = valueOf(read.nakDelay);
  const delayed = delays ? ` After a nak it waits ${durationsWords(delays)}.` : '';
  return `${at}${what}${to}. ${again}${tries}.${dead}${delayed}${out}${keyed}${paced}`;
}

export type ConsumerFormApi = UseFormReturnType<ConsumerForm & Record<string, unknown>>;
