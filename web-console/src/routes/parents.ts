import { createRoute, lazyRouteComponent } from '@tanstack/react-router';
import { nameToSegment, segmentToName } from './route-names';
import { root } from '../root-route';

export const org = createRoute({
  getParentRoute: () => root,
  path: '/orgs/$org',
  component: lazyRouteComponent(() => import('../frame/OrgFrame'), 'OrgFrame'),
});

export const account = createRoute({
  getParentRoute: () => root,
  path: '/accounts/$account',
  component: lazyRouteComponent(() => import('../frame/AppFrame'), 'AppFrame'),
});

export const streams = createRoute({
  getParentRoute: () => account,
  path: '/streams',
  staticData: { crumb: { text: 'Streams' } },
});

export const stream = createRoute({
  getParentRoute: () => streams,
  path: '/$stream',
  params: {
    parse: (params) => ({ stream: segmentToName(params.stream) }),
    stringify: (params) => ({ stream: nameToSegment(params.stream) }),
  },
  staticData: { crumb: (params) => ({ text: params.stream ?? '', mono: true }) },
});
