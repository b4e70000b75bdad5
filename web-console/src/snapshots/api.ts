import { api, body } from '../api/client';
import { useLiveInterval } from '../api/queries';
import type { components } from '../api/schema';
import { useQuery } from '../api/use-query';
import { useWrite } from '../api/use-write';

export type Snapshot = components['schemas']['StreamSnapshot'];
export type SnapshotCreate = components['schemas']['StreamSnapshotCreate'];
export type RestoreRequest = components['schemas']['SnapshotRestoreRequest'];
export type Schedule = components['schemas']['SnapshotSchedule'];
export type ScheduleSettings = Omit<components['schemas']['SnapshotScheduleCreate'], 'stream'>;

const CHANGES = ['snapshots', 'snapshot-schedules', 'account'];
const WHILE_WORKING_MS = 1_000;

const isWorking = (snapshot: Snapshot) => snapshot.state === 'creating' || snapshot.restore?.state === 'running';

/** Newest first. One page holds all that an account may have. */
export function useSnapshots(account: string) {
  const live = useLiveInterval();
  return useQuery({
    queryKey: ['snapshots', account],
    queryFn: async () =>
      body(
        await api.GET('/v1/accounts/{account}/snapshots', {
          params: { path: { account }, query: { 'page[size]': 200 } },
        }),
      ).data.toReversed(),
    refetchInterval: (query) => (query.state.data?.some(isWorking) ? WHILE_WORKING_MS : live),
  });
}

export function useTakeSnapshot(account: string) {
  return useWrite({
    changes: CHANGES,
    send: (snapshot: SnapshotCreate, header) =>
      api.POST('/v1/accounts/{account}/snapshots', { params: { path: { account }, header }, body: snapshot }),
  });
}

const pathOf = (snapshot: Snapshot) => ({ account: snapshot.account_id, snapshot: snapshot.id });

export function useRestoreSnapshot(snapshot: Snapshot) {
  return useWrite({
    changes: CHANGES,
    send: (request: RestoreRequest, header) =>
      api.POST('/v1/accounts/{account}/snapshots/{snapshot}/actions/restore', {
        params: { path: pathOf(snapshot), header },
        body: request,
      }),
  });
}

export const contentUrl = (snapshot: Snapshot) =>
  `/v1/accounts/${snapshot.account_id}/snapshots/${snapshot.id}/content`;

/** The bucket that a stream holds, if any. */
export const bucketOf = (stream: string) => /^(?:KV|OBJ)_([\w-]+)$/.exec(stream)?.[1];

export function useDeleteSnapshot(snapshot: Snapshot) {
  return useWrite({
    changes: CHANGES,
    send: () => api.DELETE('/v1/accounts/{account}/snapshots/{snapshot}', { params: { path: pathOf(snapshot) } }),
  });
}

const MERGE_PATCH = { 'Content-Type': 'application/merge-patch+json' };
const SCHEDULES = '/v1/accounts/{account}/snapshot-schedules';

export function useSchedules(account: string) {
  return useQuery({
    queryKey: ['snapshot-schedules', account],
    queryFn: async () => body(await api.GET(SCHEDULES, { params: { path: { account } } })).data,
    refetchInterval: useLiveInterval(),
  });
}

/** Creates the stream's schedule, or changes the version with this tag. */
export function useSaveSchedule(account: string, stream: string, etag: string | undefined) {
  return useWrite({
    changes: CHANGES,
    send: async (settings: ScheduleSettings, header) => {
      if (etag) {
        const params = { path: { account, stream }, header: { 'If-Match': etag } };
        await api.PATCH(`${SCHEDULES}/{stream}`, { params, body: settings, headers: MERGE_PATCH });
      } else {
        await api.POST(SCHEDULES, { params: { path: { account }, header }, body: { stream, ...settings } });
      }
    },
  });
}

export function useDeleteSchedule({ account_id: account, stream }: Schedule) {
  return useWrite({
    changes: CHANGES,
    send: () => api.DELETE(`${SCHEDULES}/{stream}`, { params: { path: { account, stream } } }),
  });
}
