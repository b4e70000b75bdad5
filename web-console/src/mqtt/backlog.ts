import { count } from '../lib/format';
import type { Session } from './api';

/** The messages that wait for these sessions. `more` says that there are further sessions. */
export function queuedCount(sessions: readonly Session[], more = false): string {
  const sum = sessions.reduce((total, session) => total + session.queued_messages, 0);
  if (!more && sessions.every((session) => session.queued_messages_exact)) return count(sum);
  return sum ? `at least ${count(sum)}` : 'unknown';
}
