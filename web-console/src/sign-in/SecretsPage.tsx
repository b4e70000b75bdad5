import { Link, Navigate } from '@tanstack/react-router';
import { type ReactElement, useState } from 'react';
import { api, body } from '../api/client';
import { useRefresh } from '../api/queries';
import type { components } from '../api/schema';
import type { Me } from '../api/types';
import { useQuery } from '../api/use-query';
import { PersonalFrame } from '../frame/PersonalFrame';
import { fromNow } from '../lib/format';
import { useCall } from '../lib/use-call';
import { useNow } from '../lib/use-now';
import { Button } from '../ui/Button';
import { noteDone } from '../ui/done-notes';
import { FormDialog } from '../ui/FormDialog';
import { CheckField } from '../ui/FormFields';
import { Listing } from '../ui/Listing';
import { PageHead } from '../ui/Page';

type Secret = components['schemas']['OwnSecret'];

const SHOWN_AT_ONCE = 50;

const KINDS = {
  personal_token: { name: 'Personal token', detail: '' },
  token: { name: 'Token', detail: 'service account' },
  credential: { name: 'Credential', detail: 'account' },
  password: { name: 'NATS password', detail: 'account' },
  invitation: { name: 'Invitation', detail: 'as' },
} as const;

/** The newest first, since those are what an intruder would have left. */
async function readSecrets(): Promise<Secret[]> {
  const all: Secret[] = [];
  let after: string | undefined;
  do {
    const query = { 'page[size]': 500, 'page[after]': after };
    const { data, page } = body(await api.GET('/v1/me/secrets', { params: { query } }));
    all.push(...data);
    after = page.next ?? undefined;
  } while (after);
  return all.sort((one, other) => Date.parse(other.shown_at) - Date.parse(one.shown_at));
}

function revoke({ id, kind }: Secret): Promise<unknown> {
  switch (kind) {
    case 'personal_token':
      return api.DELETE('/v1/me/tokens/{token}', { params: { path: { token: id } } });
    case 'token':
      return api.DELETE('/v1/tokens/{token}', { params: { path: { token: id } } });
    case 'invitation':
      return api.DELETE('/v1/invitations/{invitation}', { params: { path: { invitation: id } } });
    case 'credential':
    case 'password':
      return api.POST('/v1/issuances/{issuance}/actions/revoke', {
        params: { path: { issuance: id } },
        body: { reason: 'revoked by the person who issued it' },
      });
  }
}

function facts(secret: Secret, me: Me, now: number): string {
  const org = me.organizations.find(({ id }) => id === secret.organization_id)?.name;
  const detail = secret.detail && `${KINDS[secret.kind].detail} ${secret.detail}`;
  const use = secret.last_used_at ? `last used ${fromNow(secret.last_used_at, now)}` : 'no use seen';
  const times =
    secret.kind === 'invitation'
      ? [`sent ${fromNow(secret.shown_at, now)}`]
      : [`made ${fromNow(secret.shown_at, now)}`, use];
  return [org, detail, ...times].filter(Boolean).join(', ');
}

const counted = (count: number): string => (count === 1 ? 'one secret' : `${String(count)} secrets`);

function RevokeDialog({ secrets, onClose }: { secrets: readonly Secret[]; onClose: () => void }): ReactElement {
  const call = useCall();
  const refresh = useRefresh();
  const revokeAll = async (): Promise<void> => {
    const failures: unknown[] = [];
    // One that the person's role cannot revoke must not spare the others.
    for (const secret of secrets) await revoke(secret).catch((failure: unknown) => failures.push(failure));
    if (failures.length < secrets.length) noteDone(`Revoked ${counted(secrets.length - failures.length)}.`);
    await refresh('own-secrets', 'tokens', 'org-tokens', 'users', 'invitations');
    if (failures.length > 0) throw failures[0];
  };
  return (
    <FormDialog
      opened
      danger
      onClose={onClose}
      title={`Revoke ${counted(secrets.length)}`}
      act="Revoke"
      blocked={null}
      call={call}
      onSubmit={async () => {
        if (await call.run(revokeAll)) onClose();
      }}
    >
      <p>Whatever uses a revoked secret stops at once. This cannot be undone.</p>
    </FormDialog>
  );
}

function Choice({ secrets, me }: { secrets: readonly Secret[]; me: Me }): ReactElement {
  const now = useNow(10_000);
  const [ticked, setTicked] = useState<ReadonlySet<string>>(new Set());
  const [shown, setShown] = useState(SHOWN_AT_ONCE);
  const [asking, setAsking] = useState(false);
  const chosen = secrets.filter(({ id }) => ticked.has(id));
  const tick = (id: string, on: boolean): void =>
    setTicked(new Set(on ? [...ticked, id] : [...ticked].filter((other) => other !== id)));
  return (
    <>
      <fieldset className="plain-set">
        <legend className="vh">Secrets to revoke</legend>
        {secrets.slice(0, shown).map((secret) => (
          <CheckField
            key={secret.id}
            checked={ticked.has(secret.id)}
            onChange={(on) => tick(secret.id, on)}
            text={
              <>
                {KINDS[secret.kind].name} <span className="mono break">{secret.name}</span>
              </>
            }
            help={facts(secret, me, now)}
          />
        ))}
      </fieldset>
      <div className="line" style={{ flexWrap: 'wrap' }}>
        <Button look="danger" blocked={chosen.length ? null : 'Tick what to revoke.'} onClick={() => setAsking(true)}>
          Revoke ticked
        </Button>
        {secrets.length > 1 ? (
          <Button onClick={() => setTicked(new Set(secrets.map(({ id }) => id)))}>Tick all {secrets.length}</Button>
        ) : null}
        {secrets.length > shown ? <Button onClick={() => setShown(shown + SHOWN_AT_ONCE)}>Show older</Button> : null}
      </div>
      {asking ? <RevokeDialog secrets={chosen} onClose={() => setAsking(false)} /> : null}
    </>
  );
}

function Secrets({ me, afterReset }: { me: Me; afterReset: boolean }): ReactElement {
  const query = useQuery({ queryKey: ['own-secrets'], queryFn: readSecrets, gcTime: 0 });
  const closed = me.organizations.filter(({ needs }) => needs).map(({ name }) => name);
  if (afterReset && query.data?.length === 0 && closed.length === 0) return <Navigate to="/" replace />;
  return (
    <div className="stack" style={{ maxWidth: 640 }}>
      <PageHead
        tab="Your secrets"
        title={afterReset ? 'Your password is reset' : 'Your secrets'}
        facts="These were made with your login, and a new password does not end them. Revoke any that you did not make."
        actions={
          afterReset ? (
            <Link className="btn primary" to="/">
              Continue
            </Link>
          ) : null
        }
      />
      <Listing
        query={query}
        what="your secrets"
        empty={<p className="ink2">Your login has made no token, credential or invitation that still works.</p>}
      >
        {(secrets) => <Choice secrets={secrets} me={me} />}
      </Listing>
      {closed.length > 0 ? (
        <p className="small ink2">
          Not listed: {closed.join(', ')}. Sign in as the organisation requires, then open Profile, Your secrets.
        </p>
      ) : null}
    </div>
  );
}

export function SecretsPage(): ReactElement {
  return <PersonalFrame>{(me) => <Secrets me={me} afterReset={false} />}</PersonalFrame>;
}

/** Where a password reset leads. A person who has made nothing goes straight on. */
export function AfterResetPage(): ReactElement {
  return <PersonalFrame>{(me) => <Secrets me={me} afterReset />}</PersonalFrame>;
}
