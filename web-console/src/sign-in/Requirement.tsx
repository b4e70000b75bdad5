import { Link, useLocation } from '@tanstack/react-router';
import type { ReactElement, ReactNode } from 'react';
import { asApiError } from '../api/error';
import { useAccount } from '../api/queries';
import type { Me, Membership } from '../api/types';
import { buttonClass } from '../ui/Button';
import { PasswordButton, Sheet, SignOutButton, SsoButton } from './parts';

/** Stands in place of the pages of an organisation that refuses this session. */
export function Requirement({ me, org }: { me: Me; org: Membership }): ReactElement {
  const path = useLocation().href;
  const others = me.organizations.filter((entry) => entry.id !== org.id);
  const sso = org.needs === 'sso';
  return (
    <Sheet title={`${org.name} requires ${sso ? 'single sign-on' : 'a second factor'}`}>
      {sso ? (
        <>
          <p className="ink2">Its members sign in through its own provider. This ends your present session.</p>
          <SsoButton org={org.id} path={path} />
          {me.sign_in.sso_organization_id === org.id ? (
            <p className="small ink2">If you come back to this page, an owner has to repair the provider’s settings.</p>
          ) : null}
          {org.role === 'owner' ? (
            <p className="small ink2">
              As an owner you can also use your password with a{' '}
              <Link to="/second-factor" state={{ returnTo: path }}>
                second factor
              </Link>
              .
            </p>
          ) : null}
        </>
      ) : (
        <>
          <p className="ink2">Its members give a code from an authenticator app when they sign in.</p>
          <Link
            to="/second-factor"
            state={{ returnTo: path }}
            className={buttonClass({ look: 'primary', size: 'large' })}
          >
            Set up a second factor
          </Link>
        </>
      )}
      <SignOutButton />
      {others.length > 0 ? (
        <nav aria-label="Your other organisations" className="stack">
          <h2 className="label">Your other organisations</h2>
          {others.map((other) => (
            <Link key={other.id} to="/orgs/$org/projects" params={{ org: other.id }}>
              {other.name}
            </Link>
          ))}
        </nav>
      ) : null}
      {me.staff ? <Link to="/staff/tenants">Staff area</Link> : null}
    </Sheet>
  );
}

interface AccountProps {
  me: Me;
  account: string;
  /** Shown if no requirement is the reason. */
  children: ReactNode;
}

/** For an account that is not among those listed. Only its refusal tells which organisation it is in. */
export function AccountRequirement({ me, account, children }: AccountProps): ReactNode {
  const read = useAccount(account);
  if (read.isPending) return null;
  const params: Record<string, unknown> | undefined = asApiError(read.error).problem?.params;
  const org = me.organizations.find((entry) => entry.needs && entry.id === params?.organization_id);
  return org ? <Requirement me={me} org={org} /> : children;
}

/** For a session by single sign-on that asks for something outside its organisation, or is no member of it. */
export function OutsideSso({ me }: { me: Me }): ReactElement {
  const path = useLocation().href;
  const [own] = me.organizations;
  if (!own) {
    return (
      <Sheet title="You are not a member of this organisation">
        <p className="ink2">
          Its provider signed you in as <b className="break">{me.user.email}</b>. Ask an owner for an invitation to that
          address, and accept it with your password.
        </p>
        <SignOutButton />
      </Sheet>
    );
  }
  return (
    <Sheet title={`This session opens only ${own.name}`}>
      <p className="ink2">
        You came through its single sign-on. Other organisations, new ones and invitations need another sign-in.
      </p>
      <PasswordButton path={path} />
      <Link to="/">Back to {own.name}</Link>
    </Sheet>
  );
}
