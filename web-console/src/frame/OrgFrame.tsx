import { useParams } from '@tanstack/react-router';
import { usePrefs } from '../lib/prefs';
import { OutsideSso, Requirement } from '../sign-in/gates';
import { AccountShell } from './AppFrame';
import { AccountBanner, OrgBanner } from './Banner';
import { Entrance, NoEntry } from './Entrance';
import { OrgProvider } from './here';
import { OrgNav } from './OrgNav';
import { Shell } from './Shell';

/** The frame of an organisation's pages. It keeps the palette of the account that was open last, if there is one. */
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
        const parts = {
          navLabel: 'Organisation',
          nav: (onGo?: () => void) => <OrgNav org={org} account={open?.account} onGo={onGo} />,
          place: <li>{org.name}</li>,
        };
        return (
          <OrgProvider value={{ me, org }}>
            {open ? (
              <AccountShell here={{ me, ...open }} {...parts} banner={<AccountBanner orgWide />} />
            ) : (
              <Shell me={me} {...parts} banner={<OrgBanner org={id} />} />
            )}
          </OrgProvider>
        );
      }}
    </Entrance>
  );
}
