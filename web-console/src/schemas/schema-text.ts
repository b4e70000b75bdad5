import { layOutJson } from '../lib/json-layout';
import type { SchemaFormat, SchemaInput } from './api';

export const FORMATS: Record<SchemaFormat, string> = { JSON: 'JSON Schema', AVRO: 'Avro', PROTOBUF: 'Protobuf' };

/** The likely format of a text, which may still have syntax errors. */
export function guessFormat(source: string): SchemaFormat {
  const text = source.replace(/^(\s|\/\/.*|\/\*[\s\S]*?\*\/)*/, '');
  if (/^\s*[["]|"type"\s*:\s*"(record|enum|fixed|map)"/.test(text)) return 'AVRO';
  return /^\s*(\{|$)/.test(text) ? 'JSON' : 'PROTOBUF';
}

export const laidOut = (schema: string): string => layOutJson(schema) ?? schema.trimEnd();

/** The text that a diff compares. Two versions can differ in their references alone. */
export function withReferences({ schema, references = [] }: SchemaInput): string {
  return [
    laidOut(schema),
    ...references.map(
      ({ name, subject, version }) => `reference ${name}: ${subject} ${version > 0 ? `v${version}` : 'latest'}`,
    ),
  ].join('\n');
}

/** The numbered lines around a mistake, with that line marked. */
export function excerpt(text: string, line: number): string {
  const first = Math.max(1, line - 2);
  return text
    .split('\n')
    .slice(first - 1, line + 1)
    .map((content, at) => `${first + at === line ? '>' : ' '}${String(first + at).padStart(4)}  ${content}`)
    .join('\n');
}

/** Reads `3`, `v3` or `latest`. Empty means the latest, and anything else gives null. */
export function readVersion(typed: string): number | 'latest' | null {
  if (/^(latest)?$/i.test(typed)) return 'latest';
  return Number(/^v?(\d{1,9})$/i.exec(typed)?.[1]) || null;
}
