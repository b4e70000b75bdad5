import { createRoute, lazyRouteComponent } from '@tanstack/react-router';
import { root } from '../root-route';

const manual = createRoute({
  getParentRoute: () => root,
  path: '/help/$',
  component: lazyRouteComponent(() => import('./ManualPage'), 'ManualPage'),
});

const reference = createRoute({
  getParentRoute: () => root,
  path: '/help/api',
  validateSearch: (search: Record<string, unknown>): { topic?: string } =>
    typeof search.topic === 'string' ? { topic: search.topic } : {},
  component: lazyRouteComponent(() => import('./ApiPage'), 'ApiPage'),
});

const prices = createRoute({
  getParentRoute: () => root,
  path: '/prices',
  component: lazyRouteComponent(() => import('./PricesPage'), 'PricesPage'),
});

/** Pages that need no session. */
export const helpRoutes = [manual, reference, prices] as const;
