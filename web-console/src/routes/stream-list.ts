import { createRoute, lazyRouteComponent } from '@tanstack/react-router';
import { streams } from './parents';
import { type StreamsSearch, VIEWS } from '../streams/search';

export const streamList = createRoute({
  getParentRoute: () => streams,
  path: '/',
  validateSearch: (search: Record<string, unknown>): StreamsSearch => {
    const view = VIEWS.find((one) => one === search.view);
    return {
      ...(search.q !== undefined && search.q !== '' ? { q: String(search.q) } : {}),
      ...(view ? { view } : {}),
      ...(typeof search.sort === 'string' ? { sort: search.sort } : {}),
    };
  },
  component: lazyRouteComponent(() => import('../streams/StreamsPage'), 'StreamsPage'),
});
