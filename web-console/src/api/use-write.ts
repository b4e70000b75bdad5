import { useMutation } from '@tanstack/react-query';
import type { CallStatus } from '../lib/use-call';
import { asApiError } from './error';
import { useRefresh } from './queries';
import { useIdempotencyKey } from './use-idempotency-key';

interface Write<Input, Output> {
  send: (input: Input, header: { 'Idempotency-Key': string }) => Promise<Output>;
  /** Roots of the query keys that are read again afterwards. A failure may have changed something too. */
  changes: readonly string[];
}

/** A mutation that is safe to repeat. `call` is its state in the form that `FormDialog` takes. */
export function useWrite<Input = void, Output = unknown>({ send, changes }: Write<Input, Output>) {
  const refresh = useRefresh();
  const withKey = useIdempotencyKey();
  const mutation = useMutation({
    mutationFn: (input: Input) => withKey(input, (key) => send(input, { 'Idempotency-Key': key })),
    // Not awaited: the read may remove the component whose callback closes a dialog or shows a note.
    onSettled: () => void refresh(...changes),
  });
  const call: CallStatus = {
    busy: mutation.isPending,
    error: mutation.error ? asApiError(mutation.error) : null,
    clear: mutation.reset,
  };
  return { ...mutation, call };
}
