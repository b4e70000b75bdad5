import type { components } from '../api/schema';
import { nameProblem, subjectProblem } from '../lib/subject';

export type Preset = components['schemas']['Preset'];
type Template = components['schemas']['ScopeTemplate'];
export type PresetKind = Preset['kind'];
type Takes = 'subjects' | 'stream' | 'bucket' | 'inbox';

export const OWN_INBOX = '_INBOX_{{tag(id)}}.>';
const USER_ID = /\{\{(tag\([\w-]+\)|subject\(\))\}\}/g;
const INBOX = new RegExp(`^_INBOX_[\\w-]*${USER_ID.source}\\.>$`);
const FUNCTION = /\{\{ *(account-)?(name\(\)|subject\(\)|tag\([^{}]+\)) *\}\}/gi;

export const PRESET_KINDS: Record<PresetKind, { label: string; words: string; takes: Takes }> = {
  publish: { label: 'Publish and send requests', words: 'publish', takes: 'subjects' },
  subscribe: { label: 'Subscribe', words: 'subscribe to', takes: 'subjects' },
  respond: { label: 'Answer requests', words: 'answer', takes: 'subjects' },
  consume: { label: 'Consume a stream', words: 'consume', takes: 'stream' },
  read_kv: { label: 'Read a KV bucket', words: 'read KV bucket', takes: 'bucket' },
  write_kv: { label: 'Read and write a KV bucket', words: 'use KV bucket', takes: 'bucket' },
  read_objects: { label: 'Read an object bucket', words: 'read object bucket', takes: 'bucket' },
  write_objects: { label: 'Read and write an object bucket', words: 'use object bucket', takes: 'bucket' },
  inbox: { label: 'Get replies in a private inbox', words: 'get replies on', takes: 'inbox' },
};

/** The preset with the fields of its kind alone. A form keeps the others while the kind is being chosen. */
export function tidyPreset({ kind, subjects, stream, consumer, bucket }: Preset): Preset {
  switch (PRESET_KINDS[kind].takes) {
    case 'subjects':
      return { kind, subjects: subjects ?? [] };
    case 'inbox':
      return subjects?.length ? { kind, subjects } : { kind };
    case 'stream':
      return { kind, stream: stream ?? '', ...(consumer ? { consumer } : {}) };
    case 'bucket':
      return { kind, bucket: bucket ?? '' };
  }
}

/** A subject of a template may hold functions such as `{{name()}}`, and a queue name after a space. */
export function templateSubjectProblem(subject: string): string | null {
  const filled = subject.replace(FUNCTION, 'x');
  if (/\{\{|\}\}/.test(filled)) {
    return 'The functions are {{name()}}, {{subject()}}, {{tag(KEY)}}, {{account-name()}}, {{account-subject()}} and {{account-tag(KEY)}}.';
  }
  const parts = filled.split(' ');
  return parts.map(subjectProblem).find((problem) => problem !== null) ?? null;
}

export function presetProblem(preset: Preset): string | null {
  const { subjects, stream, consumer, bucket } = tidyPreset(preset);
  if (preset.kind === 'inbox') {
    return subjects?.some((subject) => !INBOX.test(subject))
      ? 'An inbox must differ for each user: _INBOX_{{tag(KEY)}}.> or _INBOX_{{subject()}}.>'
      : null;
  }
  if (subjects) {
    return subjects.length ? (subjects.map(templateSubjectProblem).find(Boolean) ?? null) : 'A subject is needed.';
  }
  if (typeof stream === 'string') return nameProblem(stream) ?? (consumer ? nameProblem(consumer) : null);
  return /^[\w-]+$/.test((bucket ?? '').replace(USER_ID, 'x'))
    ? null
    : 'A bucket’s name is needed: letters, digits, _, - and {{tag(KEY)}}.';
}

/**
 * Whether the users consume or respond, and have only a private inbox of their own. The API takes such a group for a service's:
 * it sets no bound on connections, and lets `consume` read the whole stream.
 */
export function passesForService({ presets = [], publish, subscribe }: Template): boolean {
  const has = (kind: PresetKind) => presets.some((preset) => preset.kind === kind);
  const named = JSON.stringify([presets.filter(({ kind }) => kind !== 'inbox'), publish?.allow]);
  const perUser = [...named.matchAll(FUNCTION)].some(([, ofAccount]) => !ofAccount);
  return (
    has('inbox') && (has('consume') || has('respond')) && !has('subscribe') && !subscribe?.allow?.length && !perUser
  );
}

/** Why end users must not get these presets, in a group that {@link passesForService}. */
export function wholeStreamProblem(presets: readonly Preset[]): string | null {
  const whole = presets.find(({ kind, stream, consumer }) => kind === 'consume' && stream && !consumer);
  return whole
    ? `Every user would read all of ${whole.stream}. Add a “Subscribe” preset such as users.{{tag(id)}}.>, or tick “Its users are my own services”.`
    : null;
}

/** Such as "consume ORDERS as billing". */
export function presetWords({ kind, subjects, stream, consumer, bucket }: Preset): string {
  return `${PRESET_KINDS[kind].words} ${subjects?.join(', ') ?? stream ?? bucket ?? OWN_INBOX}${consumer ? ` as ${consumer}` : ''}`;
}
