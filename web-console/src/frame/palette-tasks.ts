import type { LinkProps } from '@tanstack/react-router';

/** A place that the palette opens. Its route takes no parameter but the account or the organisation. */
export interface Destination {
  text: string;
  keywords?: string;
  to: NonNullable<LinkProps['to']>;
  search?: Record<string, string | boolean>;
}

const task = (text: string, to: Destination['to'], keywords: string, search?: Destination['search']): Destination => ({
  text,
  to,
  keywords,
  search,
});

const ACCOUNT = '/accounts/$account';
const ORG = '/orgs/$org';

/** What people come to do, with the other names that they know it by. */
export const TASKS = [
  task('Create stream', `${ACCOUNT}/streams/~new`, 'new add'),
  task('Create credential', `${ACCOUNT}/credentials`, 'new add user creds', { create: true }),
  task('Create KV bucket', `${ACCOUNT}/kv/~new`, 'new add'),
  task('Create object bucket', `${ACCOUNT}/objects/~new`, 'new add'),
  task('Create connector', `${ACCOUNT}/connectors/~new`, 'new add kafka rabbitmq webhook'),
  task('Create a stream with an archive', `${ACCOUNT}/streams/~new`, 'tiered cold storage s3'),
  task('Register schema', `${ACCOUNT}/schemas/~new`, 'create new add'),
  task('Restore a snapshot', `${ACCOUNT}/streams/~snapshots`, 'backup recover'),
  task('Restore a deleted stream', `${ACCOUNT}/settings`, 'undelete undo trash recover bucket'),
  task('Add or change a device', `${ACCOUNT}/mqtt`, "create new edit mqtt device's topics"),
  task('Use my own signing key', `${ACCOUNT}/credentials`, 'nsc unscoped', { tab: 'groups' }),
  task('Check a permission', `${ACCOUNT}/connections`, 'denied violation', { tab: 'check' }),
  task('See why a client was refused', `${ACCOUNT}/connections`, 'disconnected', { tab: 'events' }),
  task('Create an alert rule', `${ACCOUNT}/alerts`, 'new add threshold', { tab: 'rules' }),
  task('Choose where alerts go', `${ACCOUNT}/alerts`, 'notifications channels email webhook', { tab: 'channels' }),
  task('See how much storage is left', `${ACCOUNT}/settings`, 'room space capacity disk reserved quota'),
  task('Export the account as Terraform', `${ACCOUNT}/settings`, 'hcl iac'),
  task('Invite a member', `${ORG}/members`, 'add invitation colleague teammate user'),
  task('Give a role', `${ORG}/members`, 'roles rbac permissions', { tab: 'roles' }),
  task('Create an API token', `${ORG}/service-accounts`, 'new personal access tokens keys', { tab: 'personal' }),
  task('Rotate or revoke an API token', `${ORG}/service-accounts`, 'tokens keys', { tab: 'tokens' }),
  task('Set up single sign-on', `${ORG}/sign-in`, 'sso oidc openid okta entra identity provider'),
  task('Create a project or account', `${ORG}/projects`, 'new add environment'),
  task('Rename or close the organisation', `${ORG}/projects`, 'delete organization'),
  task('Change plan', `${ORG}/billing/plan`, 'upgrade downgrade cancel subscription'),
  task('Change payment method', `${ORG}/billing/details`, 'credit card vat tax'),
  task('Set up a second factor', '/second-factor', '2fa mfa totp two-factor authenticator'),
];
