import { readStream } from './streams';
import { PLAN_RATES } from '../billing-state';
import { ACCOUNT, type Call, DRY_RUN, found, ORG, page, routes } from '../call';
import { ACCOUNT_KEY, DAY, idOf, IDS, iso, newId, stamps } from '../ids';

function account({ state, now }: Call) {
  const { version, limits, ...settings } = state.access.account;
  const streams = [...state.streams.values()].map((entry) => readStream(state, entry));
  const ownRates = Object.entries(settings.rate_limits).filter(([, rate]) => rate > 0);
  return {
    id: IDS.account,
    organization_id: IDS.org,
    project_id: IDS.project,
    name: state.accountName,
    public_key: ACCOUNT_KEY,
    home_region: state.regions.open[0],
    regions: state.regions.open,
    pending_regions: state.regions.pending,
    ...settings,
    limits: {
      wildcard_exports: true,
      bearer_tokens_allowed: false,
      tiers: null,
      connections: 400,
      leaf_nodes: 0,
      subscriptions: -1,
      payload_bytes: 1_048_576,
      imports: -1,
      exports: -1,
      archive_bytes: 100e9,
      ...limits,
      jetstream: {
        memory_bytes: 1_000_000_000,
        storage_bytes: state.storageLimit,
        streams: 100,
        consumers: 500,
        max_ack_pending: -1,
        memory_max_stream_bytes: -1,
        storage_max_stream_bytes: -1,
        max_bytes_required: false,
        ...limits.jetstream,
      },
    },
    effective_rate_limits: { ...PLAN_RATES, ...Object.fromEntries(ownRates) },
    usage: {
      streams: streams.length,
      kv_buckets: [...state.streams.values()].filter(({ kind }) => kind === 'kv_bucket').length,
      object_buckets: 0,
      consumers: streams.reduce((sum, stream) => sum + stream.state.consumer_count, 0),
      storage_bytes: streams.reduce((sum, stream) => sum + stream.state.bytes, 0),
      memory_bytes: 0,
      archive_bytes: 0,
      connections: state.connections,
    },
    sync: { desired_generation: 412, observed_generation: 412, state: 'synced', last_error: null, since: iso(now) },
    ...stamps(now),
    etag: `"v${version}"`,
  };
}

function operation({ state, now }: Call, kind: string, change: object) {
  Object.assign(state.access.account, change);
  const outcome = { state: 'succeeded', steps: [], error: null, created_at: iso(now), updated_at: iso(now) };
  return { id: newId('op'), kind, target: `/v1/accounts/${IDS.account}`, created_by: state.person.name, ...outcome };
}

const projects = ({ state, now }: Call) =>
  state.projects.map((name, i) => ({
    id: i === 0 ? IDS.project : idOf('proj', name),
    organization_id: IDS.org,
    name,
    description: '',
    environment: name === 'production' ? 'production' : 'development',
    deletion_protection: false,
    account_count: 1,
    default_replicas: name === 'production' ? 3 : state.minReplicas,
    min_replicas: state.minReplicas,
    max_replicas: 3,
    ...stamps(now),
  }));

function onboarding({ state }: Call) {
  const { connected, publishedAt, issuances, streams, dismissed } = state;
  const first = [...streams.values()][0];
  return {
    credential_created: { done: issuances.length > 0, at: issuances[0]?.issued_at ?? null },
    connected: {
      done: connected !== null,
      at: connected?.at ?? null,
      client_lang: connected?.lang ?? null,
      client_version: connected?.version ?? null,
      ip: connected?.ip ?? null,
      user_name: connected?.user ?? null,
    },
    published: { done: publishedAt !== null, at: publishedAt },
    stream_created: { done: streams.size > 0, at: first?.stream.created_at ?? null },
    dismissed,
  };
}

export const accountRoutes = [
  routes(ORG, {
    GET: ({ state, now }) => ({ id: IDS.org, name: state.orgName, state: 'active', role: 'owner', ...stamps(now) }),
    'GET /projects': (call) => page(projects(call)),
    'GET /audit-events': ({ state, query }) =>
      page(state.audit.filter(({ resource }) => resource === (query['filter[resource]'] ?? resource))),
  }),
  routes('/v1', {
    'GET /regions': ({ state }) => ({ data: state.regions.all }),
    'PATCH /projects/{project}': (call) => {
      call.state.minReplicas = Number(call.body.min_replicas);
      return projects(call)[0];
    },
    'GET /projects/{project}/accounts': (call) => {
      const own = account(call);
      const others = call.state.otherAccounts.map((other) => ({ ...own, id: idOf('acct', other.name), ...other }));
      return page([own, ...others].filter(({ project_id }) => project_id === call.id));
    },
  }),
  routes(ACCOUNT, {
    GET: account,
    'dry:PATCH': () => DRY_RUN,
    PATCH: (call) => {
      const { account: settings } = call.state.access;
      const rates = { ...settings.rate_limits, ...(call.body.rate_limits as object) };
      Object.assign(settings, call.body, { rate_limits: rates, version: settings.version + 1 });
      if (call.body.regions) call.state.regions.open = call.body.regions as string[];
      return account(call);
    },
    'dry:DELETE': ({ now }) => ({
      ...DRY_RUN,
      affected: { accounts: 1, streams: 15, users: 7, connections: 318 },
      warnings: ['318 connections are closed.'],
      restorable_until: iso(now + 7 * DAY),
    }),
    DELETE: (call) => operation(call, 'account.delete', { state: 'deleted', purge_at: iso(call.now + 7 * DAY) }),
    'POST /actions/restore': (call) => operation(call, 'account.restore', { state: 'active', purge_at: null }),
    'GET /operations': () => page([]),
    'GET /onboarding': onboarding,
    'GET /connect-info': ({ state }) => {
      const regions = state.regions.all.filter(({ name }) => state.regions.open.includes(name));
      const { client_urls, websocket_urls, mqtt_urls } = found(regions[0]);
      const server = { tls_required: false, server_version: '2.15.4', jetstream_domain: 'penstock' };
      return {
        client_urls,
        websocket_urls,
        mqtt_url: mqtt_urls[0],
        account_public_key: ACCOUNT_KEY,
        ...server,
        regions,
      };
    },
  }),
];
