import { type ReactElement, type ReactNode, useEffect, useState } from 'react';
import { api } from '../api/client';
import { ApiError } from '../api/error';
import { loginUrl, signOut } from '../frame/session';
import { useCall } from '../lib/use-call';
import { Button } from '../ui/Button';
import { ErrorLine } from '../ui/ErrorPanel';
import { Field } from '../ui/Field';
import { Brand } from '../ui/Page';

export const BUSY = 'The call is under way.';

/** Where to sign in through an organisation's provider and come back to `path`. */
export function ssoLoginUrl(org: string, path: string): string {
  return `/auth/login?kc_idp_hint=${encodeURIComponent(org)}&redirect=${encodeURIComponent(path)}`;
}

export function isSignedOut(error: unknown): boolean {
  return error instanceof ApiError && error.status === 401;
}

/** A page outside every organisation. */
export function Sheet({ title, children }: { title: string; children: ReactNode }): ReactElement {
  useEffect(() => {
    document.title = `${title} · Penstock`;
  }, [title]);
  return (
    <main className="boot">
      <div className="stack">
        <p className="brand" style={{ padding: 0 }}>
          <Brand />
        </p>
        <h1 className="h2 wrap-words">{title}</h1>
        {children}
      </div>
    </main>
  );
}

interface LeaveProps {
  look: 'primary' | 'plain';
  leave: () => Promise<void>;
  children: ReactNode;
}

function LeaveButton({ look, leave, children }: LeaveProps): ReactElement {
  const call = useCall();
  return (
    <>
      <Button look={look} size="large" blocked={call.busy ? BUSY : null} onClick={() => void call.run(leave)}>
        {children}
      </Button>
      {call.error ? <ErrorLine error={call.error} /> : null}
    </>
  );
}

async function signInAgain(url: string): Promise<void> {
  await api.POST('/auth/logout');
  window.location.assign(url);
}

export function SignOutButton(): ReactElement {
  return (
    <LeaveButton look="plain" leave={signOut}>
      Sign out
    </LeaveButton>
  );
}

export function SsoButton({ org, path }: { org: string; path: string }): ReactElement {
  return (
    <LeaveButton look="primary" leave={() => signInAgain(ssoLoginUrl(org, path))}>
      Sign in with single sign-on
    </LeaveButton>
  );
}

export function PasswordButton({ path }: { path: string }): ReactElement {
  return (
    <LeaveButton look="primary" leave={() => signInAgain(loginUrl(path))}>
      Sign out and use your password
    </LeaveButton>
  );
}

interface CodeProps {
  act: string;
  help: string;
  danger?: boolean;
  autoFocus?: boolean;
  send: (code: string) => Promise<void>;
}

/** Takes a code of the app or a recovery code. The server drops spaces and hyphens. */
export function CodeForm({ act, help, danger, autoFocus, send }: CodeProps): ReactElement {
  const call = useCall();
  const [typed, setTyped] = useState('');
  const code = typed.trim();
  const blocked = call.busy ? BUSY : code === '' ? 'A code is needed.' : null;
  const wrong = call.error?.status === 422 ? (call.error.fieldReasons.code ?? call.error.message) : null;
  return (
    <form
      className="stack"
      onSubmit={(event) => {
        event.preventDefault();
        if (!blocked) void call.run(() => send(code));
      }}
    >
      <Field label="Code" help={help} error={wrong ? <span role="alert">{wrong}</span> : null}>
        {(id, described) => (
          <span className={wrong ? 'input mono code-input wrong' : 'input mono code-input'}>
            <input
              id={id}
              autoComplete="one-time-code"
              autoCapitalize="none"
              autoFocus={autoFocus}
              spellCheck={false}
              maxLength={64}
              aria-describedby={described}
              aria-invalid={wrong ? true : undefined}
              value={typed}
              onChange={(event) => setTyped(event.target.value)}
            />
          </span>
        )}
      </Field>
      <Button type="submit" look={danger ? 'danger' : 'primary'} size="large" blocked={blocked}>
        {act}
      </Button>
      {call.error && !wrong ? <ErrorLine error={call.error} /> : null}
    </form>
  );
}
