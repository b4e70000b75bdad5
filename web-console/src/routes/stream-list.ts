import { createRoute, lazyRouteComponent } from '@tanstack/react-router';
import { streams } from './parents';

export type StreamSort = 'name' | 'messages' | 'bytes' | 'last';

export interface StreamsSearch {
  q?: string;
  view?: 'workqueue' | 'idle' | 'buckets';
  sort?: StreamSort;
}

export const streamList = createRoute({
  getParentRoute: () => streams,
  path: '/',
  validateSearch: (search: Record<string, unknown>): StreamsSearch => ({
    ...(search.q !== undefined && search.q !== '' ? { q: String(search.q) } : {}),
    ...(search.view === 'workqueue' || search.view === 'idle' || search.view === 'buckets'
      ? { view: search.view }
      : {}),
    ...(search.sort === 'messages' || search.sort === 'bytes' || search.sort === 'last' ? { sort: search.sort } : {}),
  }),
  component: lazyRouteComponent(() => import('../pages/streams/StreamsPage'), 'StreamsPage'),
});
