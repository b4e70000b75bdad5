import { api, dryBody } from '../api/client';
import type { KvBucket, ObjectBucket } from '../api/types';
import { bytes, plural } from '../lib/format';
import type { BulkAction } from '../ui/selection/action';
import { deletionPlan, FOR_GOOD, PROTECTED } from '../streams/bulk-actions';
import { type Kind, KINDS } from './kinds';

export function deleteBuckets(
  account: string,
  kind: Kind,
  denied: string | null,
  permanent: boolean,
): BulkAction<KvBucket | ObjectBucket> {
  const route = `/v1/accounts/{account}/${KINDS[kind].path}/{bucket}` as const;
  return {
    verb: permanent ? 'Permanently delete' : 'Delete',
    kind: 'destructive',
    denied,
    consequence: permanent
      ? FOR_GOOD
      : 'Applications can no longer open them or write to them. A bucket that has contents can be restored under Settings. Meanwhile it keeps its name and counts towards the limits.',
    check: async (bucket) => {
      if (bucket.deletion_protection) return PROTECTED;
      const query = permanent ? { permanent } : {};
      const params = { path: { account, bucket: bucket.name }, query, header: { 'If-Match': bucket.etag } };
      const { affected, restorable_until: until } = dryBody(
        await api.DELETE(route, { params: { ...params, query: { ...query, dry_run: true } } }),
      );
      const values =
        'values' in bucket
          ? `${plural(Number(affected.entries ?? affected.messages ?? bucket.values), 'value')}, `
          : '';
      return {
        ...(await deletionPlan(
          account,
          bucket.stream_name,
          values + bytes(affected.bytes ?? bucket.bytes),
          Boolean(until),
        )),
        managed: Boolean(bucket.managed_fields?.length),
        run: () => api.DELETE(route, { params }).then(() => 'Deleted.'),
      };
    },
  };
}
