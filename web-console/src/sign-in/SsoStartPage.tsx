import { Link, Navigate, useParams } from '@tanstack/react-router';
import { type ReactElement, useEffect } from 'react';
import { asApiError } from '../api/error';
import { useMe } from '../api/queries';
import { ErrorPanel } from '../ui/ErrorPanel';
import { isSignedOut, Sheet, SsoButton, ssoLoginUrl } from './parts';
import { setPrefs } from '../lib/prefs';

/** An organisation's sign-in URL. It asks before it ends a session, so that a link alone signs nobody out. */
export function SsoStartPage(): ReactElement {
  const { org } = useParams({ from: '/sso/$org' });
  const me = useMe();
  // The provider leads back here, so that only a sign-in that worked is remembered.
  const path = `/sso/${encodeURIComponent(org)}`;
  const arrived = me.data?.sign_in.sso_organization_id === org;
  const noSession = isSignedOut(me.error);
  useEffect(() => {
    if (noSession) window.location.replace(ssoLoginUrl(org, path));
    else if (arrived) setPrefs({ ssoOrg: org });
  }, [noSession, arrived, org, path]);
  if (arrived) return <Navigate to="/" search={{ org }} replace />;
  return (
    <Sheet title="Single sign-on">
      {noSession || me.isPending ? (
        <p className="ink2">Going to the sign-in page.</p>
      ) : me.data ? (
        <>
          <p className="ink2">
            You are signed in as <b className="break">{me.data.user.email}</b>. Single sign-on ends this session first.
          </p>
          <SsoButton org={org} path={path} />
          <Link to="/" search={{ org }}>
            Keep this session
          </Link>
        </>
      ) : (
        <ErrorPanel
          what="Your session could not be read"
          error={asApiError(me.error)}
          onRetry={() => void me.refetch()}
        />
      )}
    </Sheet>
  );
}
