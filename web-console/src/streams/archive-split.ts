import type { Stream } from '../api/types';
import { valueOf } from '../lib/typed/reading';
import { type StreamForm, streamReadings } from './stream-form';

export interface ArchiveSplit {
  basis: 'when full' | 'at its present size';
  /** Bytes of messages that one replica keeps. */
  local: number;
  archived: number;
}

/**
 * Estimates where a stream's bytes end up, assuming that messages arrive at an even rate.
 * Null when neither the form nor the stream's state gives a size to divide.
 */
export function archiveSplit(
  form: StreamForm,
  state: Pick<Stream['state'], 'bytes' | 'first_time'> | undefined,
  now: number,
): ArchiveSplit | null {
  const read = streamReadings(form);
  const after = valueOf(read.archiveAfter);
  const divide = (basis: ArchiveSplit['basis'], size: number | null, span: number | null) => {
    if (!size) return null;
    const kept = Math.min(
      valueOf(read.localBytes) ?? Infinity,
      after && span ? Math.ceil((size * after) / span) : Infinity,
    );
    return kept === Infinity ? null : { basis, local: Math.min(size, kept), archived: Math.max(0, size - kept) };
  };
  const present = state?.first_time
    ? divide('at its present size', state.bytes, Math.max(1, now - Date.parse(state.first_time)))
    : null;
  return divide('when full', valueOf(read.maxBytes), valueOf(read.maxAge)) ?? (present?.archived ? present : null);
}
