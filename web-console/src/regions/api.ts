import { api, body } from '../api/client';
import { useAccount, useLiveInterval } from '../api/queries';
import type { components } from '../api/schema';
import type { Account, Stream } from '../api/types';
import { useQuery } from '../api/use-query';
import { useWrite } from '../api/use-write';

type Schemas = components['schemas'];
export type Region = Schemas['Region'];
export type MirrorOrigin = Schemas['MirrorOrigin'];
export type RegionChange = Pick<Schemas['AccountPatch'], 'home_region' | 'regions'>;

/** The queries that a change of a stream's role outdates. */
export const STREAMS = [
  'streams',
  'stream',
  'stream-summaries',
  'consumers',
  'kv',
  'kv-bucket',
  'object-bucket',
  'cluster',
  'account',
  'account-failover',
];
const MERGE_PATCH = { 'Content-Type': 'application/merge-patch+json' };
const STREAM_PATH = '/v1/accounts/{account}/streams/{stream}';
const MIRROR_PATH = '/v1/accounts/{account}/streams/{mirror}';

/** The service's regions; none while they are not known. Their health is read again only where there are several. */
export function useRegions(): Region[] {
  const live = useLiveInterval();
  const query = useQuery({
    queryKey: ['regions'],
    queryFn: async () => body(await api.GET('/v1/regions')).data,
    refetchInterval: ({ state }) => (state.data?.length === 1 ? false : live),
  });
  return query.data ?? [];
}

/** The names of the regions in which an account is open, its home first. */
export function useOpenRegions(account: string): string[] {
  return useAccount(account).data?.regions ?? [];
}

export function useChangeRegions(account: Account) {
  return useWrite({
    changes: ['account', 'tree', 'connect-info'],
    send: (change: RegionChange) =>
      api.PATCH('/v1/accounts/{account}', {
        params: { path: { account: account.id }, header: { 'If-Match': account.etag } },
        body: change,
        headers: MERGE_PATCH,
      }),
  });
}

const mirrorPathOf = (mirror: Stream) => ({ account: mirror.account_id, mirror: mirror.name });
const pathOf = (stream: Stream) => ({ account: stream.account_id, stream: stream.name });

export function useCreateMirror(origin: Stream) {
  return useWrite({
    changes: STREAMS,
    send: (mirror: Schemas['RegionMirrorCreate'], header) =>
      api.POST(`${STREAM_PATH}/actions/mirror`, { params: { path: pathOf(origin), header }, body: mirror }),
  });
}

export function useEnableFailover(mirror: Stream) {
  return useWrite({
    changes: STREAMS,
    send: () =>
      api.PATCH(STREAM_PATH, {
        params: { path: pathOf(mirror), header: { 'If-Match': mirror.etag } },
        body: { metadata: { 'penstock.failover': 'true' } },
        headers: MERGE_PATCH,
      }),
  });
}

/** Read every two seconds, because a person is about to decide by it. */
export function useMirrorOrigin(mirror: Stream) {
  return useQuery({
    queryKey: ['mirror-origin', mirror.account_id, mirror.name],
    queryFn: async () => body(await api.GET(`${MIRROR_PATH}/origin`, { params: { path: mirrorPathOf(mirror) } })),
    refetchInterval: 2_000,
    gcTime: 0,
  });
}

export function useTakeOver(mirror: Stream) {
  return useWrite({
    changes: STREAMS,
    send: async ({ subjects, planned }: { subjects: string[]; planned: boolean | undefined }, header) =>
      body(
        await api.POST(`${MIRROR_PATH}/actions/promote`, {
          params: { path: mirrorPathOf(mirror), header },
          body: { ...(subjects.length ? { subjects } : {}), ...(planned === undefined ? {} : { planned }) },
        }),
      ),
  });
}

/** What failing back would do, from a dry run. */
export function useFailbackPlan(stream: Stream) {
  return useQuery({
    queryKey: ['failback-plan', stream.account_id, stream.name],
    queryFn: async () =>
      body(
        await api.POST(`${STREAM_PATH}/actions/fail-back`, {
          params: { path: pathOf(stream), query: { dry_run: true } },
        }),
      ),
    gcTime: 0,
  });
}

export function useFailBack(stream: Stream) {
  return useWrite({
    changes: [...STREAMS, 'operations'],
    send: (_: undefined, header) =>
      api.POST(`${STREAM_PATH}/actions/fail-back`, { params: { path: pathOf(stream), header } }),
  });
}

export function useRepublish(stream: Stream) {
  return useWrite({
    changes: [...STREAMS, 'operations'],
    send: (_: undefined, header) =>
      api.POST(`${STREAM_PATH}/actions/republish-uncopied`, { params: { path: pathOf(stream), header } }),
  });
}

/** One region's stream of a name that two regions have. */
export function useCopy(stream: Stream, region: string) {
  return useQuery({
    queryKey: ['stream', stream.account_id, stream.name, 'in', region],
    queryFn: async () => body(await api.GET(STREAM_PATH, { params: { path: pathOf(stream), query: { region } } })),
  });
}

/** Deletes one region's stream for good. The person has typed its name, so its protection is taken off first. */
export function useDeleteCopy() {
  return useWrite({
    changes: STREAMS,
    send: async (copy: Stream) => {
      const params = { path: pathOf(copy), query: { region: copy.region ?? '' }, header: { 'If-Match': copy.etag } };
      if (copy.deletion_protection) {
        const change = { params, body: { deletion_protection: false }, headers: MERGE_PATCH };
        params.header['If-Match'] = (body(await api.PATCH(STREAM_PATH, change)) as Stream).etag;
      }
      await api.DELETE(STREAM_PATH, { params: { ...params, query: { ...params.query, permanent: true } } });
    },
  });
}
