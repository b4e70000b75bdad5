import type { ConsumerCreate, StreamCreate } from '../api/types';
import { consumerErrors, type ConsumerForm, consumerReadings, EMPTY_CONSUMER } from '../consumers/consumer-model';
import { durationWords, toDuration } from '../lib/duration';
import { count, plural } from '../lib/format';
import type { Replicas } from '../lib/replicas';
import { literalProblem } from '../lib/subject';
import { durationsWords } from '../lib/typed/duration';
import { aboveZero, NOT_READ_YET, problemsOf, required, valueOf } from '../lib/typed/reading';
import { readSize } from '../lib/typed/size';
import type { StreamForm } from '../streams/stream-form';

export const WORKER = 'worker';

/** Tells a stream that this form made from one of the same name that it must leave alone. */
export const QUEUE_DESCRIPTION = 'Job queue';

/** What the form edits; amounts are text as typed. */
export type QueueForm = Pick<ConsumerForm, 'name' | 'keyLimit' | 'maxDeliver' | 'nakDelay' | 'hold' | 'holdUnit'> &
  Pick<StreamForm, 'maxBytes' | 'maxBytesUnit'> & { prefix: string; replicas: Replicas };

export const USUAL_QUEUE: QueueForm = {
  name: 'JOBS',
  prefix: '',
  keyLimit: '3',
  maxDeliver: '5',
  nakDelay: '10s 1m 5m 15m',
  hold: '15',
  holdUnit: 'minutes',
  maxBytes: '256',
  maxBytesUnit: 'MiB',
  replicas: '1',
};

export const prefixOf = (form: QueueForm) => form.prefix || form.name.toLowerCase();

/** The customer is the token after the prefix. */
const keyTokenOf = (form: QueueForm) => prefixOf(form).split('.').length + 1;

function asConsumerForm(form: QueueForm): ConsumerForm {
  const { name, keyLimit, maxDeliver, nakDelay, hold, holdUnit } = form;
  return { ...EMPTY_CONSUMER, name, keyToken: '2', keyLimit, maxDeliver, nakDelay, hold, holdUnit };
}

function readings(form: QueueForm) {
  const { keyLimit, maxDeliver, nakDelay, hold } = consumerReadings(asConsumerForm(form));
  return {
    keyLimit,
    maxDeliver: required(maxDeliver, 'A number of attempts is needed.'),
    nakDelay,
    hold,
    maxBytes: aboveZero(readSize(form.maxBytes, form.maxBytesUnit), 'A size'),
  };
}

export function queueErrors(form: QueueForm): Partial<Record<keyof QueueForm, string>> {
  const { name } = consumerErrors(asConsumerForm(form));
  const prefix = form.prefix ? literalProblem(form.prefix) : null;
  return { ...problemsOf(readings(form)), ...(name ? { name } : {}), ...(prefix ? { prefix } : {}) };
}

export interface QueuePlan {
  stream: StreamCreate & { subjects: string[]; max_bytes: number; num_replicas: number };
  /** Has no limit of deliveries, so that a half-made queue gives no job up. That comes with the dead letters. */
  consumer: ConsumerCreate;
  attempts: number;
}

export function toPlan(form: QueueForm, protect: boolean): QueuePlan {
  const read = readings(form);
  const limit = valueOf(read.keyLimit);
  const hold = valueOf(read.hold);
  const delays = valueOf(read.nakDelay);
  return {
    stream: {
      name: form.name,
      description: QUEUE_DESCRIPTION,
      subjects: [`${prefixOf(form)}.>`],
      retention: 'workqueue',
      discard: 'new',
      max_bytes: valueOf(read.maxBytes) ?? -1,
      num_replicas: Number(form.replicas),
      deletion_protection: protect,
    },
    consumer: {
      name: WORKER,
      ack_policy: 'explicit',
      key_token: keyTokenOf(form),
      ...(limit ? { key_limit: limit } : {}),
      ...(hold ? { hold: toDuration(hold) } : {}),
      ...(delays ? { nak_delay: delays.map(toDuration) } : {}),
    },
    attempts: valueOf(read.maxDeliver) ?? 0,
  };
}

/** What the queue will do, in plain sentences. */
export function queueSentence(form: QueueForm): string {
  if (Object.keys(problemsOf(readings(form))).length > 0) return NOT_READ_YET;
  const read = readings(form);
  const limit = valueOf(read.keyLimit);
  const hold = valueOf(read.hold);
  const delays = valueOf(read.nakDelay);
  const attempts = valueOf(read.maxDeliver) ?? 0;
  const each = limit ? `up to ${count(limit)} at a time` : 'one at a time, in order';
  const again =
    attempts > 1 ? `A job that fails comes again ${delays ? `after ${durationsWords(delays)}` : 'at once'}. ` : '';
  return (
    `Customers take turns, and the jobs of each run ${each}. A worker has ${durationWords(hold ?? 30_000)} for a job. ` +
    `${again}After ${plural(attempts, 'failed attempt')} a job is kept as a dead letter.`
  );
}
