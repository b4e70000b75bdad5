import { makeKv } from '../access-state';
import { ACCOUNT, type Call, DRY_RUN, found, page, remove, routes } from '../call';
import { DAY, IDS, iso } from '../ids';

const kv = ({ state, params }: Call) => found(state.access.kv.get(params.bucket ?? ''));
const objects = ({ state, params }: Call) => found(state.access.objects.get(params.bucket ?? ''));

function entry(call: Call) {
  const { value, revision, at } = found(kv(call).entries.get(call.id));
  const place = { account_id: IDS.account, bucket: call.params.bucket, key: call.id, revision: String(revision) };
  return { ...place, encoding: 'utf8', value, size: value.length, created_at: at, etag: `"${revision}"` };
}

function writes(call: Call, key = '') {
  const held = kv(call).entries.get(key);
  return held ? [held, ...(held.before ?? [])] : [];
}

export const bucketsRoutes = [
  routes(`${ACCOUNT}/kv`, {
    GET: ({ state }) => page([...state.access.kv.values()].map(({ bucket }) => bucket)),
    'dry:POST': () => DRY_RUN,
    POST: ({ state, body, now }) => {
      const made = makeKv(String(body.name), body, {}, now);
      state.access.kv.set(made.bucket.name, made);
      return made.bucket;
    },
    'GET /{bucket}': (call) => kv(call).bucket,
    'dry:PATCH /{bucket}': () => DRY_RUN,
    'PATCH /{bucket}': (call) => Object.assign(kv(call).bucket, call.body),
    'dry:DELETE /{bucket}': ({ now }) => ({
      ...DRY_RUN,
      affected: { bytes: 359, entries: 5 },
      restorable_until: iso(now + 7 * DAY),
    }),
    'DELETE /{bucket}': ({ state, id }) => state.access.kv.delete(id),
    'GET /{bucket}/entries': (call) =>
      page([...kv(call).entries].map(([key, { revisions }]) => ({ key, revisions: String(revisions) }))),
    'GET /{bucket}/entries/{key}': entry,
    'PUT /{bucket}/entries/{key}': (call) => {
      const before = writes(call, call.id);
      const write = { value: String(call.body.value), revision: kv(call).next++, at: iso(call.now) };
      kv(call).entries.set(call.id, { ...write, revisions: before.length + 1, before });
      return entry(call);
    },
    'GET /{bucket}/history': (call) =>
      page(
        writes(call, call.query.key).map(({ value, revision, at }) => ({
          key: call.query.key,
          revision: String(revision),
          operation: 'put',
          time: at,
          size: value.length,
          value: { encoding: 'utf8', data: value, truncated: false },
        })),
      ),
  }),
  routes(`${ACCOUNT}/objects`, {
    GET: ({ state }) => page([...state.access.objects.values()].map(({ bucket }) => bucket)),
    'dry:POST': () => DRY_RUN,
    'GET /{bucket}': (call) => objects(call).bucket,
    'GET /{bucket}/items': (call) => page(objects(call).items),
    'DELETE /{bucket}/items/{item}': (call) =>
      remove(objects(call).items, ({ name }) => name === (call.query.name ?? call.id)),
  }),
];
