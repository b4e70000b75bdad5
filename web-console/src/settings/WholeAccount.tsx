import { useState } from 'react';
import { api, body } from '../api/client';
import { asApiError } from '../api/error';
import type { Page, PageQuery } from '../api/filled-page';
import type { Account, Project } from '../api/types';
import { type Item, renderAll } from '../terraform/render';
import { Button } from '../ui/Button';
import { Code } from '../ui/Code';
import { CopyButton } from '../ui/Copy';
import { Dialog } from '../ui/Dialog';
import { ErrorLine } from '../ui/ErrorPanel';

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
  const [groups, users, streams, kv, objects, exports, imports, streamShares, revocations, devices, mqtt] = await Promise.all([
    all(async (query) => body(await api.GET('/v1/accounts/{account}/signing-key-groups', { params: { path, query } }))),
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
  const deviceIds = new Set(devices.map((device) => device.id));
  const buckets = new Set([...kv, ...objects].map((bucket) => bucket.stream_name));
  const own = streams.filter((stream) => !buckets.has(stream.name));
  const items: Item[] = [
    { kind: 'project', object: project },
    { kind: 'account', object: account },
  ];
  for (const object of groups) items.push({ kind: 'signing_key_group', object });
  for (const object of users.filter((user) => user.state !== 'revoked' && !deviceIds.has(user.id))) items.push({ kind: 'user', object });
  for (const object of devices.filter((device) => device.state !== 'revoked')) items.push({ kind: 'mqtt_device', object });
  if (mqtt.started) items.push({ kind: 'mqtt_settings', object: { ...mqtt, account_id: account.id } });
  for (const stream of own) {
    items.push({ kind: 'stream', object: stream });
    const consumers = await all(async (query) => body(await api.GET('/v1/accounts/{account}/streams/{stream}/consumers', { params: { path: { ...path, stream: stream.name }, query } })));
    for (const object of consumers.filter((consumer) => consumer.durable_name)) items.push({ kind: 'consumer', object });
  }
  for (const object of kv) items.push({ kind: 'kv_bucket', object });
  for (const object of objects) items.push({ kind: 'object_bucket', object });
  for (const entry of exports) {
    items.push({ kind: 'export', object: entry });
    const shares = await all(async (query) => body(await api.GET('/v1/exports/{export}/shares', { params: { path: { export: entry.id }, query } })));
    for (const object of shares.filter((share) => share.state !== 'revoked')) items.push({ kind: 'share', object });
  }
  for (const object of imports) items.push({ kind: 'import', object });
  for (const object of streamShares) items.push({ kind: 'stream_share', object });
  for (const object of revocations) items.push({ kind: 'user_revocation', object });
  return items;
}

/** The whole account as one configuration with its imports. */
export function WholeAccount({ account, project }: { account: Account; project: Project }) {
  const [text, setText] = useState<string | null>(null);
  const [busy, setBusy] = useState(false);
  const [error, setError] = useState<unknown>(null);
  const open = async () => {
    setBusy(true);
    setError(null);
    try {
      const made = renderAll(await gather(account, project));
      setText([...made.map((one) => one.resource), ...made.map((one) => one.importBlock)].join('\n'));
    } catch (failure) {
      setError(failure);
      setText('');
    } finally {
      setBusy(false);
    }
  };
  return (
    <>
      <Button className="copy-as" blocked={busy ? 'The account is being read.' : null} onClick={() => void open()}>
        {busy ? 'Reading the account' : 'All of it as Terraform'}
      </Button>
      {text !== null ? (
        <Dialog
          opened
          onClose={() => setText(null)}
          title={
            <>
              Terraform for all of <span className="mono">{account.name}</span>
            </>
          }
          lead="Project, account, groups, users, MQTT devices and settings, streams, consumers, buckets and sharing, with the blocks that import them. Credentials are not in it: they are secrets."
          foot={
            text ? (
              <CopyButton text={text} what="Terraform">
                Copy
              </CopyButton>
            ) : null
          }
        >
          {error ? <ErrorLine error={asApiError(error)} /> : <Code text={text} language="hcl" label={`Terraform for ${account.name}`} />}
        </Dialog>
      ) : null}
    </>
  );
}
