import type { AuditEvent } from '../api/types';

/** An event as a sentence: kind, name and what happened. */
export interface AuditWords {
  what: string;
  name: string;
  did: string;
}

type Event = Pick<AuditEvent, 'action' | 'resource' | 'result' | 'details' | 'actor'>;

const BILLING_KINDS = [
  'subscription',
  'plan',
  'budget',
  'invoice',
  'credit',
  'billing_profile',
  'payment_method',
  'limit_override',
  'tax_id',
  'tenant',
];

function text(value: unknown): string | undefined {
  return typeof value === 'string' && value !== '' ? value : undefined;
}

/** A rename records the name as `{from, to}`. */
function currentName(name: unknown): string | undefined {
  return typeof name === 'object' && name !== null && 'to' in name ? text(name.to) : text(name);
}

function lastSegment(resource: string): string {
  const segment = resource.split('/').filter(Boolean).at(-1) ?? '';
  try {
    return decodeURIComponent(segment);
  } catch {
    // Older events hold names without escapes, and a name may contain a percent sign.
    return segment;
  }
}

/** Events hold the id of the person they concern, and newer ones the name too. */
function personName(event: Event, id: string): string {
  return text(event.details.principal_name) ?? (id === event.actor.id ? event.actor.name : id);
}

/** "stream.created" on "/v1/accounts/…/streams/ORDERS" becomes "Stream ORDERS created", or "not created" if it failed. */
export function auditWords(event: Event): AuditWords {
  const [kind = event.action, verb = ''] = event.action.split(/\.(?=[^.]*$)/);
  const noun = kind
    .replace(/[._]/g, ' ')
    .replace('organization', 'organisation')
    .replace('signing key', 'signing-key')
    .replace('mqtt', 'MQTT')
    .replace('kv ', 'KV ');
  const what = noun.charAt(0).toUpperCase() + noun.slice(1);
  const past = verb === 'updated' ? 'changed' : verb.replace(/_/g, ' ');
  const did = event.result === 'failure' ? `not ${past}` : past;
  const { details } = event;
  const last = lastSegment(event.resource);
  if (kind === 'organization' && verb.startsWith('expiry_'))
    return { what: 'Automatic deletion', name: '', did: did.replace('expiry ', '') };
  if (kind === 'sso') return { what: 'Single sign-on provider', name: '', did };
  if (kind === 'sign_in_policy') return { what: 'Sign-in requirements', name: '', did };
  if (kind === 'mqtt_dead_letters') return { what, name: '', did };
  if (kind === 'auth_callout')
    return { what, name: '', did: did.replace('created', 'turned on').replace('deleted', 'turned off') };
  if (kind === 'role') {
    const holder = personName(event, text(details.principal_id) ?? last);
    return { what, name: text(details.role) ?? last, did: `${did} ${verb === 'given' ? 'to' : 'from'} ${holder}` };
  }
  if (kind === 'dead_letters') {
    const act = verb === 'redrive_cancelled' ? { what: 'Redrive of', did: did.replace('redrive ', '') } : { did };
    return { what: verb === 'discarded' ? 'Dead letters in' : 'Dead letters of', name: last, ...act };
  }
  if (BILLING_KINDS.includes(kind)) {
    // The path of a billing event often ends in the action, and holds the id before it.
    const id = /\/(?:invoices|budgets|credits)\/([^/]+)/.exec(event.resource)?.[1];
    return { what, name: text(details.name) ?? text(details.plan) ?? text(details.limit) ?? id ?? '', did };
  }
  const name = text(details.user) ?? currentName(details.name) ?? text(details.email) ?? personName(event, last);
  return { what, name, did };
}
