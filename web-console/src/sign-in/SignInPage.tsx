import { Switch } from '@mantine/core';
import { useParams } from '@tanstack/react-router';
import { type FormEvent, type ReactElement, useState } from 'react';
import { api, body } from '../api/client';
import { type ApiError, asApiError } from '../api/error';
import { useRefresh } from '../api/queries';
import { usePrincipal } from '../api/resources';
import { useAllowedIn } from '../frame/permissions';
import { useCall } from '../lib/use-call';
import { Button } from '../ui/Button';
import { Copyable } from '../ui/Copyable';
import { noteDone } from '../ui/done-notes';
import { ErrorLine, ErrorPanel } from '../ui/ErrorPanel';
import { Field } from '../ui/Field';
import { FormDialog } from '../ui/FormDialog';
import { PlainField } from '../ui/FormFields';
import { PageHead, Section } from '../ui/Page';
import { Loading } from '../ui/states';
import { type SignInPolicy, type Sso, type SsoTest, useSignInPolicy, useSso } from './api';
import { StateMark } from '../ui/StateMark';
import { BUSY } from './parts';
import { SsoTestResult } from './SsoTestResult';

interface Props {
  org: string;
  sso: Sso;
  policy: SignInPolicy;
  /** Why this person may change nothing; null if they may. */
  readOnly: string | null;
}

/** An edit keeps the version that it started from, so that it cannot overwrite a newer one. */
interface Edit<Form> {
  form: Form;
  etag: string;
}

const UNCHANGED = 'Nothing is changed yet.';
const FORM_LOOK = { gap: 16, maxWidth: 640 };

/** Runs a change and reads both settings again, after a refusal too. */
function useSignInChange(): ReturnType<typeof useCall> {
  const call = useCall();
  const refresh = useRefresh();
  return {
    ...call,
    run: (send) => call.run((key) => send(key).finally(() => refresh('sso', 'sign-in-policy', 'me'))),
  };
}

/** A refusal that none of these fields shows. */
function OtherError({ error, fields }: { error: ApiError | null; fields: object }): ReactElement | null {
  return error && !Object.keys(fields).some((name) => error.fieldReasons[name]) ? <ErrorLine error={error} /> : null;
}

function RemoveDialog({
  org,
  sso,
  onClose,
  onRemoved,
}: Pick<Props, 'org' | 'sso'> & Record<'onClose' | 'onRemoved', () => void>): ReactElement {
  const call = useSignInChange();
  const remove = async (): Promise<void> => {
    const done = await call.run(async () => {
      await api.DELETE('/v1/orgs/{org}/sso', { params: { path: { org }, header: { 'If-Match': sso.etag } } });
    });
    if (!done) return;
    noteDone('The provider is removed.');
    onRemoved();
    onClose();
  };
  return (
    <FormDialog
      opened
      danger
      onClose={onClose}
      title="Remove the provider"
      act="Remove provider"
      back="Keep it"
      call={call}
      onSubmit={remove}
    >
      <p>Every session that came through it ends. Members keep their roles and sign in with a password.</p>
    </FormDialog>
  );
}

function Provider({ org, sso, policy, readOnly }: Props): ReactElement {
  const call = useSignInChange();
  const refresh = useRefresh();
  const stored = {
    issuer: sso.issuer ?? '',
    client_id: sso.client_id ?? '',
    client_secret: '',
    required_domain: sso.required_domain ?? '',
  };
  const [edit, setEdit] = useState<Edit<typeof stored> | null>(null);
  const [removing, setRemoving] = useState(false);
  const { form, etag } = edit ?? { form: stored, etag: sso.etag };
  const [tested, setTested] = useState<{ form: typeof stored; test: SsoTest } | null>(null);
  // A result counts only until the next edit.
  const test = tested?.form === form ? tested.test : null;
  const secret = form.client_secret.trim() || undefined;
  const runTest = async (): Promise<SsoTest> => {
    setTested(null);
    const answer = body(
      await api.POST('/v1/orgs/{org}/sso/actions/test', {
        params: { path: { org } },
        body: { ...form, client_secret: secret },
      }),
    );
    setTested({ form, test: answer });
    return answer;
  };
  const reasons = call.error?.fieldReasons ?? {};
  const google = form.issuer.includes('accounts.google.com');
  const set = (name: keyof typeof stored, text: string): void => {
    if (!readOnly) setEdit({ etag, form: { ...form, [name]: text } });
  };
  const discard = (): void => {
    setEdit(null);
    call.clear();
  };
  const blocked = readOnly ?? (call.busy ? BUSY : edit ? null : UNCHANGED);
  const save = async (event: FormEvent): Promise<void> => {
    event.preventDefault();
    if (blocked) return;
    await call.run(async () => {
      if (secret && !test && (await runTest()).result === 'refused') return;
      await api.PUT('/v1/orgs/{org}/sso', {
        params: { path: { org }, header: { 'If-Match': etag } },
        body: { ...form, client_secret: secret },
      });
      await refresh('sso');
      setEdit(null);
      noteDone('The provider is saved.');
    });
  };
  return (
    <Section title="Single sign-on" aside={sso.configured ? 'through your OpenID Connect provider' : 'no provider yet'}>
      <form className="stack" style={FORM_LOOK} noValidate onSubmit={(event) => void save(event)}>
        {sso.suspended_reason ? (
          <p role="alert">
            <StateMark state="held">suspended</StateMark>
            <br />
            Nobody can sign in through this provider: {sso.suspended_reason}.
          </p>
        ) : null}
        <p className="ink2">Register the redirect URI at your provider. Give the sign-in URL to your members.</p>
        <dl className="pairs" style={{ alignItems: 'center' }}>
          <dt>Redirect URI</dt>
          <dd>
            <Copyable text={sso.redirect_uri} what="redirect URI" />
          </dd>
          <dt>Sign-in URL</dt>
          <dd>
            <Copyable text={sso.sign_in_url} what="sign-in URL" />
          </dd>
        </dl>
        <PlainField
          label="Issuer"
          mono
          placeholder="https://login.example.com"
          help={
            sso.configured
              ? 'Another issuer ends the sessions of this one.'
              : 'Or the address of its discovery document.'
          }
          value={form.issuer}
          error={reasons.issuer}
          onChange={(text) => set('issuer', text)}
        />
        <PlainField
          label="Client ID"
          mono
          value={form.client_id}
          error={reasons.client_id}
          onChange={(text) => set('client_id', text)}
        />
        <Field
          label="Client secret"
          error={reasons.client_secret}
          help={
            sso.configured
              ? 'Leave it empty to keep the stored one. A test, or another issuer or client, needs it again.'
              : 'It is never shown again.'
          }
        >
          {(id, described) => (
            <span className={reasons.client_secret ? 'input mono wrong' : 'input mono'}>
              {/* "new-password" keeps the browser from filling in the person's own password. */}
              <input
                id={id}
                type="password"
                autoComplete="new-password"
                aria-describedby={described}
                aria-invalid={reasons.client_secret ? true : undefined}
                value={form.client_secret}
                onChange={(event) => set('client_secret', event.target.value)}
              />
            </span>
          )}
        </Field>
        <PlainField
          label="Required domain"
          mono
          optional={!google}
          help={
            google
              ? 'Your Workspace domain. Only its accounts can sign in.'
              : 'For Google Workspace: admits only accounts of this domain. Leave it empty for other providers.'
          }
          value={form.required_domain}
          error={reasons.required_domain}
          onChange={(text) => set('required_domain', text)}
        />
        {test ? <SsoTestResult test={test} /> : null}
        <div className="line wrap">
          <Button type="submit" look="primary" blocked={blocked}>
            {test?.result === 'refused' ? 'Save anyway' : 'Save provider'}
          </Button>
          <Button
            blocked={readOnly ?? (call.busy ? BUSY : null)}
            onClick={() =>
              void call.run(async () => {
                await runTest();
              })
            }
          >
            Test connection
          </Button>
          {sso.configured ? (
            <Button
              blocked={readOnly ?? (policy.require_sso ? 'Stop requiring single sign-on first.' : null)}
              onClick={() => setRemoving(true)}
            >
              Remove provider
            </Button>
          ) : null}
          {edit ? (
            <Button look="ghost" onClick={discard}>
              Discard changes
            </Button>
          ) : null}
        </div>
        <OtherError error={call.error} fields={form} />
      </form>
      {removing ? <RemoveDialog org={org} sso={sso} onClose={() => setRemoving(false)} onRemoved={discard} /> : null}
    </Section>
  );
}

const REQUIREMENTS = [
  {
    name: 'require_sso',
    label: 'Require single sign-on',
    description: 'Members must come through the provider. Owners may also use a password and an authenticator app.',
  },
  {
    name: 'require_second_factor',
    label: 'Require a second factor',
    description: 'Members must give a code from an authenticator app. Set up your own first.',
  },
] as const;

function Requirements({ org, policy, readOnly }: Props): ReactElement {
  const call = useSignInChange();
  const stored = { require_sso: policy.require_sso, require_second_factor: policy.require_second_factor };
  const [edit, setEdit] = useState<Partial<typeof stored> | null>(null);
  // A switch that was not touched follows the server.
  const form = { ...stored, ...edit };
  const blocked = readOnly ?? (call.busy ? BUSY : edit ? null : UNCHANGED);
  const save = async (event: FormEvent): Promise<void> => {
    event.preventDefault();
    if (blocked) return;
    const done = await call.run(async () => {
      await api.PUT('/v1/orgs/{org}/sign-in-policy', {
        params: { path: { org }, header: { 'If-Match': policy.etag } },
        body: form,
      });
    });
    if (!done) return;
    setEdit(null);
    noteDone('The requirements are saved.');
  };
  return (
    <Section title="Requirements" aside="API tokens and NATS clients are not affected">
      <form className="stack" style={FORM_LOOK} onSubmit={(event) => void save(event)}>
        {REQUIREMENTS.map(({ name, label, description }) => (
          <div key={name}>
            <Switch
              label={label}
              aria-label={label}
              description={description}
              withThumbIndicator={false}
              disabled={readOnly !== null}
              checked={form[name]}
              onChange={(event) => setEdit({ ...edit, [name]: event.currentTarget.checked })}
            />
            {call.error?.fieldReasons[name] ? (
              <p className="error-line" role="alert">
                {call.error.fieldReasons[name]}
              </p>
            ) : null}
          </div>
        ))}
        <div>
          <Button type="submit" look="primary" blocked={blocked}>
            Save requirements
          </Button>
        </div>
        <OtherError error={call.error} fields={form} />
      </form>
    </Section>
  );
}

export function SignInPage(): ReactElement {
  const { org } = useParams({ from: '/orgs/$org' });
  const sso = useSso(org);
  const policy = useSignInPolicy(org);
  const known = usePrincipal().data !== undefined;
  const allowed = useAllowedIn(org, 'organization:write');
  const readOnly = known && !allowed ? 'Only owners can change this: it needs organization:write.' : null;
  const failure = sso.error ?? policy.error;
  return (
    <>
      <PageHead
        title="Sign-in security"
        tab="Sign-in security"
        facts={readOnly ?? 'How members sign in to this organisation.'}
      />
      {sso.data && policy.data ? (
        <div key={org}>
          <Provider org={org} sso={sso.data} policy={policy.data} readOnly={readOnly} />
          <Requirements org={org} sso={sso.data} policy={policy.data} readOnly={readOnly} />
        </div>
      ) : failure ? (
        <ErrorPanel
          what="The sign-in settings could not be read"
          error={asApiError(failure)}
          onRetry={() => void Promise.all([sso.refetch(), policy.refetch()])}
        />
      ) : (
        <Loading what="the sign-in settings" rows={3} />
      )}
    </>
  );
}
