import { useRef } from 'react';
import { newIdempotencyKey } from './client';
import { asApiError } from './error';

/** Runs a call with a key, which stays the same for the same content while the outcome is unknown: no answer, or a 5xx. */
export function useIdempotencyKey() {
  const unanswered = useRef<{ content: string; key: string } | null>(null);
  return async <T>(content: unknown, call: (key: string) => Promise<T>): Promise<T> => {
    const text = JSON.stringify(content ?? null);
    const key = unanswered.current?.content === text ? unanswered.current.key : newIdempotencyKey();
    unanswered.current = null;
    try {
      return await call(key);
    } catch (failure) {
      const failed = asApiError(failure);
      if (failed.isOffline || failed.status >= 500) unanswered.current = { content: text, key };
      throw failure;
    }
  };
}
