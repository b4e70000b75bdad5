import { Link, useParams } from '@tanstack/react-router';
import { usePrefs } from '../lib/prefs';
import { OutsideSso, Requirement } from '../sign-in/gates';
import { Brand } from '../ui/Page';
import { AccountShell } from './AppFrame';
import { OrgBanner } from './Banner';
import { Entrance, NoEntry } from './Entrance';
import { OrgNav } from './Nav';
import { Shell } from './Shell';

/** The frame of an organisation's pages. It keeps the navigation of the account that was open last, if there is one. */
export function OrgFrame() {
  const { org: id } = useParams({ from: '/orgs/$org' });
  const last = usePrefs().account;
  return (
    <Entrance>
      {(me, accounts) => {
        const org = me.organizations.find((entry) => entry.id === id);
        if (org?.needs) return <Requirement me={me} org={org} />;
        if (!org && me.sign_in.sso_organization_id) return <OutsideSso me={me} />;
        if (!org) {
          return (
            <NoEntry title="No such organisation">
              You are not a member of an organisation <span className="mono break">{id}</span>.
            </NoEntry>
          );
        }
        const own = accounts.filter((entry) => entry.org.id === id);
        const open = own.find((entry) => entry.account.id === last) ?? own[0];
        if (open) return <AccountShell here={{ me, ...open }} orgWide />;
        const nav = (onGo?: () => void) => (
          <div className="nav-body">
            <Link className="brand" to="/" onClick={onGo}>
              <Brand />
            </Link>
            <OrgNav org={id} onGo={onGo} />
          </div>
        );
        return (
          <Shell
            me={me}
            navLabel="Organisation"
            nav={nav}
            place={<li>{org.name}</li>}
            banner={<OrgBanner org={id} />}
          />
        );
      }}
    </Entrance>
  );
}
