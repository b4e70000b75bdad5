import type { LiveMessage, MessageSend } from './api';
import { payloadBytes, toBase64 } from '../lib/payload';
import { natsCommand, shell } from '../lib/shell';
import { literalProblem } from '../lib/subject';
import { type Reading, value, valueOf, wrong } from '../lib/typed/reading';

export type Notation = 'Text' | 'Hex' | 'Base64';

/** A message as it is typed. */
export interface Draft {
  subject: string;
  /** A line for each value: `Name: value`. */
  headers: string;
  payload: string;
  notation: Notation;
}

/** In base64 this still fits into the body of a call. */
export const MAX_PAYLOAD_BYTES = 750_000;

/** With these a copy would be dropped as a duplicate, refused, or purge other messages. */
const NOT_COPIED = /^(Nats-(?!TTL$|Incr$)|Penstock-)/;

export const emptyDraft = (subject = ''): Draft => ({ subject, headers: '', payload: '', notation: 'Text' });

/** A copy of a message, and the names of the headers that it leaves out. */
export function draftOf(message: LiveMessage): { draft: Draft; leftOut: string[] } {
  const headers = Object.entries(message.headers)
    .filter(([name]) => !NOT_COPIED.test(name))
    .flatMap(([name, values]) => values.map((one) => `${name}: ${one}`))
    .join('\n');
  // A text area would change carriage returns.
  const text = message.payload.encoding === 'utf8' && !message.payload.data.includes('\r');
  const payload = text ? message.payload.data : toBase64(payloadBytes(message.payload));
  return {
    draft: { subject: message.subject, headers, payload, notation: text ? 'Text' : 'Base64' },
    leftOut: Object.keys(message.headers).filter((name) => NOT_COPIED.test(name)),
  };
}

export function readHeaders(text: string): Reading<Record<string, string[]>> {
  const headers = new Map<string, string[]>();
  for (const [at, line] of text.split(/\r?\n/).entries()) {
    if (line.trim() === '') continue;
    const [, name, given] = /^\s*([!-9;-~]+)\s*:(.*)$/s.exec(line) ?? [];
    if (name === undefined || given === undefined) return wrong(`Line ${at + 1} is not of the form Name: value.`);
    if (/[^\t -~\x80-\uffff]/.test(given)) return wrong(`The value of ${name} holds a control character.`);
    headers.set(name, [...(headers.get(name) ?? []), given.trim()]);
  }
  return value(Object.fromEntries(headers));
}

function decode({ payload, notation }: Draft): Reading<Uint8Array> {
  if (notation === 'Text') return value(new TextEncoder().encode(payload));
  if (notation === 'Hex') {
    const groups = payload.split(/[\s,:]+/).map((group) => group.replace(/^0x/i, ''));
    if (groups.some((group) => group.length % 2 === 1 || /[^0-9a-f]/i.test(group))) {
      return wrong('Hex needs two digits for each byte, such as 0a ff.');
    }
    return value(Uint8Array.from(groups.join('').match(/../g) ?? [], (pair) => parseInt(pair, 16)));
  }
  try {
    const data = payload.replace(/\s/g, '').replaceAll('-', '+').replaceAll('_', '/');
    return value(payloadBytes({ encoding: 'base64', data, truncated: false }));
  } catch {
    return wrong('This is not base64.');
  }
}

export function readPayload(draft: Draft): Reading<Uint8Array> {
  const read = decode(draft);
  const large = (valueOf(read)?.length ?? 0) > MAX_PAYLOAD_BYTES;
  return large ? wrong('A payload has at most 750,000 bytes here; use nats pub for a larger one.') : read;
}

/** The same bytes in another notation; null when they cannot be written in it. */
export function inNotation(draft: Draft, notation: Notation): Draft | null {
  const data = valueOf(decode(draft));
  // What cannot be read as it is may have been meant in the other notation.
  if (!data) return { ...draft, notation };
  if (notation === 'Base64') return { ...draft, notation, payload: toBase64(data) };
  if (notation === 'Hex') {
    return { ...draft, notation, payload: Array.from(data, (byte) => byte.toString(16).padStart(2, '0')).join(' ') };
  }
  try {
    return { ...draft, notation, payload: new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(data) };
  } catch {
    return null;
  }
}

/** The body of the call, or the first reason why there is none. */
export function readDraft(draft: Draft): Reading<MessageSend> {
  const problem = draft.subject === '' ? 'A subject is needed.' : literalProblem(draft.subject);
  if (problem) return wrong(problem);
  const headers = readHeaders(draft.headers);
  if (headers.state !== 'value') return headers;
  const data = readPayload(draft);
  if (data.state !== 'value') return data;
  return value({ subject: draft.subject, headers: headers.value, payload: toBase64(data.value), encoding: 'base64' });
}

/** Null where the command would not send the same bytes: it takes only text, and expands templates in it. */
export function draftCommand(draft: Draft, verb: 'pub' | 'request'): string | null {
  if (draft.notation !== 'Text' || draft.payload.length > 2_000 || `${draft.payload}${draft.headers}`.includes('{{')) {
    return null;
  }
  const headers = Object.entries(valueOf(readHeaders(draft.headers)) ?? {});
  const flags = headers.flatMap(([name, values]) => values.map((one) => `--header=${shell(`${name}:${one}`)}`));
  return natsCommand(verb, [draft.subject || 'SUBJECT', draft.payload], flags);
}
