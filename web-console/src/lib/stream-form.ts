import { durationWords, type FormUnit } from './duration';
import { pairsProblem } from './pairs';
import { currentClock } from './prefs';
import type { Replicas } from './replicas';
import { nameProblem, subjectProblem } from './subject';
import { readCount, readSequence } from './typed/count';
import { readDuration } from './typed/duration';
import { aboveZero, problemOf, problemsOf, valueOf } from './typed/reading';
import { readSize, type SizeUnit } from './typed/size';
import { readTime } from './typed/time';

/** One stream that is mirrored or sourced from, as typed. */
export interface SourceForm {
  name: string;
  startSeq: string;
  startTime: string;
  filter: string;
  /** "from to" a line. */
  transforms: string;
  externalApi: string;
  externalDeliver: string;
}

export const EMPTY_SOURCE: SourceForm = { name: '', startSeq: '', startTime: '', filter: '', transforms: '', externalApi: '', externalDeliver: '' };

/** What the stream form edits. Amounts are text as typed; empty means no limit, or the default. */
export interface StreamForm {
  name: string;
  description: string;
  metadata: string;
  subjects: string[];
  mirror: SourceForm | null;
  sources: SourceForm[];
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
  maxBytesUnit: 'GB',
  maxMsgs: '',
  maxMsgsPerSubject: '',
  maxMsgSize: '',
  maxMsgSizeUnit: 'MB',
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

function sourceProblem(source: SourceForm): string | undefined {
  const name = nameProblem(source.name);
  if (name) return source.name === '' ? 'The name of the stream to read from is needed.' : name;
  if (source.startSeq && source.startTime) return `${source.name} starts at a sequence or at a time, not both.`;
  const transform = source.transforms.split('\n').find((line) => line.trim() !== '' && line.trim().split(/\s+/).length !== 2);
  return (
    problemOf(readSequence(source.startSeq)) ??
    problemOf(readTime(source.startTime, currentClock())) ??
    (source.filter ? (subjectProblem(source.filter) ?? undefined) : undefined) ??
    (transform === undefined ? undefined : `${transform.trim()} is not a subject and its new form, parted by a space.`)
  );
}

/** The amounts of the form, read from their text. */
export function streamReadings(form: StreamForm) {
  return {
    maxAge: aboveZero(readDuration(form.maxAge, form.maxAgeUnit), 'An age'),
    maxBytes: aboveZero(readSize(form.maxBytes, form.maxBytesUnit), 'A size'),
    maxMsgs: aboveZero(readCount(form.maxMsgs), 'A number of messages'),
    maxMsgsPerSubject: aboveZero(readCount(form.maxMsgsPerSubject), 'A number of messages'),
    maxMsgSize: aboveZero(readSize(form.maxMsgSize, form.maxMsgSizeUnit), 'A size'),
    maxConsumers: aboveZero(readCount(form.maxConsumers), 'A number of consumers'),
    dupWindow: aboveZero(readDuration(form.dupWindow, form.dupWindowUnit), 'A window'),
    markerTtl: aboveZero(readDuration(form.markerTtl, form.markerTtlUnit), 'A time'),
    firstSeq: readSequence(form.firstSeq),
    limitAckPending: aboveZero(readCount(form.limitAckPending), 'A number of messages'),
    limitInactive: aboveZero(readDuration(form.limitInactive, form.limitInactiveUnit), 'A time'),
  };
}

/** Reasons by field; an empty object means that the form can be sent. */
export function streamErrors(form: StreamForm): StreamErrors {
  const read = streamReadings(form);
  const errors: StreamErrors = problemsOf(read);
  const note = (field: keyof StreamForm, reason: string | null | undefined) => {
    if (reason) errors[field] = reason;
  };
  note('name', nameProblem(form.name));
  note('metadata', pairsProblem(form.metadata));
  const fed = form.mirror !== null || form.sources.length > 0;
  if (form.subjects.length === 0 && !fed) note('subjects', 'A stream needs a subject to keep: orders.> keeps all that starts with orders.');
  if (form.subjects.length > 0 && form.mirror) note('subjects', 'A mirror has the subjects of the stream it follows, none of its own.');
  for (const subject of form.subjects) note('subjects', subjectProblem(subject));
  if (form.mirror) note('mirror', sourceProblem(form.mirror));
  for (const source of form.sources) note('sources', sourceProblem(source));
  if (form.transformSrc) note('transformSrc', subjectProblem(form.transformSrc));
  if (form.transformSrc && !form.transformDest) note('transformDest', 'The new form of the subject is needed.');
  if (valueOf(read.markerTtl) && !form.allowMsgTtl) note('markerTtl', 'Markers need “Messages may carry a time to live”.');
  if (form.discardPerSubject && (form.discard !== 'new' || read.maxMsgsPerSubject.state === 'empty')) {
    note('discardPerSubject', 'Refusing by subject needs “Refuse new ones” and a number of messages a subject.');
  }
  if (form.republishSrc && !form.republishDest) note('republishDest', 'The subject to publish again on is needed.');
  const age = valueOf(read.maxAge);
  const window = valueOf(read.dupWindow);
  if (age && window && window > age) note('dupWindow', `${durationWords(window)} is longer than the oldest age, ${durationWords(age)}.`);
  if (form.persist === 'async' && form.replicas !== '1') note('persist', 'Writing soon after needs one replica.');
  return errors;
}
