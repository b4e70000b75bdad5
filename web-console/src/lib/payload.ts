import type { Message } from '../api/types';
import { layOutJson, withLetters } from './json-layout';

export type PayloadView = 'JSON' | 'Text' | 'Hex' | 'Binary';

/** The bytes of a payload as far as the API sent them. */
export function payloadBytes(payload: Message['payload']): Uint8Array {
  if (payload.encoding === 'utf8') return new TextEncoder().encode(payload.data);
  const binary = atob(payload.data);
  return Uint8Array.from(binary, (char) => char.charCodeAt(0));
}

export function payloadText(payload: Message['payload']): string {
  return payload.encoding === 'utf8' ? payload.data : new TextDecoder('utf-8', { ignoreBOM: true }).decode(payloadBytes(payload));
}

/** Indented JSON, or null when the payload is not JSON (or is cut off). */
export function payloadJson(payload: Message['payload']): string | null {
  if (payload.encoding !== 'utf8' || payload.truncated) return null;
  return layOutJson(payload.data);
}

/** Offset, sixteen bytes, and the printable characters of each line. */
export function hexDump(data: Uint8Array): string {
  const lines: string[] = [];
  for (let at = 0; at < data.length; at += 16) {
    const row = [...data.subarray(at, at + 16)];
    const hex = row.map((byte) => byte.toString(16).padStart(2, '0')).join(' ');
    const text = row.map((byte) => (byte >= 32 && byte < 127 ? String.fromCharCode(byte) : '.')).join('');
    lines.push(`${at.toString(16).padStart(6, '0')}  ${hex.padEnd(47)}  ${text}`);
  }
  return lines.join('\n') || '(no bytes)';
}

/** Offset and the bits of four bytes a line. */
export function bitDump(data: Uint8Array): string {
  const lines: string[] = [];
  for (let at = 0; at < data.length; at += 4) {
    const bits = Array.from(data.subarray(at, at + 4), (byte) => byte.toString(2).padStart(8, '0'));
    lines.push(`${at.toString(16).padStart(6, '0')}  ${bits.join(' ')}`);
  }
  return lines.join('\n') || '(no bytes)';
}

export function toBase64(data: Uint8Array): string {
  let binary = '';
  for (let at = 0; at < data.length; at += 8192) binary += String.fromCharCode(...data.subarray(at, at + 8192));
  return btoa(binary);
}

/** What fits in a row of the list. */
export function preview(payload: Message['payload']): string {
  if (payload.encoding === 'utf8') {
    const start = payload.data.slice(0, 1000).replace(/\s+/g, ' ');
    return (/^ ?[[{"]/.test(start) ? withLetters(start) : start).slice(0, 120);
  }
  return hexDump(payloadBytes(payload).subarray(0, 16)).slice(8, 55).trim();
}

/** The view that shows most of a payload; `json` is its `payloadJson`. */
export function bestView(payload: Message['payload'], json = payloadJson(payload)): PayloadView {
  if (json !== null) return 'JSON';
  return payload.encoding === 'utf8' ? 'Text' : 'Hex';
}
