const KEYS = [
  'q',
  'user',
  'kind',
  'login',
  'subject',
  'consumer',
  'sort',
  'type',
  'connection',
  'action',
  'queue',
] as const;

export type ConnectionsSearch = { tab?: 'events' | 'check' } & Partial<Record<(typeof KEYS)[number], string>>;

export function connectionsSearch(search: Record<string, unknown>): ConnectionsSearch {
  const found: ConnectionsSearch = search.tab === 'events' || search.tab === 'check' ? { tab: search.tab } : {};
  for (const key of KEYS) {
    const value = search[key];
    // The router reads ?q=42 as a number.
    if (['string', 'number', 'boolean'].includes(typeof value) && value !== '') found[key] = String(value);
  }
  return found;
}
