import { useQueryClient } from '@tanstack/react-query';
import { Link, useLocation, useRouter } from '@tanstack/react-router';
import { type ReactElement, useState } from 'react';
import { api, body } from '../api/client';
import type { Me } from '../api/types';
import { Entrance } from '../frame/Entrance';
import { plural } from '../lib/format';
import { useCall } from '../lib/use-call';
import { Button } from '../ui/Button';
import { CopyButton } from '../ui/Copy';
import { noteDone } from '../ui/done-notes';
import { ErrorLine } from '../ui/ErrorPanel';
import type { SecondFactorSecret } from './api';
import { BUSY, CodeForm, PasswordButton, Sheet } from './parts';
import { QrCode } from './QrCode';

function SetUp({ onDone }: { onDone: (recoveryCodes: string[]) => void }): ReactElement {
  const call = useCall();
  const [app, setApp] = useState<SecondFactorSecret | null>(null);
  const start = async (): Promise<void> => setApp(body(await api.POST('/v1/me/second-factor/actions/start')));
  const confirm = async (code: string): Promise<void> =>
    onDone(body(await api.POST('/v1/me/second-factor/actions/confirm', { body: { code } })).recovery_codes);
  if (!app) {
    return (
      <>
        <p className="ink2">It is off. When it is on, every sign-in also asks for a code from an authenticator app.</p>
        <Button look="primary" size="large" blocked={call.busy ? BUSY : null} onClick={() => void call.run(start)}>
          Set up an app
        </Button>
        {call.error ? <ErrorLine error={call.error} /> : null}
      </>
    );
  }
  return (
    <>
      <p className="ink2">Scan this with your authenticator app, or type the secret into it.</p>
      <QrCode text={app.uri} label="QR image of the secret" />
      <p className="line">
        <span className="mono break" data-testid="totp-secret">
          {app.secret}
        </span>
        <CopyButton text={app.secret} what="secret" />
      </p>
      <CodeForm act="Turn on" help="The six digits that the app shows now." send={confirm} />
    </>
  );
}

function RecoveryCodes({ codes }: { codes: string[] }): ReactElement {
  const router = useRouter();
  const { returnTo = '/' } = useLocation().state;
  const text = codes.join('\n');
  return (
    <>
      <p className="ink2">
        It is on. Store these recovery codes now: they are not shown again. Each works once if you lose the app.
      </p>
      <pre className="code" data-testid="recovery-codes">
        {text}
      </pre>
      <div>
        <CopyButton text={text} what="recovery codes">
          Copy
        </CopyButton>
      </div>
      <Button look="primary" size="large" onClick={() => router.history.push(returnTo)}>
        Continue
      </Button>
    </>
  );
}

function SecondFactor({ me }: { me: Me }): ReactElement {
  const client = useQueryClient();
  const [codes, setCodes] = useState<string[] | null>(null);
  const { second_factor: state, recovery_codes_left: left, sso_organization_id: ssoOrg } = me.sign_in;
  const turnedOn = (recoveryCodes: string[]): void => {
    setCodes(recoveryCodes);
    void client.invalidateQueries();
  };
  const remove = async (code: string): Promise<void> => {
    await api.POST('/v1/me/second-factor/actions/remove', { body: { code } });
    await client.invalidateQueries();
    noteDone('The second factor is off.');
  };
  if (codes) return <RecoveryCodes codes={codes} />;
  return (
    <>
      {state === 'off' ? null : <p className="ink2">It is on. You have {plural(left, 'recovery code')} left.</p>}
      {ssoOrg ? (
        <>
          <p className="ink2">
            You came through single sign-on. The second factor protects your login in all organisations, so only a
            session with your password can turn it on or off.
          </p>
          <PasswordButton path="/second-factor" />
        </>
      ) : state === 'off' ? (
        <SetUp onDone={turnedOn} />
      ) : (
        <CodeForm
          act="Turn off"
          danger
          help="From the app, or a recovery code. Organisations that require a second factor refuse you while it is off."
          send={remove}
        />
      )}
      <p className="small">
        <Link to="/">Back to the console</Link>
      </p>
    </>
  );
}

export function SecondFactorPage(): ReactElement {
  return (
    <Entrance>
      {(me) => (
        <Sheet title="Second factor">
          <SecondFactor me={me} />
        </Sheet>
      )}
    </Entrance>
  );
}
