import { api, body } from '../api/client';
import { ALL, useList } from '../api/resources';
import type { KvBucket, Stream, StreamOffer, StreamShare, StreamShareCreate } from '../api/types';
import { useWrite } from '../api/use-write';

const CHANGES = ['stream-shares', 'stream-offers', 'streams', 'stream', 'kv', 'kv-bucket', 'account'];
const MERGE_PATCH = { 'Content-Type': 'application/merge-patch+json' };

/** Makes a mirror an ordinary stream or bucket. A bucket has no subjects to choose. */
export async function promote(mirror: Stream | KvBucket, subjects: string[], dry: boolean): Promise<unknown> {
  const account = mirror.account_id;
  const more = { header: { 'If-Match': mirror.etag }, query: dry ? { dry_run: true } : {} };
  if ('history' in mirror) {
    const params = { path: { account, bucket: mirror.name }, ...more };
    return body(
      await api.PATCH('/v1/accounts/{account}/kv/{bucket}', { params, body: { mirror: null }, headers: MERGE_PATCH }),
    );
  }
  return body(
    await api.PATCH('/v1/accounts/{account}/streams/{stream}', {
      params: { path: { account, stream: mirror.name }, ...more },
      body: { mirror: null, ...(subjects.length ? { subjects } : {}) },
      headers: MERGE_PATCH,
    }),
  );
}

export function usePromote(mirror: Stream | KvBucket) {
  return useWrite({ changes: CHANGES, send: (subjects: string[]) => promote(mirror, subjects, false) });
}

/** Of one stream, or of the whole account. */
export function useStreamShares(account: string, stream?: string) {
  return useList(['stream-shares', account, stream], async () => {
    const params = { path: { account }, query: { ...ALL, ...(stream ? { stream } : {}) } };
    return body(await api.GET('/v1/accounts/{account}/stream-shares', { params })).data;
  });
}

export function useStreamOffers(account: string, enabled = true) {
  const params = { path: { account }, query: ALL };
  const read = async () => body(await api.GET('/v1/accounts/{account}/stream-offers', { params })).data;
  return useList(['stream-offers', account], read, enabled);
}

export function useShareStream(account: string) {
  return useWrite({
    changes: CHANGES,
    send: (share: StreamShareCreate, header) =>
      api.POST('/v1/accounts/{account}/stream-shares', { params: { path: { account }, header }, body: share }),
  });
}

export function useCarryOverStreamShare() {
  return useWrite({
    changes: CHANGES,
    send: (share: StreamShare, header) =>
      api.POST('/v1/stream-shares/{stream_share}/actions/carry-over', {
        params: { path: { stream_share: share.id }, header },
      }),
  });
}

export function useRevokeStreamShare() {
  return useWrite({
    changes: CHANGES,
    send: (share: StreamShare) =>
      api.DELETE('/v1/stream-shares/{stream_share}', {
        // The other account changes the version when it accepts, and that must not stop a revocation.
        params: { path: { stream_share: share.id }, header: { 'If-Match': '*' } },
      }),
  });
}

const pathOf = (offer: StreamOffer) => ({ account: offer.account_id, stream_share: offer.id });

/** With a name, it also makes the mirror. */
export function useAcceptStreamOffer(offer: StreamOffer) {
  return useWrite({
    changes: CHANGES,
    send: (name: string | null, header) =>
      api.POST('/v1/accounts/{account}/stream-offers/{stream_share}/actions/accept', {
        params: { path: pathOf(offer), header },
        body: name === null ? {} : { mirror: { name } },
      }),
  });
}

export function useDeclineStreamOffer() {
  return useWrite({
    changes: CHANGES,
    send: (offer: StreamOffer, header) =>
      api.POST('/v1/accounts/{account}/stream-offers/{stream_share}/actions/decline', {
        params: { path: pathOf(offer), header },
      }),
  });
}
