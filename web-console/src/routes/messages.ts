import { createRoute, lazyRouteComponent } from '@tanstack/react-router';
import { stream } from './parents';

export interface StreamSearch {
  tab?: 'consumers' | 'subjects' | 'schedules' | 'counters' | 'sharing' | 'config' | 'history';
  from?: 'first' | 'sequence';
  seq?: string;
  /** The sequence of the message in the viewer. */
  message?: string;
  subject?: string;
}

export const streamDetail = createRoute({
  getParentRoute: () => stream,
  path: '/',
  validateSearch: (search: Record<string, unknown>): StreamSearch => ({
    ...(['consumers', 'subjects', 'schedules', 'counters', 'sharing', 'config', 'history'].includes(String(search.tab))
      ? { tab: search.tab as NonNullable<StreamSearch['tab']> }
      : {}),
    ...(search.from === 'first' || search.from === 'sequence' ? { from: search.from } : {}),
    ...(/^\d{1,20}$/.test(String(search.seq ?? '')) ? { seq: String(search.seq) } : {}),
    ...(/^\d{1,20}$/.test(String(search.message ?? '')) ? { message: String(search.message) } : {}),
    ...(search.subject !== undefined && search.subject !== '' ? { subject: String(search.subject) } : {}),
  }),
  component: lazyRouteComponent(() => import('../pages/streams/StreamPage'), 'StreamPage'),
});
