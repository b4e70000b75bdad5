// The form state of fields that have a title in the API document, and so need no hand-written control.
import { type ApiField, defaultOf } from '../api/field';
import { CONSUMER_FIELDS, STREAM_FIELDS } from '../api/fields.gen';
import { toDuration } from './duration';
import { readCount, readSequence } from './typed/count';
import { readDuration } from './typed/duration';
import { andThen, EMPTY, type Reading, value } from './typed/reading';
import { readSize } from './typed/size';

export const TITLED_STREAM_FIELDS = STREAM_FIELDS.filter((field) => field.title);
export const TITLED_CONSUMER_FIELDS = CONSUMER_FIELDS.filter((field) => field.title);

/** The text of each control, under `api_` and the name of its field. Empty or absent means the default. */
export interface TitledForm {
  [path: `api_${string}`]: string;
}

export const pathOf = (field: ApiField) => `api_${field.name}` as const;

export const READERS: Partial<Record<ApiField['type'], (text: string) => Reading<unknown>>> = {
  text: value,
  flag: (text) => value(text === 'true'),
  number: readCount,
  sequence: readSequence,
  size: (text) => readSize(text, 'B'),
  duration: (text) => andThen(readDuration(text, 'seconds'), (ms) => value(toDuration(ms))),
};

function read(field: ApiField, form: TitledForm): Reading<unknown> {
  const text = form[pathOf(field)];
  return (text ? READERS[field.type]?.(text) : undefined) ?? EMPTY;
}

export function titledReadings(fields: readonly ApiField[], form: TitledForm): Record<string, Reading<unknown>> {
  return Object.fromEntries(fields.map((field) => [pathOf(field), read(field, form)]));
}

export function toTitled(fields: readonly ApiField[], form: TitledForm): object {
  return Object.fromEntries(
    fields.flatMap((field) => {
      const reading = read(field, form);
      return reading.state === 'value' && reading.value !== defaultOf(field) ? [[field.name, reading.value]] : [];
    }),
  );
}

export function fromTitled(fields: readonly ApiField[], config: Record<string, unknown>): TitledForm {
  const text = (field: ApiField) => (config[field.name] === defaultOf(field) ? '' : String(config[field.name] ?? ''));
  return Object.fromEntries(fields.map((field) => [pathOf(field), text(field)]));
}
