import { createRoute, lazyRouteComponent } from '@tanstack/react-router';
import { account, stream } from './parents';
import { type MessageFilters, STARTS, type StreamSearch, TABS } from '../messages/search';

export const textOf = (given: unknown): string | undefined =>
  given === undefined || given === '' ? undefined : typeof given === 'string' ? given : JSON.stringify(given);

const sequenceOf = (given: unknown) => textOf(given)?.match(/^\d{1,20}$/)?.[0];

const filtersOf = (search: Record<string, unknown>): MessageFilters => ({
  subject: textOf(search.subject),
  q: textOf(search.q),
  cel: search.cel === true || undefined,
});

export const streamDetail = createRoute({
  getParentRoute: () => stream,
  path: '/',
  validateSearch: (search: Record<string, unknown>): StreamSearch => ({
    ...filtersOf(search),
    tab: TABS.find((tab) => tab === search.tab),
    // The charts keep a time in `from`.
    ...(search.tab === 'metrics' ? {} : { from: STARTS.find((from) => from === search.from) }),
    seq: sequenceOf(search.seq),
    time:
      typeof search.time === 'string' && Date.parse(search.time) > 0 ? new Date(search.time).toISOString() : undefined,
    message: sequenceOf(search.message),
  }),
  component: lazyRouteComponent(() => import('../streams/StreamPage'), 'StreamPage'),
});

export const messageRoutes = [
  createRoute({
    getParentRoute: () => account,
    path: '/messages',
    staticData: { crumb: { text: 'Publish and watch' } },
    validateSearch: filtersOf,
    component: lazyRouteComponent(() => import('../messages/SubjectsPage'), 'SubjectsPage'),
  }),
  createRoute({
    getParentRoute: () => account,
    path: '/map',
    staticData: { crumb: { text: 'Map' } },
    validateSearch: (search: Record<string, unknown>): { q?: string; focus?: string } => ({
      q: textOf(search.q),
      focus: textOf(search.focus),
    }),
    component: lazyRouteComponent(() => import('../map/MapPage'), 'MapPage'),
  }),
] as const;
