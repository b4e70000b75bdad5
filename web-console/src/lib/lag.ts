import type { Health } from '../api/health';
import { fitCount, span } from './format';

interface Lagging {
  lag_messages?: string | null | undefined;
  lag_seconds?: number | null | undefined;
}

/** "18 min", or a dash when the time is unknown. */
export function lagTime({ lag_seconds: seconds }: Lagging): string {
  if (seconds === null || seconds === undefined) return '–';
  return seconds < 1 ? 'under 1 s' : span(seconds * 1000);
}

/** "18 min behind"; in messages when the time is unknown. */
export function lagWords(row: Lagging): string {
  if (row.lag_messages === null || row.lag_messages === undefined) return '–';
  if (row.lag_messages === '0') return 'no backlog';
  return typeof row.lag_seconds === 'number' ? `${lagTime(row)} behind` : `${fitCount(row.lag_messages)} behind`;
}

/** The level of a tube, on a log scale from a second to an hour. */
export function lagLevel({ lag_seconds: seconds }: Lagging): number {
  return Math.min(100, (Math.log1p(seconds ?? 0) / Math.log1p(3_600)) * 100);
}

export function toneOf({ state }: Pick<Health, 'state'>): 'fault' | 'watch' | 'held' | undefined {
  return state === 'steady' ? undefined : state;
}
