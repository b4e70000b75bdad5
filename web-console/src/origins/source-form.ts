import type { StreamSource } from '../api/types';
import { currentClock } from '../lib/prefs';
import { nameProblem, subjectProblem } from '../lib/subject';
import { readSequence } from '../lib/typed/count';
import { problemOf, valueOf } from '../lib/typed/reading';
import { readTime } from '../lib/typed/time';

/** One stream or bucket that is mirrored or sourced from, as typed. */
export interface SourceForm {
  name: string;
  startSeq: string;
  startTime: string;
  filter: string;
  /** One a line: a subject filter, then optionally its new form. */
  transforms: string;
  externalApi: string;
  externalDeliver: string;
  /** A consumer that was made on the origin beforehand, and the subject that it delivers to. */
  consumerName: string;
  consumerSubject: string;
}

export const EMPTY_SOURCE: SourceForm = {
  name: '',
  startSeq: '',
  startTime: '',
  filter: '',
  transforms: '',
  externalApi: '',
  externalDeliver: '',
  consumerName: '',
  consumerSubject: '',
};

/** A destination may hold spaces inside its functions, as in `{{partition(3, 1)}}`. An arrow may separate the two. */
function readTransforms(text: string): { src: string; dest: string }[] {
  return text
    .split(/\r?\n/)
    .map((line) => /^(\S+)\s*(?:(?:->|=>|→)\s+)?(.*)$/.exec(line.trim()))
    .filter((found) => found !== null)
    .map(([, src = '', dest = '']) => ({ src, dest }));
}

function transformProblem({ src, dest }: { src: string; dest: string }): string | null {
  if (/\s/.test(dest.replace(/\{\{.*?\}\}/g, '')))
    return `${src} ${dest} is more than a subject and its new form; give one pair a line.`;
  return subjectProblem(src);
}

export type SourceErrors = Partial<Record<keyof SourceForm, string>>;

export function sourceErrors(source: SourceForm): SourceErrors {
  const transforms = readTransforms(source.transforms);
  const both = source.startSeq !== '' && source.startTime !== '';
  const reasons: Record<string, string | null | undefined> = {
    name: source.name === '' ? 'The name of the origin is needed.' : nameProblem(source.name),
    startSeq: problemOf(readSequence(source.startSeq)),
    startTime: both
      ? 'Start at a sequence or at a time, not both.'
      : problemOf(readTime(source.startTime, currentClock())),
    filter: source.filter ? subjectProblem(source.filter) : null,
    transforms:
      source.filter && transforms.length
        ? 'These lines are filters too. Empty the other filter, and add it here as a line.'
        : transforms.map(transformProblem).find(Boolean),
    externalApi: source.externalDeliver && !source.externalApi ? 'A delivery prefix needs an API prefix.' : null,
    consumerName: source.consumerSubject && !source.consumerName ? 'The name of the consumer is needed.' : null,
    consumerSubject:
      source.consumerName && !source.consumerSubject ? 'The subject that the consumer delivers to is needed.' : null,
  };
  return Object.fromEntries(Object.entries(reasons).filter(([, reason]) => reason));
}

/** What a stream and a KV bucket copy from. */
export interface OriginsForm {
  mirror: SourceForm | null;
  sources: SourceForm[];
}

/** The first fault of the mirror and of the sources, for the form's own errors. */
export function originErrors({ mirror, sources }: OriginsForm): { mirror?: string; sources?: string } {
  const first = (list: SourceForm[]) => list.flatMap((source) => Object.values(sourceErrors(source)))[0];
  const ofMirror = first(mirror ? [mirror] : []);
  const ofSources = mirror ? undefined : first(sources);
  return { ...(ofMirror ? { mirror: ofMirror } : {}), ...(ofSources ? { sources: ofSources } : {}) };
}

function toSource(form: SourceForm): StreamSource {
  const transforms = readTransforms(form.transforms);
  const seq = valueOf(readSequence(form.startSeq));
  const time = valueOf(readTime(form.startTime, currentClock()));
  const deliver = form.externalDeliver ? { deliver: form.externalDeliver } : {};
  return {
    name: form.name,
    ...(seq ? { opt_start_seq: seq } : {}),
    ...(time ? { opt_start_time: time } : {}),
    ...(form.filter ? { filter_subject: form.filter } : {}),
    ...(transforms.length ? { subject_transforms: transforms } : {}),
    ...(form.externalApi ? { external: { api: form.externalApi, ...deliver } } : {}),
    ...(form.consumerName ? { consumer: { name: form.consumerName, deliver_subject: form.consumerSubject } } : {}),
  };
}

/** A mirror has no sources, so those that were typed before it was chosen are left out. */
export function toOrigins({ mirror, sources }: OriginsForm): { mirror?: StreamSource; sources?: StreamSource[] } {
  if (mirror) return { mirror: toSource(mirror) };
  return sources.length ? { sources: sources.map(toSource) } : {};
}

function fromSource(source: StreamSource): SourceForm {
  return {
    name: source.name,
    startSeq: source.opt_start_seq && source.opt_start_seq !== '0' ? source.opt_start_seq : '',
    startTime: source.opt_start_time ?? '',
    filter: source.filter_subject ?? '',
    transforms: (source.subject_transforms ?? []).map(({ src, dest }) => `${src} ${dest ?? ''}`.trim()).join('\n'),
    externalApi: source.external?.api ?? '',
    externalDeliver: source.external?.deliver ?? '',
    consumerName: source.consumer?.name ?? '',
    consumerSubject: source.consumer?.deliver_subject ?? '',
  };
}

export function fromOrigins(config: { mirror?: StreamSource | null; sources?: StreamSource[] } | null): OriginsForm {
  return {
    mirror: config?.mirror ? fromSource(config.mirror) : null,
    sources: (config?.sources ?? []).map(fromSource),
  };
}
