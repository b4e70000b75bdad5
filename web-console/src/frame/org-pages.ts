import { IconFolders, IconGauge, IconHistory, IconLock, IconReceipt, IconRobot, IconUsers } from '@tabler/icons-react';

/** The entries of an organisation's navigation. The palette also searches the keywords. */
export const ORG_PAGES = [
  { to: '/orgs/$org/projects', text: 'Projects', icon: IconFolders, keywords: 'organisation organization accounts' },
  { to: '/orgs/$org/members', text: 'Members', icon: IconUsers, keywords: 'team people users' },
  { to: '/orgs/$org/service-accounts', text: 'Service accounts', icon: IconRobot, keywords: 'ci pipelines' },
  { to: '/orgs/$org/sign-in', text: 'Sign-in security', icon: IconLock, keywords: 'login policy require mfa 2fa' },
  { to: '/orgs/$org/limits', text: 'Limits', icon: IconGauge, keywords: 'quotas' },
  { to: '/orgs/$org/billing', text: 'Billing', icon: IconReceipt, keywords: 'costs spend' },
  { to: '/orgs/$org/audit', text: 'Audit log', icon: IconHistory, keywords: 'history activity who changed' },
] as const;

/** Whether a page needs the permission billing:read. */
export const isBillingPage = (to: string) => to.startsWith('/orgs/$org/billing');
