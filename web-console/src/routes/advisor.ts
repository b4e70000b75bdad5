import { createRoute, lazyRouteComponent } from '@tanstack/react-router';
import { account } from './parents';
import { tabSearch } from './tab-search';

const advisor = createRoute({
  getParentRoute: () => account,
  path: '/advisor',
  staticData: { crumb: { text: 'Advisor' } },
  validateSearch: tabSearch('dismissed'),
  component: lazyRouteComponent(() => import('../advisor/AdvisorPage'), 'AdvisorPage'),
});

const alertsTab = tabSearch('resolved', 'rules', 'channels');

const alerts = createRoute({
  getParentRoute: () => account,
  path: '/alerts',
  staticData: { crumb: { text: 'Alerts' } },
  validateSearch: (search: Record<string, unknown>): ReturnType<typeof alertsTab> & { channel?: string } => ({
    ...alertsTab(search),
    ...(typeof search.channel === 'string' ? { channel: search.channel } : {}),
  }),
  component: lazyRouteComponent(() => import('../alerts/AlertsPage'), 'AlertsPage'),
});

/** The routes below an account. */
export const advisorRoutes = [advisor, alerts] as const;
