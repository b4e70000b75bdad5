import { keepPreviousData } from '@tanstack/react-query';
import { useMemo } from 'react';
import { api, body } from './client';
import { useLiveInterval } from './queries';
import type { components, operations } from './schema';
import { useInfiniteQuery, useQuery } from './use-query';

type S = components['schemas'];

export type Health = S['Health'];
export type SampleInfo = S['SampleInfo'];
export type StreamSummary = S['StreamSummary'];
export type ConsumerSummary = S['ConsumerSummary'];
export type AccountOverview = S['AccountOverview'];
export type StreamQuery = NonNullable<operations['listStreamSummaries']['parameters']['query']>;
export type ConsumerQuery = NonNullable<operations['listConsumerSummaries']['parameters']['query']>;

export const consumerId = (consumer: ConsumerSummary) => `${consumer.stream_name}/${consumer.name}`;

/**
 * A live list that the server filters and sorts. `data` has the rows of all pages read so far, each once, and `first` the
 * figures that come with the first page. The old rows stay while those of another filter are read.
 */
function useSummaries<Page extends { data: unknown[]; page: { next: string | null } }>(
  key: readonly unknown[],
  id: (row: Page['data'][number]) => string,
  read: (cursor: { 'page[after]'?: string }) => Promise<Page>,
) {
  const query = useInfiniteQuery({
    queryKey: key,
    initialPageParam: null as string | null,
    queryFn: ({ pageParam }) => read(pageParam ? { 'page[after]': pageParam } : {}),
    getNextPageParam: (last) => last.page.next,
    refetchInterval: useLiveInterval(),
    placeholderData: keepPreviousData,
  });
  const pages = query.data?.pages;
  const rows = useMemo(() => {
    const all = pages?.flatMap((page): Page['data'][number][] => page.data);
    return all && [...new Map(all.map((row) => [id(row), row])).values()];
  }, [pages, id]);
  return { ...query, data: rows, first: pages?.[0] };
}

export const streamId = (stream: StreamSummary) => stream.name;

export function useStreamSummaries(account: string, query: StreamQuery) {
  return useSummaries<S['StreamSummaryPage']>(['streams', account, 'summaries', query], streamId, async (cursor) =>
    body(
      await api.GET('/v1/accounts/{account}/stream-summaries', {
        params: { path: { account }, query: { ...query, ...cursor } },
      }),
    ),
  );
}

export function useConsumerSummaries(account: string, query: ConsumerQuery) {
  return useSummaries<S['ConsumerSummaryPage']>(['consumers', account, query], consumerId, async (cursor) =>
    body(
      await api.GET('/v1/accounts/{account}/consumers', {
        params: { path: { account }, query: { ...query, ...cursor } },
      }),
    ),
  );
}

export function useOverview(account: string) {
  return useQuery({
    queryKey: ['streams', account, 'overview', {}],
    queryFn: async () => body(await api.GET('/v1/accounts/{account}/overview', { params: { path: { account } } })),
    refetchInterval: useLiveInterval(),
  });
}

/** The server's verdict on a stream, its consumers included. */
export function useStreamHealth(account: string, stream: string): Health | undefined {
  return useQuery({
    queryKey: ['stream', account, stream, 'summary'],
    queryFn: async () =>
      body(
        await api.GET('/v1/accounts/{account}/stream-summaries/{stream}', { params: { path: { account, stream } } }),
      ),
    refetchInterval: useLiveInterval(),
  }).data?.health;
}
