interface Topic {
  /** Segments of the console's routes. */
  routes?: readonly string[];
  /** Codes of REST problems. */
  codes?: RegExp;
}

/** What each page of the guide explains. */
export const TOPICS: Record<string, Topic> = {
  'first-message': { routes: ['get-started', 'connect'] },
  concepts: { routes: ['accounts', 'projects'] },
  'streams-and-replicas': { routes: ['streams', 'cluster'] },
  'stream-policies': { routes: ['settings'], codes: /protect/ },
  consumers: { routes: ['consumers'] },
  'job-queues': { routes: ['~job-queue'] },
  messages: { routes: ['messages'] },
  'kv-and-objects': { routes: ['kv', 'objects'] },
  'retries-and-dead-letters': { routes: ['dead-letters'] },
  schemas: { routes: ['schemas'] },
  connectors: { routes: ['connectors'] },
  snapshots: { routes: ['~snapshots'] },
  'credentials-and-permissions': { routes: ['credentials'] },
  identities: { routes: ['auth-callout'] },
  sharing: { routes: ['sharing'] },
  connections: { routes: ['connections'] },
  'edge-sites': { routes: ['edge-sites'] },
  failover: { routes: ['failover'] },
  mqtt: { routes: ['mqtt'] },
  'people-and-roles': { routes: ['members', 'audit'], codes: /^(permission_denied|last_owner|secrets_undecided)$/ },
  'rest-and-terraform': { routes: ['service-accounts'] },
  history: { routes: ['metrics'] },
  'advisor-and-alerts': { routes: ['advisor', 'alerts'] },
  'sign-in': { routes: ['sign-in', 'profile'], codes: /^(sso|second_factor)_/ },
  'plans-and-bills': { routes: ['billing', 'limits'], codes: /^(plan|payment)_/ },
};

function pageWith(matches: (topic: Topic) => boolean | undefined): string | undefined {
  const found = Object.entries(TOPICS).find(([, topic]) => matches(topic));
  return found && `/help/guide/${found[0]}`;
}

/** The guide's page for a route such as /accounts/$account/streams. The last known segment decides. */
export function helpForRoute(route: string): string {
  const pages = route.split('/').map((segment) => pageWith(({ routes }) => routes?.includes(segment)));
  return pages.findLast(Boolean) ?? '/help/guide';
}

export function helpForError(code: string): string {
  return pageWith(({ codes }) => codes?.test(code)) ?? '/help/reference/errors#rest-problems';
}
