import { useQuery } from '../api/use-query';
import { Link, Navigate, useSearch } from '@tanstack/react-router';
import { ApiError, asApiError } from '../api/error';
import { meQuery, treeQuery, useOnboarding } from '../api/queries';
import type { Bootstrap, Me } from '../api/types';
import { nextStep } from './onboarding';
import { usePrefs } from '../lib/prefs';
import { EnterCode, OutsideSso } from '../sign-in/gates';
import { ErrorPanel } from '../ui/ErrorPanel';
import { Brand } from '../ui/Page';
import { StateMark, type State } from '../ui/StateMark';
import { Loading } from '../ui/states';
import { NewOrganisationForm } from '../sign-up/NewOrganisationPage';

const STEP_WORDS: Record<string, string> = {
  organization: 'Organisation',
  project: 'Project',
  account: 'Account with its own keys',
  signing_key_group: 'Signing-key group',
  broker_sync: 'Account known to the broker',
};

const STEP_STATE: Record<string, [State, string]> = {
  pending: ['stale', 'waits'],
  running: ['work', 'under way'],
  succeeded: ['steady', 'done'],
  failed: ['fault', 'failed, tried again by itself'],
};

/** The first sign-in sets the account up; this page says how far it is and goes on by itself. */
function SettingUp({ bootstrap }: { bootstrap: Bootstrap }) {
  return (
    <>
      <h1 className="h2">Setting up your account</h1>
      <p className="ink2" style={{ margin: '4px 0 12px' }}>
        This takes a few seconds, once. The page goes on by itself.
      </p>
      <table aria-live="polite">
        <caption className="vh">Steps</caption>
        <tbody>
          {bootstrap.steps.map((step) => {
            const [state, word] = STEP_STATE[step.state] ?? ['stale', step.state];
            return (
              <tr key={step.name}>
                <td>{STEP_WORDS[step.name] ?? step.name}</td>
                <td className="num">
                  <StateMark state={state}>
                    {word}
                    {step.error ? <span className="mono"> {step.error}</span> : null}
                  </StateMark>
                </td>
              </tr>
            );
          })}
        </tbody>
      </table>
    </>
  );
}

function ToAccount({ account }: { account: string }) {
  const onboarding = useOnboarding(account, false);
  if (onboarding.isPending) return <Loading what="your account" rows={3} />;
  const fresh = onboarding.data && !onboarding.data.dismissed && nextStep(onboarding.data) !== null;
  return <Navigate to={fresh ? '/accounts/$account/get-started' : '/accounts/$account'} params={{ account }} replace />;
}

/** Opens an account of the organisation asked for, else the one opened last, else the person's own, else any. */
function ChooseAccount({ own, me }: { own: string | null; me: Me }) {
  const { org } = useSearch({ from: '/' });
  const last = usePrefs().account;
  const tree = useQuery({ ...treeQuery, staleTime: 0 });
  if (tree.error) return <ErrorPanel what="Your accounts could not be read" error={asApiError(tree.error)} onRetry={() => void tree.refetch()} />;
  if (!tree.data || !tree.isFetchedAfterMount) return <Loading what="your account" rows={3} />;
  const all = tree.data;
  const chosen = all.find((entry) => entry.org.id === org) ?? all.find((entry) => entry.account.id === last) ?? all.find((entry) => entry.account.id === own) ?? all[0];
  const refusing = me.organizations.filter((entry) => entry.needs);
  const fallback = me.sign_in.sso_organization_id ? me.organizations[0] : refusing[0];
  // The organisation's frame says what it requires, and needs no account.
  const whole = refusing.find((entry) => entry.id === org) ?? (chosen ? undefined : fallback);
  if (whole) return <Navigate to="/orgs/$org/projects" params={{ org: whole.id }} replace />;
  if (chosen) return <ToAccount account={chosen.account.id} />;
  const member = me.organizations.length > 0;
  return (
    <div className="stack">
      <h1 className="h2">{member ? 'There is no account that you can open' : 'You are in no organisation'}</h1>
      <p className="ink2">{member ? 'An owner can make one or give you a role in one.' : 'Ask a colleague for an invitation.'} Or start an organisation of your own.</p>
      {me.organizations.map((entry) => (
        <Link key={entry.id} to="/orgs/$org/projects" params={{ org: entry.id }}>
          Open {entry.name}
        </Link>
      ))}
      <NewOrganisationForm />
    </div>
  );
}

export function HomePage() {
  const me = useQuery({
    ...meQuery,
    staleTime: 0,
    refetchInterval: (query) => (query.state.data && query.state.data.onboarding.bootstrap.state !== 'ready' ? 1_000 : false),
  });
  if (me.error instanceof ApiError && me.error.status === 401) return <Navigate to="/signup" replace />;
  if (me.data?.sign_in.second_factor === 'pending') return <EnterCode me={me.data} />;
  if (me.data?.sign_in.sso_organization_id && me.data.organizations.length === 0) return <OutsideSso me={me.data} />;
  if (me.data?.staff && me.data.organizations.length === 0) return <Navigate to="/staff/tenants" replace />;
  const bootstrap = me.data?.onboarding.bootstrap;
  return (
    <main className="boot">
      <div>
        <p className="brand" style={{ padding: 0 }}>
          <Brand />
        </p>
        {me.data && bootstrap ? (
          bootstrap.state === 'ready' ? (
            <ChooseAccount own={bootstrap.account_id ?? null} me={me.data} />
          ) : (
            <SettingUp bootstrap={bootstrap} />
          )
        ) : me.error ? (
          <ErrorPanel what="Your account could not be read" error={asApiError(me.error)} onRetry={() => void me.refetch()} />
        ) : (
          <Loading what="your account" rows={3} />
        )}
      </div>
    </main>
  );
}
