import { createRoute, lazyRouteComponent } from '@tanstack/react-router';
import { account } from './parents';
import type { ConsumersSearch } from '../consumers/search';

const consumerList = createRoute({
  getParentRoute: () => account,
  path: '/consumers',
  staticData: { crumb: { text: 'Consumers' } },
  validateSearch: (search: Record<string, unknown>): ConsumersSearch => ({
    ...(search.q !== undefined && search.q !== '' ? { q: String(search.q) } : {}),
    ...(search.view === 'needs_look' || search.view === 'held' ? { view: search.view } : {}),
    ...(typeof search.sort === 'string' ? { sort: search.sort } : {}),
  }),
  component: lazyRouteComponent(() => import('../consumers/ConsumersPage'), 'ConsumersPage'),
});

const jobQueue = createRoute({
  getParentRoute: () => account,
  path: '/consumers/~job-queue',
  staticData: { crumb: { text: 'Create job queue' } },
  validateSearch: (search: Record<string, unknown>): { ready?: string } =>
    search.ready === undefined ? {} : { ready: String(search.ready) },
  component: lazyRouteComponent(() => import('../job-queues/JobQueuePage'), 'JobQueuePage'),
});

const metrics = createRoute({
  getParentRoute: () => account,
  path: '/metrics',
  staticData: { crumb: { text: 'Metrics' } },
  component: lazyRouteComponent(() => import('../history/MetricsPage'), 'MetricsPage'),
});

export const historyRoutes = [consumerList, jobQueue, metrics] as const;
