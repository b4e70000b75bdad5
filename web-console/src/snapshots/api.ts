import { api, body } from '../api/client';
import { useLiveInterval } from '../api/queries';
import type { components } from '../api/schema';
import { useQuery } from '../api/use-query';
import { useWrite } from '../api/use-write';

export type Snapshot = components['schemas']['StreamSnapshot'];
export type SnapshotCreate = components['schemas']['StreamSnapshotCreate'];
export type RestoreRequest = components['schemas']['SnapshotRestoreRequest'];

const CHANGES = ['snapshots', 'account'];
const WHILE_WORKING_MS = 1_000;

const isWorking = (snapshot: Snapshot) => snapshot.state === 'creating' || snapshot.restore?.state === 'running';

/** Newest first. One page holds all that an account may have. */
export function useSnapshots(account: string) {
  const live = useLiveInterval();
  return useQuery({
    queryKey: ['snapshots', account],
    queryFn: async () =>
      body(await api.GET('/v1/accounts/{account}/snapshots', { params: { path: { account } } })).data.toReversed(),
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

export function useDeleteSnapshot(snapshot: Snapshot) {
  return useWrite({
    changes: CHANGES,
    send: () => api.DELETE('/v1/accounts/{account}/snapshots/{snapshot}', { params: { path: pathOf(snapshot) } }),
  });
}
