import type { UseFormReturnType } from '@mantine/form';
import { durationWords, type FormUnit } from '../lib/duration';
import { pairsProblem } from '../lib/pairs';
import type { Replicas } from '../lib/replicas';
import { originErrors, type OriginsForm } from '../origins/source-form';
import { nameProblem, subjectProblem } from '../lib/subject';
import { readCount, readSequence } from '../lib/typed/count';
import { readDuration } from '../lib/typed/duration';
import { aboveZero, problemsOf, valueOf } from '../lib/typed/reading';
import { readSize, type SizeUnit } from '../lib/typed/size';
import { TITLED_STREAM_FIELDS, type TitledForm, titledReadings } from '../lib/titled-fields';

/** What the stream form edits. Amounts are text as typed; empty means no limit, or the default. */
export interface StreamForm extends OriginsForm, TitledForm {
  name: string;
  description: string;
  metadata: string;
  subjects: string[];
  transformSrc: string;
  transformDest: string;
  retention: 'limits' | 'interest' | 'workqueue';
  maxAge: string;
  maxAgeUnit: FormUnit;
  maxBytes: string;
  maxBytesUnit: SizeUnit;
  maxMsgs: string;
  maxMsgsPerSubject: string;
  maxMsgSize: string;
  maxMsgSizeUnit: SizeUnit;
  maxConsumers: string;
  discard: 'old' | 'new';
  discardPerSubject: boolean;
  dupWindow: string;
  dupWindowUnit: FormUnit;
  allowMsgTtl: boolean;
  markerTtl: string;
  markerTtlUnit: FormUnit;
  storage: 'file' | 'memory';
  replicas: Replicas;
  placementCluster: string;
  placementTags: string[];
  persist: 'default' | 'async';
  firstSeq: string;
  compress: boolean;
  archiveAfter: string;
  archiveAfterUnit: FormUnit;
  localBytes: string;
  localBytesUnit: SizeUnit;
  noAck: boolean;
  allowDirect: boolean;
  mirrorDirect: boolean;
  allowRollup: boolean;
  allowAtomic: boolean;
  allowBatched: boolean;
  allowCounter: boolean;
  allowSchedules: boolean;
  republishSrc: string;
  republishDest: string;
  republishHeaders: boolean;
  denyDelete: boolean;
  denyPurge: boolean;
  protect: boolean;
  sealed: boolean;
  limitAckPending: string;
  limitInactive: string;
  limitInactiveUnit: FormUnit;
}

export const EMPTY_STREAM: StreamForm = {
  name: '',
  description: '',
  metadata: '',
  subjects: [],
  mirror: null,
  sources: [],
  transformSrc: '',
  transformDest: '',
  retention: 'limits',
  maxAge: '',
  maxAgeUnit: 'days',
  maxBytes: '',
  maxBytesUnit: 'GiB',
  maxMsgs: '',
  maxMsgsPerSubject: '',
  maxMsgSize: '',
  maxMsgSizeUnit: 'MiB',
  maxConsumers: '',
  discard: 'old',
  discardPerSubject: false,
  dupWindow: '2',
  dupWindowUnit: 'minutes',
  allowMsgTtl: false,
  markerTtl: '',
  markerTtlUnit: 'minutes',
  storage: 'file',
  replicas: '1',
  placementCluster: '',
  placementTags: [],
  persist: 'default',
  firstSeq: '',
  compress: false,
  archiveAfter: '',
  archiveAfterUnit: 'days',
  localBytes: '',
  localBytesUnit: 'GiB',
  noAck: false,
  allowDirect: true,
  mirrorDirect: false,
  allowRollup: false,
  allowAtomic: false,
  allowBatched: false,
  allowCounter: false,
  allowSchedules: false,
  republishSrc: '',
  republishDest: '',
  republishHeaders: false,
  denyDelete: false,
  denyPurge: false,
  protect: false,
  sealed: false,
  limitAckPending: '',
  limitInactive: '',
  limitInactiveUnit: 'minutes',
};

export type StreamErrors = Partial<Record<keyof StreamForm, string>>;

/** The amounts of the form, read from their text. */
export function streamReadings(form: StreamForm) {
  return {
    ...titledReadings(TITLED_STREAM_FIELDS, form),
    maxAge: aboveZero(readDuration(form.maxAge, form.maxAgeUnit), 'An age'),
    maxBytes: aboveZero(readSize(form.maxBytes, form.maxBytesUnit), 'A size'),
    maxMsgs: aboveZero(readCount(form.maxMsgs), 'A number of messages'),
    maxMsgsPerSubject: aboveZero(readCount(form.maxMsgsPerSubject), 'A number of messages'),
    maxMsgSize: aboveZero(readSize(form.maxMsgSize, form.maxMsgSizeUnit), 'A size'),
    maxConsumers: aboveZero(readCount(form.maxConsumers), 'A number of consumers'),
    dupWindow: aboveZero(readDuration(form.dupWindow, form.dupWindowUnit), 'A window'),
    markerTtl: aboveZero(readDuration(form.markerTtl, form.markerTtlUnit), 'A time'),
    archiveAfter: aboveZero(readDuration(form.archiveAfter, form.archiveAfterUnit), 'An age'),
    localBytes: aboveZero(readSize(form.localBytes, form.localBytesUnit), 'A size'),
    firstSeq: readSequence(form.firstSeq),
    limitAckPending: aboveZero(readCount(form.limitAckPending), 'A number of messages'),
    limitInactive: aboveZero(readDuration(form.limitInactive, form.limitInactiveUnit), 'A time'),
  };
}

function counterProblem(form: StreamForm): string | null {
  if (form.mirror) return 'A mirror copies the totals of its origin without this.';
  if (form.retention !== 'limits') return 'Counters need “Up to limits”.';
  if (form.discard === 'new') return 'Counters need “Drop the oldest”.';
  if (form.allowMsgTtl) return 'Counters cannot carry a time to live.';
  return form.allowSchedules ? 'A stream has counters or schedules, not both.' : null;
}

function schedulesProblem(form: StreamForm): string | null {
  if (form.mirror || form.sources.length) return 'A stream with a mirror or sources cannot have schedules.';
  if (form.discard === 'new') return 'Schedules need “Drop the oldest”.';
  return form.denyPurge ? 'A schedule replaces the one before it, which “Forbid purging” does not allow.' : null;
}

function archiveProblem(form: StreamForm): string | null {
  if (form.storage === 'memory') return 'An archive needs file storage.';
  return form.allowCounter || form.allowSchedules ? 'A stream with counters or schedules cannot have an archive.' : null;
}

/** Reasons by field; an empty object means that the form can be sent. */
export function streamErrors(form: StreamForm): StreamErrors {
  const read = streamReadings(form);
  const errors: StreamErrors = { ...problemsOf(read), ...originErrors(form) };
  const note = (field: keyof StreamForm, reason: string | null | undefined) => {
    if (reason) errors[field] = reason;
  };
  note('name', nameProblem(form.name));
  note('metadata', pairsProblem(form.metadata));
  const fed = form.mirror !== null || form.sources.length > 0;
  if (form.subjects.length === 0 && !fed) note('subjects', 'A stream needs a subject to keep: orders.> keeps all that starts with orders.');
  for (const subject of form.mirror ? [] : form.subjects) note('subjects', subjectProblem(subject));
  if (form.transformSrc) note('transformSrc', subjectProblem(form.transformSrc));
  if (form.transformSrc && !form.transformDest) note('transformDest', 'The new form of the subject is needed.');
  if (valueOf(read.markerTtl) && !form.allowMsgTtl) note('markerTtl', 'Markers need “Messages may carry a time to live”.');
  if (form.discardPerSubject && (form.discard !== 'new' || read.maxMsgsPerSubject.state === 'empty')) {
    note('discardPerSubject', 'Refusing by subject needs “Refuse new ones” and “Maximum messages per subject”.');
  }
  if (form.republishSrc && !form.republishDest) note('republishDest', 'The subject to publish again on is needed.');
  const age = valueOf(read.maxAge);
  const window = valueOf(read.dupWindow);
  if (age && window && window > age) note('dupWindow', `${durationWords(window)} is longer than the oldest age, ${durationWords(age)}.`);
  if (form.persist === 'async' && form.replicas !== '1') note('persist', 'Writing soon after needs one replica.');
  if (form.mirror && valueOf(read.firstSeq)) note('firstSeq', 'A mirror keeps the sequences of its origin.');
  note('allowCounter', form.allowCounter ? counterProblem(form) : null);
  note('allowSchedules', form.allowSchedules ? schedulesProblem(form) : null);
  const after = valueOf(read.archiveAfter);
  const local = valueOf(read.localBytes);
  if (after) note('archiveAfter', after < 1000 ? 'At least 1 second.' : archiveProblem(form));
  if (local) note('localBytes', local < 1024 ? 'At least 1 KiB.' : archiveProblem(form));
  return errors;
}

export type StreamFormApi = UseFormReturnType<StreamForm & Record<string, unknown>>;
