import type { ReactElement } from 'react';
import { Note } from '../ui/states';
import type { SsoTest } from './api';

const RESULTS = {
  accepted: {
    tone: 'steady',
    title: 'The provider accepts the client ID and secret.',
    next: 'To check the redirect URI too, open the sign-in URL in a private window once the provider is saved.',
  },
  refused: {
    tone: 'fault',
    title: 'The provider refuses the client ID or secret.',
    next: 'Members could not sign in with these. Copy both from the provider again.',
  },
  unknown: {
    tone: 'watch',
    title: 'The test cannot tell whether the secret is right.',
    next: 'Open the sign-in URL in a private window once the provider is saved.',
  },
} as const;

export function SsoTestResult({ test }: { test: SsoTest }): ReactElement {
  const { tone, title, next } = RESULTS[test.result];
  return (
    <Note tone={tone} title={title} role="status">
      {test.result === 'accepted' ? null : <p className="mono wrap-words">{test.answer}</p>}
      <p>{next}</p>
    </Note>
  );
}
