import type { LinkProps } from '@tanstack/react-router';
import { api, body } from '../api/client';
import type { Page } from '../api/filled-page';
import type { Permission } from '../api/types';
import { connectorIdOf } from './ReadableName';

/** An object with a name, and the page that shows it. */
export interface Named {
  name: string;
  kind: string;
  /** Shown after the kind, and searched like the name. */
  detail?: string;
  to: NonNullable<LinkProps['to']>;
  params?: Record<string, string>;
  search?: Record<string, string>;
}

interface Request extends Record<string, unknown> {
  params: { path: { account: string; org: string }; query: { 'page[size]': number } };
}

/** One list of the API that the palette reads. */
export interface Source {
  what: string;
  needs: Permission | null;
  /** The parameter that searches a list of more than one page. `filter[name]` needs the whole name. */
  filter?: 'filter[text]' | 'filter[name]' | 'q';
  read: (request: Request) => Promise<{ objects: Named[]; more: boolean }>;
}

function source<Row>(
  what: string,
  needs: Source['needs'],
  list: (request: Request) => Promise<{ data?: Page<Row> }>,
  named: (row: Row) => Named | [],
  filter?: Source['filter'],
): Source {
  const read = async (request: Request) => {
    const { data, page } = body(await list(request));
    return { objects: data.flatMap(named), more: Boolean(page.next) };
  };
  return { what, needs, filter, read };
}

/** For objects that have no page of their own. */
const listed =
  (kind: string, to: Named['to'], tab?: string) =>
  ({ name }: { name: string }): Named => ({ name, kind, to, search: tab ? { tab } : {} });

const IN_ACCOUNT = '/v1/accounts/{account}';
const IN_ORG = '/v1/orgs/{org}';
const ACCOUNT = '/accounts/$account';
const ORG = '/orgs/$org';

export const SOURCES: readonly Source[] = [
  source(
    'streams and buckets',
    'streams:read',
    ({ params }) =>
      api.GET(`${IN_ACCOUNT}/stream-summaries`, {
        params: { ...params, query: { ...params.query, 'filter[view]': 'all', sort: 'name' } },
      }),
    ({ name, kind, subjects }) => {
      if (kind === 'stream')
        return { name, kind, detail: subjects.join(' '), to: `${ACCOUNT}/streams/$stream`, params: { stream: name } };
      const bucket = name.replace(/^(KV|OBJ)_/, '');
      const shared = { name: bucket, detail: name, params: { bucket } };
      return kind === 'kv_bucket'
        ? { ...shared, kind: 'KV bucket', to: `${ACCOUNT}/kv/$bucket` }
        : { ...shared, kind: 'object bucket', to: `${ACCOUNT}/objects/$bucket` };
    },
    'filter[text]',
  ),
  source(
    'consumers',
    'consumers:read',
    (request) => api.GET(`${IN_ACCOUNT}/consumers`, request),
    ({ name, stream_name: stream }) =>
      connectorIdOf(name)
        ? []
        : {
            name,
            kind: 'consumer',
            detail: stream,
            to: `${ACCOUNT}/streams/$stream/consumers/$consumer`,
            params: { stream, consumer: name },
          },
    'filter[text]',
  ),
  source(
    'connectors',
    'connectors:read',
    (request) => api.GET(`${IN_ACCOUNT}/connectors`, request),
    ({ name, id }) => ({ name, kind: 'connector', to: `${ACCOUNT}/connectors/$connector`, params: { connector: id } }),
    'filter[name]',
  ),
  source(
    'devices',
    'credentials:read',
    (request) => api.GET(`${IN_ACCOUNT}/mqtt/devices`, request),
    ({ name, id }) => ({ name, kind: 'MQTT device', to: `${ACCOUNT}/mqtt/devices/$device`, params: { device: id } }),
    'filter[text]',
  ),
  source(
    'edge sites',
    'credentials:read',
    (request) => api.GET(`${IN_ACCOUNT}/edge-sites`, request),
    ({ name, id }) => ({ name, kind: 'edge site', to: `${ACCOUNT}/edge-sites/$site`, params: { site: id } }),
    'filter[name]',
  ),
  source(
    'schemas',
    'schemas:read',
    (request) => api.GET(`${IN_ACCOUNT}/schemas`, request),
    ({ name }) => ({ name, kind: 'schema', to: `${ACCOUNT}/schemas/$schema`, params: { schema: name } }),
    'q',
  ),
  source(
    'users',
    'credentials:read',
    (request) => api.GET(`${IN_ACCOUNT}/users`, request),
    listed('user', `${ACCOUNT}/credentials`),
    'filter[name]',
  ),
  source(
    'groups',
    'signing_keys:read',
    (request) => api.GET(`${IN_ACCOUNT}/signing-key-groups`, request),
    listed('signing-key group', `${ACCOUNT}/credentials`, 'groups'),
    'filter[name]',
  ),
  source(
    'exports',
    'sharing:read',
    (request) => api.GET(`${IN_ACCOUNT}/exports`, request),
    listed('export', `${ACCOUNT}/sharing`),
    'filter[name]',
  ),
  source(
    'imports',
    'sharing:read',
    (request) => api.GET(`${IN_ACCOUNT}/imports`, request),
    listed('import', `${ACCOUNT}/sharing`, 'imports'),
    'filter[name]',
  ),
  source(
    'alert rules',
    'streams:read',
    (request) => api.GET(`${IN_ACCOUNT}/alert-rules`, request),
    listed('alert rule', `${ACCOUNT}/alerts`, 'rules'),
  ),
  source(
    'deleted streams',
    'streams:read',
    (request) => api.GET(`${IN_ACCOUNT}/deleted-streams`, request),
    listed('deleted, can be restored', `${ACCOUNT}/settings`),
  ),
  source(
    'channels',
    'streams:read',
    (request) => api.GET(`${IN_ORG}/notification-channels`, request),
    listed('alert channel', `${ACCOUNT}/alerts`, 'channels'),
  ),
  source(
    'projects',
    'projects:read',
    (request) => api.GET(`${IN_ORG}/projects`, request),
    listed('project', `${ORG}/projects`),
    'filter[name]',
  ),
  source(
    'members',
    'members:read',
    (request) => api.GET(`${IN_ORG}/members`, request),
    ({ name, email }) => ({ name: email, kind: 'member', detail: name ?? '', to: `${ORG}/members` }),
  ),
  source(
    'service accounts',
    'service_accounts:read',
    (request) => api.GET(`${IN_ORG}/service-accounts`, request),
    listed('service account', `${ORG}/service-accounts`),
  ),
  source(
    'API tokens',
    'service_accounts:read',
    (request) => api.GET(`${IN_ORG}/tokens`, request),
    listed('API token', `${ORG}/service-accounts`, 'tokens'),
  ),
  source(
    'your tokens',
    null,
    ({ params: { query } }) => api.GET('/v1/me/tokens', { params: { query } }),
    (token) => ({
      ...listed('your token', `${ORG}/service-accounts`, 'personal')(token),
      params: { org: token.organization_id },
    }),
  ),
  source(
    'budgets',
    'billing:read',
    (request) => api.GET(`${IN_ORG}/budgets`, request),
    listed('budget', `${ORG}/billing/budgets`),
  ),
];
