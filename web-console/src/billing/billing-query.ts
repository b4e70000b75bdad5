import { body } from '../api/client';
import { useLiveInterval } from '../api/queries';
import { useInfiniteQuery, useQuery } from '../api/use-query';

// Billing rates the month for many of its answers, and they change slowly.
const LEAST_INTERVAL = 30_000;

function useOptions(key: readonly unknown[]) {
  const live = useLiveInterval();
  return {
    queryKey: ['billing', ...key],
    meta: { billing: true },
    refetchInterval: (query: { state: { error: unknown } }) =>
      live === false || query.state.error ? live : Math.max(live, LEAST_INTERVAL),
  };
}

/** A read that the billing service answers. `refresh('billing')` repeats all of them. */
export function useBillingQuery<T>(key: readonly unknown[], read: () => Promise<{ data?: T }>, enabled = true) {
  return useQuery({ ...useOptions(key), queryFn: async () => body(await read()) as T, enabled });
}

interface Page<T> {
  data: T[];
  page: { next: string | null };
}

interface PageQuery {
  'page[size]': number;
  'page[after]'?: string;
}

/** A list that is read a page at a time; `data` holds the rows of all pages so far. */
export function useBillingList<T>(
  key: readonly unknown[],
  read: (page: PageQuery) => Promise<{ data?: Page<T> }>,
  size = 50,
) {
  return useInfiniteQuery({
    ...useOptions(key),
    initialPageParam: undefined as string | undefined,
    queryFn: async ({ pageParam }) => body(await read({ 'page[size]': size, 'page[after]': pageParam })) as Page<T>,
    getNextPageParam: (last) => last.page.next,
    select: ({ pages }) => pages.flatMap((page) => page.data),
  });
}
