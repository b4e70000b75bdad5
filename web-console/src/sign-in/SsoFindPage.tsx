import { type FormEvent, type ReactElement, useState } from 'react';
import { api } from '../api/client';
import { bareAddress } from '../lib/typed/address';
import { useCall } from '../lib/use-call';
import { Button, ButtonLink } from '../ui/Button';
import { ErrorLine } from '../ui/ErrorPanel';
import { PlainField } from '../ui/FormFields';
import { usePrefs } from '../lib/prefs';
import { BUSY, Sheet } from './parts';

/** Leads to single sign-on for a person who does not have the organisation's sign-in URL. */
export function SsoFindPage(): ReactElement {
  const call = useCall();
  const org = usePrefs().ssoOrg;
  const [typed, setTyped] = useState('');
  const [sentTo, setSentTo] = useState<string | null>(null);
  const email = bareAddress(typed);
  const wrong = call.error?.fieldReasons.email;
  const blocked = call.busy ? BUSY : email ? null : 'Your e-mail address is needed.';
  const send = (event: FormEvent): void => {
    event.preventDefault();
    if (blocked) return;
    void call.run(async () => {
      await api.POST('/v1/sso-links', { body: { email } });
      setSentTo(email);
    });
  };
  return (
    <Sheet title="Single sign-on">
      {org ? (
        <ButtonLink look="primary" size="large" to="/sso/$org" params={{ org }}>
          Continue with your last organisation
        </ButtonLink>
      ) : null}
      <form className="stack" noValidate onSubmit={send}>
        <p className="ink2">
          {org
            ? 'For another organisation, we mail you its sign-in link.'
            : 'We mail you your organisation’s sign-in link. This browser then remembers it.'}
        </p>
        <PlainField label="Work e-mail" type="email" value={typed} onChange={setTyped} error={wrong} />
        <Button type="submit" look={org ? 'plain' : 'primary'} size="large" blocked={blocked}>
          Send link
        </Button>
        {call.error && !wrong ? <ErrorLine error={call.error} /> : null}
        {sentTo ? (
          <p role="status">
            If <b className="break">{sentTo}</b> has a login, a mail is on its way.
          </p>
        ) : null}
      </form>
      <a href="/auth/login?redirect=%2F">Sign in with a password</a>
    </Sheet>
  );
}
