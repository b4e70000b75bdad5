import { createRoute, lazyRouteComponent } from '@tanstack/react-router';
import { textOf } from './messages';
import { account } from './parents';
import type { KvSearch } from '../buckets/search';

const kv = createRoute({ getParentRoute: () => account, path: '/kv', staticData: { crumb: { text: 'KV buckets' } } });
const kvList = createRoute({
  getParentRoute: () => kv,
  path: '/',
  component: lazyRouteComponent(() => import('../buckets/BucketsPage'), 'KvPage'),
});
const kvCreate = createRoute({
  getParentRoute: () => kv,
  path: '/~new',
  staticData: { crumb: { text: 'Create' } },
  component: lazyRouteComponent(() => import('../buckets/BucketFormPages'), 'KvCreatePage'),
});
const kvBucket = createRoute({
  getParentRoute: () => kv,
  path: '/$bucket',
  staticData: { crumb: (params) => ({ text: params.bucket ?? '', mono: true }) },
});
const kvDetail = createRoute({
  getParentRoute: () => kvBucket,
  path: '/',
  validateSearch: (search: Record<string, unknown>): KvSearch => ({
    q: textOf(search.q),
    key: textOf(search.key),
    watch: search.watch === true || undefined,
  }),
  component: lazyRouteComponent(() => import('../buckets/KvBucketPage'), 'KvBucketPage'),
});
const kvEdit = createRoute({
  getParentRoute: () => kvBucket,
  path: '/edit',
  staticData: { crumb: { text: 'Edit' } },
  component: lazyRouteComponent(() => import('../buckets/BucketFormPages'), 'KvEditPage'),
});

const objects = createRoute({
  getParentRoute: () => account,
  path: '/objects',
  staticData: { crumb: { text: 'Object buckets' } },
});
const objectList = createRoute({
  getParentRoute: () => objects,
  path: '/',
  component: lazyRouteComponent(() => import('../buckets/BucketsPage'), 'ObjectsPage'),
});
const objectCreate = createRoute({
  getParentRoute: () => objects,
  path: '/~new',
  staticData: { crumb: { text: 'Create' } },
  component: lazyRouteComponent(() => import('../buckets/BucketFormPages'), 'ObjectCreatePage'),
});
const objectBucket = createRoute({
  getParentRoute: () => objects,
  path: '/$bucket',
  staticData: { crumb: (params) => ({ text: params.bucket ?? '', mono: true }) },
});
const objectDetail = createRoute({
  getParentRoute: () => objectBucket,
  path: '/',
  validateSearch: (search: Record<string, unknown>): { q?: string } => ({ q: textOf(search.q) }),
  component: lazyRouteComponent(() => import('../buckets/ObjectBucketPage'), 'ObjectBucketPage'),
});
const objectEdit = createRoute({
  getParentRoute: () => objectBucket,
  path: '/edit',
  staticData: { crumb: { text: 'Edit' } },
  component: lazyRouteComponent(() => import('../buckets/BucketFormPages'), 'ObjectEditPage'),
});

export const bucketRoutes = [
  kv.addChildren([kvList, kvCreate, kvBucket.addChildren([kvDetail, kvEdit])]),
  objects.addChildren([objectList, objectCreate, objectBucket.addChildren([objectDetail, objectEdit])]),
] as const;
