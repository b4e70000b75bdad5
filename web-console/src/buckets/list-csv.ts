import { api, body } from '../api/client';
import { listFile } from '../api/list-file';
import type { KvBucket, ObjectBucket } from '../api/types';
import type { Columns } from '../lib/csv';
import type { BucketKind } from './bucket-model';

type Bucket = KvBucket | ObjectBucket;

const COLUMNS: Columns<Bucket> = {
  name: (bucket) => bucket.name,
  description: (bucket) => bucket.description,
  storage: (bucket) => bucket.storage,
  num_replicas: (bucket) => bucket.num_replicas,
  ttl: (bucket) => bucket.ttl,
  max_bytes: (bucket) => bucket.max_bytes,
  bytes: (bucket) => bucket.bytes,
  deletion_protection: (bucket) => bucket.deletion_protection,
  created_at: (bucket) => bucket.created_at,
};

export function bucketsCsv(account: string, kind: BucketKind, keep: (bucket: Bucket) => boolean) {
  const path = { account };
  if (kind === 'kv') {
    return listFile<KvBucket>(
      async (query) => body(await api.GET('/v1/accounts/{account}/kv', { params: { path, query } })),
      { ...COLUMNS, values: (bucket) => bucket.values, history: (bucket) => bucket.history },
      keep,
    );
  }
  return listFile<ObjectBucket>(
    async (query) => body(await api.GET('/v1/accounts/{account}/objects', { params: { path, query } })),
    COLUMNS,
    keep,
  );
}
