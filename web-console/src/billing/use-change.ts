import { useRefresh } from '../api/queries';
import { useCall } from '../lib/use-call';
import { noteDone } from '../ui/done-notes';

/** The headers of a call that may be repeated. */
type Once = { 'Idempotency-Key': string };

/** A call that changes something in billing. `send` returns the text of the note that follows it. */
export function useChange(onDone?: () => void) {
  const call = useCall();
  const refresh = useRefresh();
  const run = (content: unknown, send: (header: Once) => Promise<string | null>) =>
    call.run(async (key) => {
      let note: string | null;
      try {
        note = await send({ 'Idempotency-Key': key });
      } catch (failure) {
        // A refusal often means that the page shows an old state.
        void refresh('billing');
        throw failure;
      }
      await refresh('billing', 'limits', 'account');
      if (note) noteDone(note);
      onDone?.();
    }, content);
  return { call, run, busy: call.busy ? 'The call is under way.' : null };
}

/** Leaves the console for a page of the card provider. */
export function goToProvider(url: string | null): void {
  if (!url || !/^https?:\/\//i.test(url)) throw new Error('The card provider gave no web address to go on at.');
  window.location.assign(url);
}
