import { Outlet } from '@tanstack/react-router';
import { type ReactNode, useState } from 'react';
import { useContact } from '../api/query-client';
import type { Me } from '../api/types';
import { Button } from '../ui/Button';
import { Overlay } from '../ui/Overlay';
import { PageNameProvider } from '../ui/Page';
import { Note } from '../ui/states';
import { Header } from './Header';
import { goToLogin } from './session';

interface Props {
  me: Me;
  navLabel: string;
  /** The content of the navigation. In the drawer it gets a function that closes the drawer. */
  nav: (onGo?: () => void) => ReactNode;
  /** The list items of the breadcrumb that come before those of the route. */
  place: ReactNode;
  banner?: ReactNode;
  tabs?: ReactNode;
  onPalette?: () => void;
  children?: ReactNode;
}

function SessionEnded() {
  const signIn = (
    <Button size="compact" onClick={goToLogin}>
      Sign in
    </Button>
  );
  return (
    <Note tone="watch" role="alert" title="Your session has ended." actions={signIn}>
      What you see is from before. Sign in to go on from this page.
    </Note>
  );
}

/** Navigation, header, at most one banner, and the page of the route. */
export function Shell({ me, navLabel, nav, place, banner, tabs, onPalette, children = <Outlet /> }: Props) {
  const { signedOut } = useContact();
  const [drawer, setDrawer] = useState(false);
  const [pageName, setPageName] = useState<string>();
  const close = () => setDrawer(false);
  return (
    <>
      <a className="skip-link" href="#main">
        Skip to content
      </a>
      <div className="app">
        <nav className="nav" aria-label={navLabel}>
          {nav()}
        </nav>
        <div className="main-column">
          <Header me={me} place={place} pageName={pageName} onPalette={onPalette} onDrawer={() => setDrawer(true)} />
          <main className="page" id="main" tabIndex={-1} style={{ outline: 0 }}>
            {tabs}
            {signedOut ? <SessionEnded /> : banner}
            <PageNameProvider value={setPageName}>{children}</PageNameProvider>
          </main>
        </div>
      </div>
      <Overlay
        opened={drawer}
        onClose={close}
        label="Navigation"
        classNames={{ inner: 'drawer-inner', content: 'drawer nav' }}
      >
        {nav(close)}
      </Overlay>
    </>
  );
}
