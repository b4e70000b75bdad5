import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';
import type { Me } from '../api/types';
import { usePrefs } from '../lib/prefs';
import { Brand } from '../ui/Page';
import { AccountShell } from './AppFrame';
import { Entrance } from './Entrance';
import { Shell } from './Shell';

const homeOnly = (onGo?: () => void) => (
  <div className="nav-body">
    <Link className="brand" to="/" onClick={onGo}>
      <Brand />
    </Link>
  </div>
);

/** The frame of a person's own pages. It keeps the navigation of the account that was open last, if there is one. */
export function PersonalFrame({ children }: { children: (me: Me) => ReactNode }) {
  const last = usePrefs().account;
  return (
    <Entrance>
      {(me, accounts) => {
        const usable = accounts.filter(({ org }) => me.organizations.some(({ id, needs }) => id === org.id && !needs));
        const open = usable.find(({ account }) => account.id === last) ?? usable[0];
        return open ? (
          <AccountShell here={{ me, ...open }} place={null} banner={null}>
            {children(me)}
          </AccountShell>
        ) : (
          <Shell me={me} navLabel="Home" nav={homeOnly} place={null}>
            {children(me)}
          </Shell>
        );
      }}
    </Entrance>
  );
}
