import { type ReactNode, useEffect } from 'react';
import { ApiError, asApiError } from '../api/error';
import { useMe, useTree } from '../api/queries';
import type { Me } from '../api/types';
import { EnterCode } from '../sign-in/gates';
import { ErrorPanel } from '../ui/ErrorPanel';
import { Brand } from '../ui/Page';
import { Loading } from '../ui/states';
import type { Here } from './here';
import { goToLogin } from './session';

function Boot({ children }: { children: ReactNode }) {
  return (
    <main className="boot">
      <div>
        <p className="brand" style={{ padding: 0 }}>
          <Brand />
        </p>
        {children}
      </div>
    </main>
  );
}

/** Stands in place of a frame whose subject is missing or not open to this person. */
export function NoEntry({ title, children }: { title: string; children: ReactNode }) {
  return (
    <Boot>
      <div className="placard">
        <h1 className="h2">{title}</h1>
        <p className="ink2">{children}</p>
        <a className="btn primary" href="/">
          Open the console
        </a>
      </div>
    </Boot>
  );
}

/** Reads the person and their accounts before a frame is shown, and goes to sign-in without a session. */
export function Entrance({ children }: { children: (me: Me, accounts: Omit<Here, 'me'>[]) => ReactNode }) {
  const me = useMe();
  const tree = useTree();
  const noSession = me.error instanceof ApiError && me.error.status === 401 && !me.data;
  useEffect(() => {
    if (noSession) goToLogin();
  }, [noSession]);

  if (me.data?.sign_in.second_factor === 'pending') return <EnterCode me={me.data} />;
  if (me.data && tree.data) return children(me.data, tree.data);
  const failure = me.error ?? tree.error;
  return (
    <Boot>
      {noSession ? (
        <p className="ink2">Going to the sign-in page.</p>
      ) : failure ? (
        <ErrorPanel
          page
          what="Your account could not be read"
          error={asApiError(failure)}
          safe="Clients of your account are not affected by this page."
          onRetry={() => {
            void me.refetch();
            void tree.refetch();
          }}
        />
      ) : (
        <Loading what="your account" rows={3} />
      )}
    </Boot>
  );
}
