import { api, body } from '../api/client';
import { listFile } from '../api/list-file';
import type { AuditEvent } from '../api/types';
import type { Columns } from '../lib/csv';

const COLUMNS: Columns<AuditEvent> = {
  time: (event) => event.time,
  action: (event) => event.action,
  result: (event) => event.result,
  resource: (event) => event.resource,
  actor_kind: (event) => event.actor.kind,
  actor_name: (event) => event.actor.name,
  actor_id: (event) => event.actor.id,
  token_id: (event) => event.actor.token_id,
  ip: (event) => event.ip,
  user_agent: (event) => event.user_agent,
  request_id: (event) => event.request_id,
  details: (event) => JSON.stringify(event.details),
  id: (event) => event.id,
  hash: (event) => event.hash,
};

interface Filter {
  action?: string;
  sinceMs?: number;
  publishes: 'include' | 'exclude';
}

export function auditCsv(org: string, { action, sinceMs, publishes }: Filter) {
  const filter = {
    publishes,
    ...(action ? { 'filter[action]': action } : {}),
    ...(sinceMs ? { 'filter[time][gte]': new Date(Date.now() - sinceMs).toISOString() } : {}),
  };
  return listFile(
    async (page) =>
      body(await api.GET('/v1/orgs/{org}/audit-events', { params: { path: { org }, query: { ...filter, ...page } } })),
    COLUMNS,
  );
}
