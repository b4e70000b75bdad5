import { createRoute, createRouter, lazyRouteComponent, type RouterHistory } from '@tanstack/react-router';
import { orgRoutes, staffRoutes } from './routes/billing';
import { helpRoutes } from './help/routes';
import { root } from './root-route';
import type { DeadLetterFilter } from './dead-letters/dead-letters';
import { bucketRoutes } from './routes/buckets';
import { connectorRoutes } from './routes/connectors';
import { schemaRoutes } from './routes/schemas';
import { consumerRoutes } from './routes/consumers';
import { authCallout, credentials } from './routes/credentials';
import { messageRoutes, streamDetail } from './routes/messages';
import { linkRoutes } from './routes/links';
import { historyRoutes } from './routes/history';
import { advisorRoutes } from './routes/advisor';
import { account, stream, streams } from './routes/parents';
import { streamCreate, streamEdit } from './routes/stream-forms';
import { streamList } from './routes/stream-list';
import { snapshotList } from './snapshots/route';
import { afterReset, profile, secondFactor, secrets, ssoFind, ssoStart } from './sign-in/routes';
import { tabSearch } from './routes/tab-search';
import type { Crumb } from './frame/crumb';

declare module '@tanstack/react-router' {
  interface StaticDataRouteOption {
    /** The last part of the breadcrumb; a function reads the path's parameters. */
    crumb?: Crumb | ((params: Record<string, string>) => Crumb);
  }
}

const home = createRoute({
  getParentRoute: () => root,
  path: '/',
  validateSearch: (search: Record<string, unknown>): { org?: string } => (typeof search.org === 'string' ? { org: search.org } : {}),
  component: lazyRouteComponent(() => import('./onboarding/HomePage'), 'HomePage'),
});

const newOrganisation = createRoute({
  getParentRoute: () => root,
  path: '/new-organisation',
  component: lazyRouteComponent(() => import('./sign-up/NewOrganisationPage'), 'NewOrganisationPage'),
});

const signup = createRoute({
  getParentRoute: () => root,
  path: '/signup',
  component: lazyRouteComponent(() => import('./sign-up/SignUpPage'), 'SignUpPage'),
});

const verify = createRoute({
  getParentRoute: () => root,
  path: '/verify',
  validateSearch: (search: Record<string, unknown>): { token?: string } =>
    typeof search.token === 'string' ? { token: search.token } : {},
  component: lazyRouteComponent(() => import('./sign-up/VerifyPage'), 'VerifyPage'),
});

const invitation = createRoute({
  getParentRoute: () => root,
  path: '/invitation',
  component: lazyRouteComponent(() => import('./sign-up/InvitationPage'), 'InvitationPage'),
});

const signedOut = createRoute({
  getParentRoute: () => root,
  path: '/signed-out',
  component: lazyRouteComponent(() => import('./sign-in/SignedOutPage'), 'SignedOutPage'),
});

const forgotPassword = createRoute({
  getParentRoute: () => root,
  path: '/forgot-password',
  component: lazyRouteComponent(() => import('./sign-in/PasswordPages'), 'ForgotPasswordPage'),
});

const resetPassword = createRoute({
  getParentRoute: () => root,
  path: '/reset-password',
  component: lazyRouteComponent(() => import('./sign-in/PasswordPages'), 'ResetPasswordPage'),
});

const overview = createRoute({
  getParentRoute: () => account,
  path: '/',
  component: lazyRouteComponent(() => import('./overview/OverviewPage'), 'OverviewPage'),
});

const getStarted = createRoute({
  getParentRoute: () => account,
  path: '/get-started',
  staticData: { crumb: { text: 'Get started' } },
  component: lazyRouteComponent(() => import('./onboarding/GetStartedPage'), 'GetStartedPage'),
});

const connect = createRoute({
  getParentRoute: () => account,
  path: '/connect',
  staticData: { crumb: { text: 'Connect' } },
  component: lazyRouteComponent(() => import('./onboarding/ConnectPage'), 'ConnectPage'),
});

const deadLetters = createRoute({
  getParentRoute: () => account,
  path: '/dead-letters',
  staticData: { crumb: { text: 'Dead letters' } },
  validateSearch: (search: Record<string, unknown>): DeadLetterFilter => ({
    ...(search.stream !== undefined && search.consumer !== undefined ? { stream: String(search.stream), consumer: String(search.consumer) } : {}),
    ...(search.reason === 'max_deliver' || search.reason === 'terminated' ? { reason: search.reason } : {}),
  }),
  component: lazyRouteComponent(() => import('./dead-letters/DeadLettersPage'), 'DeadLettersPage'),
});

const sharing = createRoute({
  getParentRoute: () => account,
  path: '/sharing',
  staticData: { crumb: { text: 'Sharing' } },
  validateSearch: tabSearch('imports', 'offers', 'streams'),
  component: lazyRouteComponent(() => import('./sharing/SharingPage'), 'SharingPage'),
});

const settings = createRoute({
  getParentRoute: () => account,
  path: '/settings',
  staticData: { crumb: { text: 'Settings' } },
  validateSearch: (search: Record<string, unknown>): { edit?: 'limits' } => (search.edit === 'limits' ? { edit: 'limits' } : {}),
  component: lazyRouteComponent(() => import('./settings/SettingsPage'), 'SettingsPage'),
});

const cluster = createRoute({
  getParentRoute: () => account,
  path: '/cluster',
  staticData: { crumb: { text: 'Cluster' } },
  component: lazyRouteComponent(() => import('./cluster/ClusterPage'), 'ClusterPage'),
});

const failover = createRoute({
  getParentRoute: () => account,
  path: '/failover',
  staticData: { crumb: { text: 'Failover' } },
  component: lazyRouteComponent(() => import('./regions/FailoverPage'), 'FailoverPage'),
});

const routeTree = root.addChildren([
  home,
  newOrganisation,
  signup,
  verify,
  invitation,
  forgotPassword,
  resetPassword,
  signedOut,
  profile,
  secrets,
  afterReset,
  secondFactor,
  ssoFind,
  ssoStart,
  ...helpRoutes,
  orgRoutes,
  staffRoutes,
  account.addChildren([
    overview,
    getStarted,
    connect,
    credentials,
    authCallout,
    streams.addChildren([
      streamList,
      snapshotList,
      streamCreate,
      stream.addChildren([streamDetail, streamEdit, ...consumerRoutes]),
    ]),
    ...bucketRoutes,
    deadLetters,
    ...advisorRoutes,
    ...historyRoutes,
    ...messageRoutes,
    ...linkRoutes,
    connectorRoutes,
    schemaRoutes,
    sharing,
    cluster,
    failover,
    settings,
  ]),
]);

export function makeRouter(history?: RouterHistory) {
  return createRouter({
    routeTree,
    defaultPreload: 'intent',
    scrollRestoration: true,
    ...(history ? { history } : {}),
  });
}

declare module '@tanstack/react-router' {
  interface Register {
    router: ReturnType<typeof makeRouter>;
  }
}
