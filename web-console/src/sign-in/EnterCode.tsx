import { useQueryClient } from '@tanstack/react-query';
import type { ReactElement } from 'react';
import { api } from '../api/client';
import type { Me } from '../api/types';
import { CodeForm, Sheet, SignOutButton } from './parts';

/** All that a session sees until it has given its code. The address stays, so its page opens afterwards. */
export function EnterCode({ me }: { me: Me }): ReactElement {
  const client = useQueryClient();
  const verify = async (code: string): Promise<void> => {
    await api.POST('/v1/me/second-factor/actions/verify', { body: { code } });
    await client.invalidateQueries();
  };
  return (
    <Sheet title="Enter your code">
      <p className="ink2">
        You are signing in as <b className="break">{me.user.email}</b>.
      </p>
      <CodeForm
        act="Verify"
        help="Six digits from your authenticator app, or a recovery code."
        autoFocus
        send={verify}
      />
      <SignOutButton />
    </Sheet>
  );
}
