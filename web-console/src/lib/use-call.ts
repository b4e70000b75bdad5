import { useState } from 'react';
import { type ApiError, asApiError } from '../api/error';
import { useIdempotencyKey } from '../api/use-idempotency-key';

export interface CallStatus {
  busy: boolean;
  error: ApiError | null;
  clear: () => void;
}

export interface CallState extends CallStatus {
  /** Runs one call; true when it went well. The key stays the same for the same content while the outcome is unknown: no answer, or a 5xx. */
  run: (call: (key: string) => Promise<void>, content?: unknown) => Promise<boolean>;
}

/** State of a call that changes something. */
export function useCall(): CallState {
  const [busy, setBusy] = useState(false);
  const [error, setError] = useState<ApiError | null>(null);
  const withKey = useIdempotencyKey();
  return {
    busy,
    error,
    clear: () => setError(null),
    run: async (call, content) => {
      if (busy) return false;
      setBusy(true);
      setError(null);
      try {
        await withKey(content, call);
        return true;
      } catch (failure) {
        setError(asApiError(failure));
        return false;
      } finally {
        setBusy(false);
      }
    },
  };
}
