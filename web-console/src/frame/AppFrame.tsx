import { Link, useMatches, useParams } from '@tanstack/react-router';
import { type ComponentProps, lazy, Suspense, useEffect } from 'react';
import { setPrefs } from '../lib/prefs';
import { AccountRequirement, OutsideSso, Requirement } from '../sign-in/gates';
import { RemedyProvider } from '../ui/Remedy';
import { AccountBanner } from './Banner';
import { Entrance, NoEntry } from './Entrance';
import { type Here, HereProvider, useHere } from './here';
import { NavBody } from './Nav';
import { RegionNotice } from '../regions/RegionNotice';
import { openPalette } from './palette-store';
import { useAllowedIn } from './permissions';
import { SectionTabs } from './SectionTabs';
import { Shell } from './Shell';
import { Shortcuts } from './Shortcuts';

const Palette = lazy(async () => ({ default: (await import('./Palette')).Palette }));

function AccountPlace() {
  const { org, project, account } = useHere();
  const below = useMatches().some((match) => match.staticData?.crumb);
  return (
    <>
      <li>{org.name}</li>
      {project.name === account.name ? null : <li>{project.name}</li>}
      <li>
        {below ? (
          <Link to="/accounts/$account" params={{ account: account.id }} activeOptions={{ exact: true }} className="mono">
            {account.name}
          </Link>
        ) : (
          <span aria-current="page" className="mono">
            {account.name}
          </span>
        )}
      </li>
    </>
  );
}

/** The frame of one account, with its palette. Pages about the organisation or the person replace some of its parts. */
export function AccountShell({ here, ...parts }: { here: Here } & Partial<ComponentProps<typeof Shell>>) {
  const mayBill = useAllowedIn(here.org.id, 'billing:read');
  const account = here.account.id;
  useEffect(() => setPrefs({ account }), [account]);
  return (
    <HereProvider value={here}>
      <RemedyProvider value={{ org: here.org.id, mayBill }}>
        <Shell
          me={here.me}
          navLabel="Account"
          nav={(onGo) => <NavBody onGo={onGo} />}
          place={<AccountPlace />}
          banner={
            <>
              <AccountBanner orgWide={false} />
              <RegionNotice accountId={account} />
            </>
          }
          tabs={<SectionTabs account={account} />}
          onPalette={openPalette}
          {...parts}
        />
        <Suspense>
          <Palette />
        </Suspense>
        <Shortcuts onPalette={openPalette} />
      </RemedyProvider>
    </HereProvider>
  );
}

/** Nav, header and the page of one account; signs in first where there is no session. */
export function AppFrame() {
  const { account } = useParams({ from: '/accounts/$account' });
  return (
    <Entrance>
      {(me, accounts) => {
        const found = accounts.find((entry) => entry.account.id === account);
        const refusing = me.organizations.filter((org) => org.needs);
        const org = refusing.find(({ id }) => id === found?.org.id);
        if (org) return <Requirement me={me} org={org} />;
        if (found) return <AccountShell here={{ me, ...found }} />;
        const missing = me.sign_in.sso_organization_id ? (
          <OutsideSso me={me} />
        ) : (
          <NoEntry title="No such account">
            There is no account <span className="mono break">{account}</span> that you can see. It may belong to another
            organisation or be deleted.
          </NoEntry>
        );
        if (refusing.length === 0) return missing;
        return (
          <AccountRequirement me={me} account={account}>
            {missing}
          </AccountRequirement>
        );
      }}
    </Entrance>
  );
}
