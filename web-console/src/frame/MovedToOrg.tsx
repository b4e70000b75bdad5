import { useLocation, useRouter } from '@tanstack/react-router';
import { useEffect } from 'react';
import { useHere } from './here';

/** Sends an address below an account to the same address below its organisation. */
export function MovedToOrg() {
  const org = useHere().org.id;
  const { history } = useRouter();
  const { href } = useLocation();
  useEffect(() => {
    const moved = href.replace(/^\/accounts\/[^/]+/, `/orgs/${org}`);
    if (moved !== href) history.replace(moved);
  }, [history, href, org]);
  return null;
}
