import type { KvEntry } from '../api/types';
import { layOutJson } from '../lib/json-layout';

/** Why text is not a key; null when it is one. */
export function keyProblem(key: string): string | null {
  if (key === '') return 'A key is needed.';
  if (!/^[-/_=.a-zA-Z0-9]+$/.test(key)) return `${key} holds a character other than letters, digits and - / _ = .`;
  if (key.startsWith('.') || key.endsWith('.') || key.includes('..')) return 'Dots stand between tokens: none at the start, the end, or beside another.';
  return null;
}

export const MOST_VALUE_BYTES = 512 * 1024;

export function valueProblem(value: string): string | null {
  const size = new TextEncoder().encode(value).length;
  return size > MOST_VALUE_BYTES ? `${size.toLocaleString('en-GB')} bytes are more than the 524,288 that can be written here; use nats kv put.` : null;
}

/** JSON as people read it; null for other text. */
export function prettyJson(text: string): string | null {
  return /^\s*[[{]/.test(text) ? layOutJson(text) : null;
}

/** The value as text; null where its bytes are none. */
export function entryText(entry: KvEntry): string | null {
  return entry.encoding === 'utf8' ? entry.value : null;
}

/** How the lines of a value end. A text area turns every end into LF, so an editor has to put them back. */
export function lineEnd(text: string): '\n' | '\r\n' | 'mixed' {
  if (!text.includes('\r')) return '\n';
  return /[\r\n]/.test(text.replaceAll('\r\n', '')) ? 'mixed' : '\r\n';
}

/** The filter for the messages of a key. A mirror may keep them under the name of its origin. */
export function keySubject(bucket: { name: string; mirror?: object | null }, key: string): string {
  return `$KV.${bucket.mirror ? '*' : bucket.name}.${key}`;
}
