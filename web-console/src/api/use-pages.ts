import { useMemo } from 'react';
import { filledPage, type Page, type PageQuery } from './filled-page';
import { useLiveInterval } from './queries';
import { useInfiniteQuery } from './use-query';

export const ROWS_A_PAGE = 25;

/** A live list that is read page by page. `data` is the rows of all pages read so far. */
export function usePages<Row>(key: readonly unknown[], read: (query: PageQuery) => Promise<Page<Row>>) {
  const refetchInterval = useLiveInterval();
  const query = useInfiniteQuery({
    queryKey: key,
    initialPageParam: null as string | null,
    queryFn: ({ pageParam }) =>
      filledPage(ROWS_A_PAGE, (page) => read({ ...(pageParam ? { 'page[after]': pageParam } : {}), ...page })),
    getNextPageParam: (last) => last.page.next,
    refetchInterval,
  });
  const rows = useMemo(() => query.data?.pages.flatMap((page) => page.data), [query.data]);
  return { ...query, data: rows };
}
