import { createRoute, lazyRouteComponent } from '@tanstack/react-router';
import { org } from './parents';
import { tabSearch } from './tab-search';

const members = createRoute({
  getParentRoute: () => org,
  path: '/members',
  staticData: { crumb: { text: 'Members' } },
  validateSearch: tabSearch('invitations', 'roles'),
  component: lazyRouteComponent(() => import('../members/MembersPage'), 'MembersPage'),
});

const serviceAccounts = createRoute({
  getParentRoute: () => org,
  path: '/service-accounts',
  staticData: { crumb: { text: 'Service accounts' } },
  validateSearch: tabSearch('personal', 'tokens'),
  component: lazyRouteComponent(() => import('../service-accounts/ServiceAccountsPage'), 'ServiceAccountsPage'),
});

export interface AuditSearch {
  /** Such as stream.deleted. */
  action?: string;
  since?: '1h' | '24h' | '7d';
}

const audit = createRoute({
  getParentRoute: () => org,
  path: '/audit',
  staticData: { crumb: { text: 'Audit log' } },
  validateSearch: (search: Record<string, unknown>): AuditSearch => ({
    ...(typeof search.action === 'string' && search.action ? { action: search.action } : {}),
    ...(search.since === '1h' || search.since === '24h' || search.since === '7d' ? { since: search.since } : {}),
  }),
  component: lazyRouteComponent(() => import('../audit/AuditPage'), 'AuditPage'),
});

export const peopleRoutes = [members, serviceAccounts, audit] as const;
