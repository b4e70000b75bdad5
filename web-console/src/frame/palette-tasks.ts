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
  task('Create job queue', `${ACCOUNT}/consumers/~job-queue`, 'new add work tasks fair'),
  task('Create credential', `${ACCOUNT}/credentials`, 'new add user creds', { create: true }),
  task('Create KV bucket', `${ACCOUNT}/kv/~new`, 'new add'),
  task('Create object bucket', `${ACCOUNT}/objects/~new`, 'new add'),
  task('Create connector', `${ACCOUNT}/connectors/~new`, 'new add kafka rabbitmq webhook'),
  task('Create a stream with an archive', `${ACCOUNT}/streams/~new`, 'tiered cold storage s3'),
  task('Register schema', `${ACCOUNT}/schemas/~new`, 'create new add'),
  task('Delete or purge streams', `${ACCOUNT}/streams`, 'remove empty clean'),
  task('Pause, resume or delete consumers', `${ACCOUNT}/consumers`, 'remove stop'),
  task('Pause, resume or delete connectors', `${ACCOUNT}/connectors`, 'remove stop'),
  task('Delete KV buckets', `${ACCOUNT}/kv`, 'remove'),
  task('Delete object buckets', `${ACCOUNT}/objects`, 'remove stores'),
  task('Publish or watch messages', `${ACCOUNT}/messages`, 'send tail subscribe request'),
  task('Redrive dead letters', `${ACCOUNT}/dead-letters`, 'retry failed messages'),
  task('Add an edge site', `${ACCOUNT}/edge-sites`, 'create new leaf'),
  task('Rotate or revoke a credential', `${ACCOUNT}/credentials`, 'user creds leaked'),
  task('Create a budget', `${ORG}/billing/budgets`, 'new add spending'),
  task('Take a snapshot', `${ACCOUNT}/streams/~snapshots`, 'create backup'),
  task('Restore a snapshot', `${ACCOUNT}/streams/~snapshots`, 'backup recover'),
  task('Restore a deleted stream', `${ACCOUNT}/settings`, 'undelete undo trash recover bucket'),
  task('Add or change a device', `${ACCOUNT}/mqtt`, "create new edit mqtt device's topics"),
  task('Use my own signing key', `${ACCOUNT}/credentials`, 'nsc unscoped', { tab: 'groups' }),
  task('Check a permission', `${ACCOUNT}/connections`, 'denied violation', { tab: 'check' }),
  task('See why a client was refused', `${ACCOUNT}/connections`, 'disconnected', { tab: 'events' }),
  task('Create an alert rule', `${ACCOUNT}/alerts`, 'new add threshold', { tab: 'rules' }),
  task('Choose where alerts go', `${ACCOUNT}/alerts`, 'notifications channels email webhook', { tab: 'channels' }),
  task('See how much storage is left', `${ACCOUNT}/settings`, 'room space capacity disk reserved quota'),
  task('Export or import all data', `${ACCOUNT}/settings`, 'download upload backup zip move migrate account'),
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

/** A task that the palette offers for each object of a kind, once one of its keywords is typed. */
export interface ObjectTask extends Destination {
  kind: 'stream' | 'consumer';
}

const STREAM = `${ACCOUNT}/streams/$stream` as const;
const CONSUMER = `${STREAM}/consumers/$consumer` as const;

export const OBJECT_TASKS: ObjectTask[] = [
  { kind: 'stream', ...task('Create consumer', `${STREAM}/consumers/~new`, 'create new add') },
  { kind: 'stream', ...task('Edit stream', `${STREAM}/edit`, 'edit change retention') },
  {
    kind: 'consumer',
    ...task('Replay the last hour', CONSUMER, 'replay messages rewind reset move position seek offset', {
      move: 'hour',
    }),
  },
  { kind: 'consumer', ...task('Skip the backlog', CONSUMER, 'skip backlog', { move: 'end' }) },
  { kind: 'consumer', ...task('Edit consumer', `${CONSUMER}/edit`, 'edit change') },
];
