import { createRoute, lazyRouteComponent } from '@tanstack/react-router';
import { stream, streams } from './parents';

export const streamCreate = createRoute({
  getParentRoute: () => streams,
  path: '/~new',
  staticData: { crumb: { text: 'Create' } },
  validateSearch: (search: Record<string, unknown>): { from?: string; clone?: string } => {
    if (typeof search.clone === 'string' && search.clone) return { clone: search.clone };
    return typeof search.from === 'string' && search.from ? { from: search.from } : {};
  },
  component: lazyRouteComponent(() => import('../streams/StreamCreatePage'), 'StreamCreatePage'),
});

export const streamEdit = createRoute({
  getParentRoute: () => stream,
  path: '/edit',
  staticData: { crumb: { text: 'Edit' } },
  component: lazyRouteComponent(() => import('../streams/StreamEditPage'), 'StreamEditPage'),
});
