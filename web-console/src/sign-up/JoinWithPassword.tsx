import { type ReactElement, useState } from 'react';
import { api, body } from '../api/client';
import { sameOriginPath } from '../frame/session';
import { TermsNotice } from '../ui/help-links';
import { passwordProblem } from '../lib/password';
import { useCall } from '../lib/use-call';
import { Button } from '../ui/Button';
import { ErrorLine } from '../ui/ErrorPanel';
import { PasswordField } from '../ui/PasswordField';

interface Props {
  token: string;
  email: string;
  organisation: string;
}

/** An invited person without a login chooses a password and joins. The invitation's link proves the address. */
export function JoinWithPassword({ token, email, organisation }: Props): ReactElement {
  const call = useCall();
  const [password, setPassword] = useState('');
  const blocked = call.busy ? 'The call is under way.' : passwordProblem(password);
  const join = (): Promise<boolean> =>
    call.run(async () => {
      const joined = body(await api.POST('/v1/signup/by-invitation', { body: { token, password, sign_in: true } }));
      window.location.assign(sameOriginPath(joined.login_url));
    });
  const refusedPassword = call.error?.fieldReasons.password;
  return (
    <form
      className="stack"
      onSubmit={(event) => {
        event.preventDefault();
        if (!blocked) void join();
      }}
    >
      {/* Password managers store the password under this name. */}
      <input type="email" autoComplete="username" value={email} readOnly hidden />
      <PasswordField
        label="Choose a password"
        value={password}
        error={refusedPassword}
        onChange={(value) => {
          setPassword(value);
          call.clear();
        }}
      />
      <TermsNotice />
      <Button type="submit" look="primary" size="large" blocked={blocked}>
        Join {organisation}
      </Button>
      {call.error && !refusedPassword ? <ErrorLine error={call.error} /> : null}
      <p className="small ink2">
        Have a login with this address?{' '}
        <a href={`/auth/login?redirect=%2F&login_hint=${encodeURIComponent(email)}`} target="_blank" rel="noopener">
          Sign in
        </a>{' '}
        in another tab, then come back here.
      </p>
    </form>
  );
}
