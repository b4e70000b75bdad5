import { CONNECTION, SITE } from '../../testing/responses/links';
import { A, opens, type Shot } from './shot';

/** Connections and edge sites. */
export const LINKS: readonly Shot[] = [
  { name: 'connections', path: `${A}/connections` },
  { name: 'connections-empty', path: `${A}/connections`, state: 'fresh' },
  { name: 'connection', path: `${A}/connections?connection=${CONNECTION}` },
  { name: 'connection-events', path: `${A}/connections?tab=events` },
  { name: 'connection-check', path: `${A}/connections?tab=check&user=usr_1&subject=billing.refund` },
  { name: 'edge-sites', path: `${A}/edge-sites` },
  { name: 'edge-site-add', path: `${A}/edge-sites`, state: 'fresh', act: opens('Add edge site') },
  { name: 'edge-site', path: `${A}/edge-sites/${SITE}` },
];
