import { Link } from '@tanstack/react-router';
import { useGroups, useUsers } from '../api/queries';
import { useHere } from '../frame/here';
import { NewTabLink } from '../ui/help-links';
import { plural } from '../lib/format';
import { StateMark } from '../ui/StateMark';
import { Empty } from '../ui/states';

function Step({ title, met, children }: { title: string; met: boolean; children: React.ReactNode }) {
  return (
    <li>
      <p className="line wrap">
        <span className="bold">{title}</span>
        <StateMark state={met ? 'steady' : 'stale'}>{met ? 'done' : 'needed'}</StateMark>
      </p>
      <p className="small ink2">{children}</p>
    </li>
  );
}

/** What an account needs before its callout can be set up. */
export function Prerequisites() {
  const { account, org } = useHere();
  const params = { account: account.id };
  const users = useUsers(account.id).data?.data ?? [];
  const occupied = users.length > 1 || users.some(({ state }) => state === 'revoked');
  const hasKey = useGroups(account.id).data?.some((group) => group.key_holder === 'tenant') ?? false;
  return (
    <Empty title="Auth callout is off" drawing={false}>
      <p className="ink2">
        A callout decides every login to its account, so it needs an account without other users, devices, edge sites or
        connectors. From there it sends users to the accounts that hold your data.
      </p>
      <ul className="stack" aria-label="Prerequisites">
        <Step title="One user, for your service" met={users.length === 1 && !occupied}>
          {occupied ? (
            <>
              This account has {plural(users.length, 'user')}, revoked ones included.{' '}
              <Link to="/orgs/$org/projects" params={{ org: org.id }}>
                Create another account
              </Link>
            </>
          ) : (
            <>
              Your service connects with an ordinary credential.{' '}
              {users.length ? null : (
                <Link to="/accounts/$account/credentials" params={params} search={{ create: true }}>
                  Create a credential
                </Link>
              )}
            </>
          )}
        </Step>
        <Step title="A signing key of your own" met={hasKey}>
          Your service signs its answers with it. Each target account needs one too, for its users.{' '}
          <Link to="/accounts/$account/credentials" params={params} search={{ tab: 'groups' }}>
            Open signing-key groups
          </Link>
        </Step>
      </ul>
      <p className="small">
        <NewTabLink href="/help/guide/identities">Read the guide, with an example service</NewTabLink>
      </p>
    </Empty>
  );
}
