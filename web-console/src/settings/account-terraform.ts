import { readCallout } from '../api/callout';
import { api, body } from '../api/client';
import type { Page, PageQuery } from '../api/filled-page';
import { readAsImported } from '../api/read-schema';
import type { Account, Consumer, Project } from '../api/types';
import { type Item, renderAll } from '../terraform/render';

/** Reads every page of a list. */
async function all<Row>(read: (query: PageQuery) => Promise<Page<Row>>): Promise<Row[]> {
  const rows: Row[] = [];
  let after: string | null = null;
  do {
    const { data, page }: Page<Row> = await read({ 'page[size]': 500, ...(after ? { 'page[after]': after } : {}) });
    rows.push(...data);
    after = page.next;
  } while (after);
  return rows;
}

/** Everything of an account that Terraform can hold, in the order of its dependence. Entries and issued credentials are not. */
async function gather(account: Account, project: Project): Promise<Item[]> {
  const path = { account: account.id };
  const [groups, users, streams, kv, objects, exports, imports, streamShares, revocations, devices, mqtt] =
    await Promise.all([
      all(async (query) =>
        body(await api.GET('/v1/accounts/{account}/signing-key-groups', { params: { path, query } })),
      ),
      all(async (query) => body(await api.GET('/v1/accounts/{account}/users', { params: { path, query } }))),
      all(async (query) => body(await api.GET('/v1/accounts/{account}/streams', { params: { path, query } }))),
      all(async (query) => body(await api.GET('/v1/accounts/{account}/kv', { params: { path, query } }))),
      all(async (query) => body(await api.GET('/v1/accounts/{account}/objects', { params: { path, query } }))),
      all(async (query) => body(await api.GET('/v1/accounts/{account}/exports', { params: { path, query } }))),
      all(async (query) => body(await api.GET('/v1/accounts/{account}/imports', { params: { path, query } }))),
      all(async (query) => body(await api.GET('/v1/accounts/{account}/stream-shares', { params: { path, query } }))),
      all(async (query) => body(await api.GET('/v1/accounts/{account}/revocations', { params: { path, query } }))),
      all(async (query) => body(await api.GET('/v1/accounts/{account}/mqtt/devices', { params: { path, query } }))),
      api.GET('/v1/accounts/{account}/mqtt', { params: { path } }).then((answer) => body(answer)),
    ]);
  const [connectors, schedules, sites, rules, callout] = await Promise.all([
    all(async (query) => body(await api.GET('/v1/accounts/{account}/connectors', { params: { path, query } }))),
    all(async (query) => body(await api.GET('/v1/accounts/{account}/snapshot-schedules', { params: { path, query } }))),
    all(async (query) => body(await api.GET('/v1/accounts/{account}/edge-sites', { params: { path, query } }))),
    all(async (query) => body(await api.GET('/v1/accounts/{account}/alert-rules', { params: { path, query } }))),
    readCallout(account.id),
  ]);
  // Devices and edge sites own their users, connectors their consumers, and a failover mirror its standby copies.
  const ownedUsers = new Set([...devices.map((device) => device.id), ...sites.map((site) => site.user_id)]);
  const ownedConsumers = new Set(connectors.map((connector) => `connector-${connector.id}`));
  const exported = (consumer: Consumer) =>
    consumer.durable_name && !consumer.standby && !ownedConsumers.has(consumer.name);
  const buckets = new Set([...kv, ...objects].map((bucket) => bucket.stream_name));
  const own = streams.filter((stream) => !buckets.has(stream.name));
  const items: Item[] = [
    { kind: 'project', object: project },
    { kind: 'account', object: account },
  ];
  for (const object of groups) items.push({ kind: 'signing_key_group', object });
  for (const object of users.filter((user) => user.state !== 'revoked' && !ownedUsers.has(user.id)))
    items.push({ kind: 'user', object });
  if (callout) items.push({ kind: 'auth_callout', object: callout });
  for (const object of devices.filter((device) => device.state !== 'revoked'))
    items.push({ kind: 'mqtt_device', object });
  if (mqtt.started) items.push({ kind: 'mqtt_settings', object: { ...mqtt, account_id: account.id } });
  for (const stream of own) {
    items.push({ kind: 'stream', object: stream });
    const consumers = await all(async (query) =>
      body(
        await api.GET('/v1/accounts/{account}/streams/{stream}/consumers', {
          params: { path: { ...path, stream: stream.name }, query },
        }),
      ),
    );
    for (const object of consumers.filter(exported)) items.push({ kind: 'consumer', object });
  }
  for (const object of kv) items.push({ kind: 'kv_bucket', object });
  for (const object of objects) items.push({ kind: 'object_bucket', object });
  for (const entry of exports) {
    items.push({ kind: 'export', object: entry });
    const shares = await all(async (query) =>
      body(await api.GET('/v1/exports/{export}/shares', { params: { path: { export: entry.id }, query } })),
    );
    for (const object of shares.filter((share) => share.state !== 'revoked')) items.push({ kind: 'share', object });
  }
  for (const object of imports) items.push({ kind: 'import', object });
  for (const object of streamShares) items.push({ kind: 'stream_share', object });
  for (const object of revocations) items.push({ kind: 'user_revocation', object });
  for (const object of connectors) items.push({ kind: 'connector', object });
  for (const object of schedules) items.push({ kind: 'snapshot_schedule', object });
  for (const object of sites) items.push({ kind: 'edge_site', object });
  for (const object of rules) items.push({ kind: 'alert_rule', object });
  const names = new Set([...buckets, ...own.map((stream) => stream.name)]);
  return [...items, ...(await gatherSchemas(account.id, names))];
}

async function gatherSchemas(account: string, streams: ReadonlySet<string>): Promise<Item[]> {
  const schemas = await all(async (query) =>
    body(await api.GET('/v1/accounts/{account}/schemas', { params: { path: { account }, query } })),
  );
  const items: Item[] = [];
  for (const { name } of schemas) items.push({ kind: 'schema', object: await readAsImported(account, name) });
  for (const stream of new Set(schemas.flatMap((schema) => schema.streams))) {
    // A deleted stream keeps its bindings while it can be restored.
    if (!streams.has(stream)) continue;
    const bound = body(
      await api.GET('/v1/accounts/{account}/streams/{stream}/schema-bindings', {
        params: { path: { account, stream } },
      }),
    );
    // A mirror shows the bindings of its origin.
    if (bound.bindings.length > 0 && !bound.origin)
      items.push({ kind: 'schema_bindings', object: { ...bound, account_id: account } });
  }
  return items;
}

/** The whole account as one configuration with its import blocks. */
export async function accountAsTerraform(account: Account, project: Project): Promise<string> {
  const made = renderAll(await gather(account, project));
  return [...made.map((one) => one.resource), ...made.map((one) => one.importBlock)].join('\n');
}
