import { api, body } from '../api/client';
import { useLiveInterval } from '../api/queries';
import type { components } from '../api/schema';
import { useQuery } from '../api/use-query';
import { useWrite } from '../api/use-write';
import { STREAMS } from './api';

type Schemas = components['schemas'];
export type AccountFailover = Schemas['AccountFailover'];
export type FailoverStream = Schemas['FailoverStream'];
export type FailoverPlan = Schemas['FailoverPlan'];
export type Operation = Schemas['Operation'];

/** One of the account's three actions, with its body. */
export type FailoverRequest =
  | { action: 'mirror'; body: { region: string } }
  | { action: 'switch'; body: { region: string; planned?: boolean } }
  | { action: 'return'; body: { republish?: boolean } };
export type FailoverAction = FailoverRequest['action'];

const ACCOUNT = '/v1/accounts/{account}';
const PROGRESS_INTERVAL_MS = 1_000;

export const isRunning = ({ state }: Operation): boolean => state !== 'succeeded' && state !== 'failed';

/** A running operation is followed even while refreshing is off. */
export function useAccountFailover(account: string) {
  const live = useLiveInterval();
  return useQuery({
    queryKey: ['account-failover', account],
    queryFn: async () => body(await api.GET(`${ACCOUNT}/failover`, { params: { path: { account } } })),
    refetchInterval: ({ state: { data } }) =>
      data?.operation && isRunning(data.operation) ? PROGRESS_INTERVAL_MS : live,
  });
}

interface Options {
  query?: { dry_run: true };
  header?: { 'Idempotency-Key': string };
}

async function send(account: string, request: FailoverRequest, options: Options): Promise<FailoverPlan> {
  const params = { path: { account }, ...options };
  switch (request.action) {
    case 'mirror':
      return body(await api.POST(`${ACCOUNT}/actions/mirror`, { params, body: request.body }));
    case 'switch':
      return body(await api.POST(`${ACCOUNT}/actions/switch`, { params, body: request.body }));
    case 'return':
      return body(await api.POST(`${ACCOUNT}/actions/return`, { params, body: request.body }));
  }
}

/** What the request would do, from a dry run. */
export function useFailoverPlan(account: string, request: FailoverRequest) {
  return useQuery({
    queryKey: ['failover-plan', account, request],
    queryFn: () => send(account, request, { query: { dry_run: true } }),
    gcTime: 0,
  });
}

export function useFailoverAction(account: string) {
  return useWrite({
    changes: [...STREAMS, 'operations'],
    send: (request: FailoverRequest, header) => send(account, request, { header }),
  });
}

export function useStopMirroring(account: string) {
  return useWrite({
    changes: ['account-failover'],
    send: () => api.DELETE(`${ACCOUNT}/failover`, { params: { path: { account } } }),
  });
}

/** The reachable regions that hold a standby, with the account's standby region first. */
export function switchTargets({ streams, standby_region, missing_regions }: AccountFailover): string[] {
  const held = new Set(streams.flatMap(({ standbys }) => standbys.map(({ region }) => region)));
  return [...held]
    .filter((region) => !missing_regions.includes(region))
    .sort((a, b) => Number(b === standby_region) - Number(a === standby_region));
}
