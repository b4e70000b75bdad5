import { createRoute, lazyRouteComponent } from '@tanstack/react-router';
import { account } from './parents';

export interface CredentialsSearch {
  tab?: 'groups' | 'issuances' | 'revocations';
  create?: boolean;
}

export const credentials = createRoute({
  getParentRoute: () => account,
  path: '/credentials',
  staticData: { crumb: { text: 'Users and keys' } },
  validateSearch: (search: Record<string, unknown>): CredentialsSearch => ({
    ...(search.tab === 'groups' || search.tab === 'issuances' || search.tab === 'revocations'
      ? { tab: search.tab }
      : {}),
    ...(search.create === true ? { create: true } : {}),
  }),
  component: lazyRouteComponent(() => import('../credentials/CredentialsPage'), 'CredentialsPage'),
});

export const authCallout = createRoute({
  getParentRoute: () => account,
  path: '/auth-callout',
  staticData: { crumb: { text: 'Auth callout' } },
  component: lazyRouteComponent(() => import('../callout/CalloutPage'), 'CalloutPage'),
});
