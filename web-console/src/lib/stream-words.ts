import type { Stream } from '../api/types';
import type { State } from '../ui/StateMark';
import { durationShort, durationWords, parseDuration } from './duration';
import { big, bytes, plural } from './format';
import { subjectsOverlap } from './subject';

/** True for the stream that keeps a KV or object bucket, which is listed with the buckets. */
export function keepsBucket({ name, subjects, mirror, former_names: former }: Pick<Stream, 'name' | 'subjects' | 'mirror' | 'former_names'>): boolean {
  const first = former?.[0] ?? name;
  if (name.startsWith('KV_')) return Boolean(mirror) || subjects.includes(`$KV.${first.slice(3)}.>`);
  return name.startsWith('OBJ_') && (Boolean(mirror) || subjects.includes(`$O.${first.slice(4)}.M.>`));
}

/** The KV bucket that a stream of this name would keep. */
export function bucketOf(stream: string): string | null {
  return stream.startsWith('KV_') ? stream.slice(3) : null;
}

export function streamTaking(subject: string, streams: readonly Stream[]): Stream | undefined {
  return streams.find((stream) => !stream.mirror && !stream.superseded_by && stream.subjects.some((kept) => subjectsOverlap(kept, subject)));
}

/** "limits, 7 d", "work queue". */
export function retentionWords(stream: Pick<Stream, 'retention' | 'max_age'>): string {
  const age = parseDuration(stream.max_age) ? `, ${durationShort(stream.max_age)}` : '';
  if (stream.retention === 'workqueue') return `work queue${age}`;
  return `${stream.retention}${age}`;
}

/** "Keeps 7 d or 20 GiB, drops the oldest first". */
export function keepsWords(stream: Stream): string {
  const bounds = [
    parseDuration(stream.max_age) ? durationShort(stream.max_age) : null,
    stream.max_bytes >= 0 ? bytes(stream.max_bytes) : null,
    stream.max_msgs >= 0 ? plural(stream.max_msgs, 'message') : null,
  ].filter((bound) => bound !== null);
  const what =
    stream.retention === 'limits'
      ? bounds.length
        ? `Keeps ${bounds.join(' or ')}`
        : 'Keeps everything'
      : stream.retention === 'interest'
        ? 'Keeps messages until all consumers ack'
        : 'Keeps messages until one worker acks';
  if (stream.max_bytes < 0 && stream.max_msgs < 0) return what;
  return `${what}, ${stream.discard === 'old' ? 'drops the oldest first' : 'refuses new ones when full'}`;
}

/** "older than 7 days or beyond the newest 2 GiB"; empty for a stream that archives nothing. */
export function archivedWords(afterMs: number | null, localBytes: number | null): string {
  return [afterMs && `older than ${durationWords(afterMs)}`, localBytes && `beyond the newest ${bytes(localBytes)}`].filter(Boolean).join(' or ');
}

/** How full the stream is by the limit that acts first; null where none is set. */
export function fullness(stream: Stream): { percent: number; by: 'bytes' | 'messages' } | null {
  const byBytes = stream.max_bytes > 0 ? (stream.state.bytes / stream.max_bytes) * 100 : null;
  const byMessages = stream.max_msgs > 0 ? (Number(big(stream.state.messages)) / stream.max_msgs) * 100 : null;
  if (byBytes === null && byMessages === null) return null;
  const useBytes = byMessages === null || (byBytes !== null && byBytes >= byMessages);
  return { percent: Math.min(100, useBytes ? (byBytes as number) : (byMessages as number)), by: useBytes ? 'bytes' : 'messages' };
}

export interface Finding {
  state: State;
  word: string;
}

export function filtersOf(consumer: { filter_subject?: string; filter_subjects?: string[] }): string[] {
  return consumer.filter_subjects?.length ? consumer.filter_subjects : consumer.filter_subject ? [consumer.filter_subject] : [];
}
