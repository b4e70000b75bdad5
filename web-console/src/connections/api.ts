import { keepPreviousData, skipToken } from '@tanstack/react-query';
import { useMemo } from 'react';
import { api, body } from '../api/client';
import { useLiveInterval } from '../api/queries';
import type { components, operations } from '../api/schema';
import { useInfiniteQuery, useQuery } from '../api/use-query';
import { useWrite } from '../api/use-write';

type S = components['schemas'];
export type Connection = S['Connection'];
export type ConnectionDetail = S['ConnectionDetail'];
export type ConnectionEvent = S['ConnectionEvent'];
export type AccessCheck = S['AccessCheck'];
export type ConnectionQuery = NonNullable<operations['listConnections']['parameters']['query']>;
export type EventQuery = NonNullable<operations['listConnectionEvents']['parameters']['query']>;
export type AccessQuery = operations['checkAccess']['parameters']['query'];

const CHANGES = ['connections', 'connection', 'connection-events', 'edge-site-status'];

interface Merged<Row> {
  data: Row[];
  page: { next: string | null };
  total: number;
  missing: string[];
}

/** A live list that the nodes answer together. A row whose sort value moves between two pages is shown once. */
function useMerged<Row extends { id: string }>(
  key: readonly unknown[],
  read: (page: { 'page[after]'?: string }) => Promise<Merged<Row>>,
) {
  const query = useInfiniteQuery({
    queryKey: key,
    initialPageParam: null as string | null,
    queryFn: ({ pageParam }) => read(pageParam ? { 'page[after]': pageParam } : {}),
    getNextPageParam: (last) => last.page.next,
    placeholderData: keepPreviousData,
    refetchInterval: useLiveInterval(),
  });
  const pages = query.data?.pages;
  const rows = useMemo(
    () => pages && [...new Map(pages.flatMap((page) => page.data).map((row) => [row.id, row])).values()],
    [pages],
  );
  return { ...query, data: rows, total: pages?.[0]?.total, missing: pages?.[0]?.missing ?? [] };
}

export function useConnections(account: string, query: ConnectionQuery) {
  return useMerged(['connections', account, query], async (page) =>
    body(
      await api.GET('/v1/accounts/{account}/connections', {
        params: { path: { account }, query: { ...query, ...page } },
      }),
    ),
  );
}

export function useConnectionEvents(account: string, query: EventQuery) {
  return useMerged(['connection-events', account, query], async (page) =>
    body(
      await api.GET('/v1/accounts/{account}/connection-events', {
        params: { path: { account }, query: { ...query, ...page } },
      }),
    ),
  );
}

export function useConnection(account: string, connection: string) {
  return useQuery({
    queryKey: ['connection', account, connection],
    queryFn: async () =>
      body(
        await api.GET('/v1/accounts/{account}/connections/{connection}', { params: { path: { account, connection } } }),
      ),
    refetchInterval: useLiveInterval(),
  });
}

export function useKick(account: string) {
  return useWrite({
    changes: CHANGES,
    send: (connection: string) =>
      api.DELETE('/v1/accounts/{account}/connections/{connection}', { params: { path: { account, connection } } }),
  });
}

export function useRevokeIssuance() {
  return useWrite({
    changes: [...CHANGES, 'users', 'issuances', 'user-issuances', 'edge-sites'],
    send: (issuance: string, header) =>
      api.POST('/v1/issuances/{issuance}/actions/revoke', { params: { path: { issuance }, header }, body: {} }),
  });
}

export function useRevokeKey(account: string) {
  return useWrite({
    changes: [...CHANGES, 'revocations'],
    send: (public_key: string, header) =>
      api.POST('/v1/accounts/{account}/revocations', { params: { path: { account }, header }, body: { public_key } }),
  });
}

/** Asks nothing while the question is null. */
export function useAccessCheck(user: string, query: AccessQuery | null) {
  return useQuery({
    queryKey: ['access', user, query],
    queryFn: query
      ? async () => body(await api.GET('/v1/users/{user}/access', { params: { path: { user }, query } }))
      : skipToken,
    refetchInterval: useLiveInterval(),
  });
}
