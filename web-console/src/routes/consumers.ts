import { createRoute, lazyRouteComponent } from '@tanstack/react-router';
import { moveSearch } from '../consumers/move-search';
import { nameToSegment, segmentToName } from './route-names';
import { stream } from './parents';

const consumerCreate = createRoute({
  getParentRoute: () => stream,
  path: '/consumers/~new',
  staticData: { crumb: { text: 'Create consumer' } },
  component: lazyRouteComponent(() => import('../consumers/ConsumerCreatePage'), 'ConsumerCreatePage'),
});

const consumer = createRoute({
  getParentRoute: () => stream,
  path: '/consumers/$consumer',
  params: {
    parse: (params) => ({ consumer: segmentToName(params.consumer) }),
    stringify: (params) => ({ consumer: nameToSegment(params.consumer) }),
  },
  staticData: { crumb: (params) => ({ text: params.consumer ?? '', mono: true }) },
});

const consumerEdit = createRoute({
  getParentRoute: () => consumer,
  path: '/edit',
  staticData: { crumb: { text: 'Edit' } },
  component: lazyRouteComponent(() => import('../consumers/ConsumerEditPage'), 'ConsumerEditPage'),
});

const consumerDetail = createRoute({
  getParentRoute: () => consumer,
  path: '/',
  validateSearch: moveSearch,
  component: lazyRouteComponent(() => import('../consumers/ConsumerPage'), 'ConsumerPage'),
});

/** The routes below a stream. */
export const consumerRoutes = [consumerCreate, consumer.addChildren([consumerDetail, consumerEdit])] as const;
