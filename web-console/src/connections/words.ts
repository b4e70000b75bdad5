import type { AccessCheck, Connection, ConnectionEvent } from './api';
import { parseDuration } from '../lib/duration';
import type { Finding } from '../lib/stream-words';

export const KINDS: Record<Connection['kind'], string> = {
  client: 'Client',
  websocket: 'WebSocket',
  leaf: 'Leaf node',
  mqtt: 'MQTT',
};

export const LOGINS: Record<Connection['login'], string> = {
  credential: 'Issued credential',
  tenant_key: 'Your own key',
  callout: 'Auth callout',
};

export const EVENT_TYPES: Record<ConnectionEvent['type'], Finding> = {
  login: { state: 'fault', word: 'Login refused' },
  permission: { state: 'fault', word: 'Not permitted' },
  limit: { state: 'watch', word: 'Limit' },
  message: { state: 'fault', word: 'Message refused' },
  slow_consumer: { state: 'watch', word: 'Slow consumer' },
  disconnect: { state: 'stale', word: 'Disconnected' },
};

export const clientName = (client: { name: string | null }): string => client.name ?? 'unnamed';

/** "go 1.47.0" */
export const software = ({ kind, language, version }: Connection): string =>
  [language ?? (kind === 'leaf' ? 'server' : null), version].filter(Boolean).join(' ') || '–';

export function roundTrip(rtt: string | null | undefined): string {
  const ms = parseDuration(rtt);
  if (ms === null) return '–';
  return `${ms < 10 ? Math.max(0.1, ms).toFixed(1) : Math.round(ms)} ms`;
}

/** A permissions violation as a question for the permission check; null for other events. */
export function refusedSubject({ type, operation }: ConnectionEvent) {
  if (type !== 'permission' || !operation || operation.action === 'deliver') return null;
  const { action, subject, queue } = operation;
  return { action, subject, ...(queue ? { queue } : {}) };
}

const ACTIONS = { publish: 'Publish', subscribe: 'Subscription', deliver: 'Delivery' };

/** The broker's reason. Where a topic is shown beside it, the subject is left out. */
export function reasonText({ reason, topic, operation }: ConnectionEvent): string {
  if (!topic || !operation) return reason;
  const { action, queue, cause } = operation;
  return `${ACTIONS[action]} refused${queue ? ` in the group ${queue}` : ''}${cause ? `: ${cause}` : ''}.`;
}

function origin({ rule, signing_key_group_name: group }: AccessCheck): string {
  switch (rule?.source) {
    case 'default_permissions':
      return 'the account’s default permissions';
    case 'preset':
      return `a preset of the group ${group}`;
    case 'service':
      return 'the service, which every user has';
    default:
      return `the group ${group}`;
  }
}

/** Why the check came out as it did. */
export function decision(check: AccessCheck): string {
  const entry = check.rule?.subject ?? '';
  const filled = check.rule && check.rule.template !== entry ? ` It is filled in from ${check.rule.template}.` : '';
  switch (check.reason) {
    case 'allow_rule':
      return `It matches the allow rule ${entry} of ${origin(check)}.${filled}`;
    case 'no_allow_list':
      return 'The user has no allow list, and no deny rule covers it.';
    case 'deny_rule':
      return `It matches the deny rule ${entry} of ${origin(check)}. A deny rule wins over every allow rule.${filled}`;
    case 'not_in_allow_list':
      return 'The user may use only the subjects of its allow list, and no entry covers this one.';
    case 'other_queue':
      return `The allow rule ${entry} of ${origin(check)} admits only that queue group.${filled}`;
    case 'other_inboxes':
      return 'It would get other clients’ replies. A preset allows only an inbox that the client names, such as _INBOX.abc.*.';
    case 'reserved':
      return 'The broker keeps this name for itself.';
    case 'restricted':
      return `The account is restricted: ${check.detail ?? ''}.`;
    case 'login_refused':
      return `The user cannot log in: ${check.detail ?? ''}.`;
  }
}
