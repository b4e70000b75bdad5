import { createRoute, lazyRouteComponent } from '@tanstack/react-router';
import { streams } from '../routes/parents';

export const snapshotList = createRoute({
  getParentRoute: () => streams,
  path: '~snapshots',
  staticData: { crumb: { text: 'Snapshots' } },
  component: lazyRouteComponent(() => import('./SnapshotsPage'), 'SnapshotsPage'),
});
