import { api } from '../api/client';
import { useDeletedStreams } from '../api/resources';
import type { DeletedStream } from '../api/types';

/** The name without a bucket's prefix. */
export const bareName = (row: DeletedStream): string =>
  row.kind === 'stream' ? row.name : row.name.replace(/^(KV|OBJ)_/, '');

/** The deleted stream or bucket that keeps this stream name. */
export function useDeletedNamed(account: string, stream: string): DeletedStream | undefined {
  return useDeletedStreams(account).data?.find(({ name }) => name === stream);
}

export async function restoreDeleted(row: DeletedStream, key: string): Promise<void> {
  const header = { 'Idempotency-Key': key };
  const account = row.account_id;
  if (row.kind === 'stream') {
    const path = { account, stream: row.name };
    await api.POST('/v1/accounts/{account}/streams/{stream}/actions/restore', { params: { path, header } });
  } else {
    const route = `/v1/accounts/{account}/${row.kind === 'kv_bucket' ? 'kv' : 'objects'}/{bucket}` as const;
    await api.POST(`${route}/actions/restore`, { params: { path: { account, bucket: bareName(row) }, header } });
  }
}

export async function deleteForGood(row: DeletedStream): Promise<void> {
  // No living stream has this tag, so one that was restored or made anew meanwhile stays.
  const header = { 'If-Match': '"deleted"' };
  await api.DELETE('/v1/accounts/{account}/streams/{stream}', {
    params: { path: { account: row.account_id, stream: row.name }, query: { permanent: true }, header },
  });
}
