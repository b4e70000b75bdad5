import { useLocation } from '@tanstack/react-router';
import type { SubscriptionPreview } from './billing-types';
import type { ApiError } from '../api/error';
import { Button } from '../ui/Button';
import { Note } from '../ui/states';
import { goToProvider } from './use-change';

/** The key of the plan whose payment the bank has just been asked to authenticate. */
export function usePlanToFinish(): string | null {
  return useLocation({ select: ({ searchStr }) => new URLSearchParams(searchStr).get('finish') });
}

declare module '@tanstack/react-router' {
  interface HistoryState {
    plan?: string;
  }
}

/** The key of the plan whose dialog was left to enter billing details. */
export function usePlanToResume(): string | null {
  return useLocation({ select: ({ state }) => state.plan ?? null });
}

/** The preview's warnings, and the steps of a card payment that needs authentication. */
export function PlanNotices({ preview, error }: { preview: SubscriptionPreview; error: ApiError | null }) {
  const returned = usePlanToFinish() === preview.plan && preview.kind === 'upgrade';
  const bank = error?.problem?.params?.authentication_url;
  return (
    <>
      {preview.warnings?.map((text, i) => (
        <Note key={i} tone="watch" title="Check this before you change.">
          <span className="break">{text}</span>
        </Note>
      ))}
      {typeof bank === 'string' ? (
        <Note
          tone="watch"
          title="Your bank must confirm the payment."
          actions={<Button onClick={() => goToProvider(bank)}>Go to your bank</Button>}
        >
          You come back here afterwards.
        </Note>
      ) : null}
      {returned && !error ? (
        <Note tone="watch" title="One step is left.">
          Press Change plan within 10 minutes. A payment that your bank confirmed is used for it, or else refunded.
        </Note>
      ) : null}
    </>
  );
}
