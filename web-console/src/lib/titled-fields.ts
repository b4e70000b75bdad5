// The form state of fields that have a title in the API document, and so need no hand-written control.
import { type ApiField, defaultOf } from '../api/field';
import { CONSUMER_FIELDS, STREAM_FIELDS } from '../api/fields.gen';
import { toDuration } from './duration';
import { readCount, readSequence } from './typed/count';
import { readDuration } from './typed/duration';
import { andThen, EMPTY, type Reading, required, value, valueOf } from './typed/reading';
import { readSize } from './typed/size';

export const TITLED_STREAM_FIELDS = STREAM_FIELDS.filter((field) => field.title);
export const TITLED_CONSUMER_FIELDS = CONSUMER_FIELDS.filter((field) => field.title);

/** The text of each control, under `api_` and the name of its field. Empty or absent means the default. */
export interface TitledForm {
  [path: `api_${string}`]: string;
}

export const pathOf = (field: ApiField) => `api_${field.name}` as const;

function readLines(text: string): Reading<string[]> {
  const lines = text
    .split('\n')
    .map((line) => line.trim())
    .filter(Boolean);
  return lines.length ? value(lines) : EMPTY;
}

const READERS: Partial<Record<ApiField['type'], (text: string) => Reading<unknown>>> = {
  text: value,
  list: readLines,
  flag: (text) => value(text === 'true'),
  number: readCount,
  sequence: readSequence,
  size: (text) => readSize(text, 'B'),
  duration: (text) => andThen(readDuration(text, 'seconds'), (ms) => value(toDuration(ms))),
};

/** An object has one control for each member. The name has no dot, which the form would read as nesting. */
function memberControl(field: ApiField, member: ApiField): ApiField {
  return {
    ...(field.change ? { change: field.change } : {}),
    ...(field.description ? { description: field.description } : {}),
    ...member,
    name: `${field.name}/${member.name}`,
    title: `${field.title}: ${member.title ?? member.name}`,
  };
}

export function controlsOf(field: ApiField): ApiField[] {
  return field.type === 'object' ? (field.members ?? []).map((member) => memberControl(field, member)) : [field];
}

export const hasControls = (field: ApiField) => controlsOf(field).every(({ type }) => type in READERS);

function read(field: ApiField, form: TitledForm): Reading<unknown> {
  const text = form[pathOf(field)];
  return (text ? READERS[field.type]?.(text) : undefined) ?? EMPTY;
}

function isSet(control: ApiField, form: TitledForm): boolean {
  const reading = read(control, form);
  return reading.state === 'value' && reading.value !== defaultOf(control);
}

const inUse = (field: ApiField, form: TitledForm) => controlsOf(field).some((control) => isSet(control, form));

/** An empty control stands for its default, where it has one. */
function valueIn(control: ApiField, form: TitledForm): unknown {
  return valueOf(read(control, form)) ?? defaultOf(control);
}

export function titledReadings(fields: readonly ApiField[], form: TitledForm): Record<string, Reading<unknown>> {
  return Object.fromEntries(
    fields.flatMap((field) =>
      controlsOf(field).map((control) => {
        const needed = control.required && defaultOf(control) === undefined && inUse(field, form);
        const reading = read(control, form);
        return [pathOf(control), needed ? required(reading, `${field.title} needs this too.`) : reading];
      }),
    ),
  );
}

function toObject(field: ApiField, form: TitledForm): object {
  return Object.fromEntries(
    (field.members ?? []).flatMap((member) => {
      const control = memberControl(field, member);
      return member.required || isSet(control, form) ? [[member.name, valueIn(control, form)]] : [];
    }),
  );
}

export function toTitled(fields: readonly ApiField[], form: TitledForm): object {
  return Object.fromEntries(
    fields
      .filter((field) => inUse(field, form))
      .map((field) => [field.name, field.type === 'object' ? toObject(field, form) : valueIn(field, form)]),
  );
}

function texts(field: ApiField, stored: unknown): [string, string][] {
  if (field.type === 'object') {
    const members = (stored ?? {}) as Record<string, unknown>;
    return (field.members ?? []).flatMap((member) => texts(memberControl(field, member), members[member.name]));
  }
  const text = Array.isArray(stored) ? stored.join('\n') : String(stored ?? '');
  return [[pathOf(field), stored === defaultOf(field) ? '' : text]];
}

export function fromTitled(fields: readonly ApiField[], config: Record<string, unknown>): TitledForm {
  return Object.fromEntries(fields.flatMap((field) => texts(field, config[field.name])));
}
