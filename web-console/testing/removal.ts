import type { UpdateImpact } from '../src/api/types';

/** What lower limits of count and size remove of so many messages, taking all of them to be of one size. */
export function impactOf(held: { messages: number; bytes: number }, patch: Record<string, unknown>): UpdateImpact {
  const each = held.messages === 0 ? 1 : held.bytes / held.messages;
  const limit = (field: string) => (typeof patch[field] === 'number' && patch[field] > 0 ? patch[field] : Infinity);
  const kept = Math.min(held.messages, limit('max_msgs'), Math.floor(limit('max_bytes') / each));
  const messages = held.messages - kept;
  return {
    removes: { messages: String(messages), bytes: Math.round(messages * each), exact: !('max_bytes' in patch) },
  };
}
