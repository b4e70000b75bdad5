import { createRoute, lazyRouteComponent } from '@tanstack/react-router';
import { root } from '../root-route';

declare module '@tanstack/react-router' {
  interface HistoryState {
    /** The page that sent the person to set up a second factor. */
    returnTo?: string;
  }
}

export const secondFactor = createRoute({
  getParentRoute: () => root,
  path: '/second-factor',
  component: lazyRouteComponent(() => import('./SecondFactorPage'), 'SecondFactorPage'),
});

export const profile = createRoute({
  getParentRoute: () => root,
  path: '/profile',
  staticData: { crumb: { text: 'Profile' } },
  component: lazyRouteComponent(() => import('./ProfilePage'), 'ProfilePage'),
});

export const secrets = createRoute({
  getParentRoute: () => root,
  path: '/secrets',
  staticData: { crumb: { text: 'Your secrets' } },
  component: lazyRouteComponent(() => import('./SecretsPage'), 'SecretsPage'),
});

export const afterReset = createRoute({
  getParentRoute: () => root,
  path: '/after-reset',
  staticData: { crumb: { text: 'Your secrets' } },
  component: lazyRouteComponent(() => import('./SecretsPage'), 'AfterResetPage'),
});

export const ssoFind = createRoute({
  getParentRoute: () => root,
  path: '/sso',
  component: lazyRouteComponent(() => import('./SsoFindPage'), 'SsoFindPage'),
});

export const ssoStart = createRoute({
  getParentRoute: () => root,
  path: '/sso/$org',
  component: lazyRouteComponent(() => import('./SsoStartPage'), 'SsoStartPage'),
});
