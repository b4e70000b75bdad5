import { api, dryBody } from '../api/client';
import type { Consumer } from '../api/types';
import { useQuery } from '../api/use-query';
import { removalOf } from '../lib/removal';

/** What the broker would stop, asked when the dialog opens; until it answers, what the page knows. */
export function useDeleteImpact(account: string, consumer: Consumer, asked: boolean) {
  const query = useQuery({
    queryKey: ['delete-impact', account, consumer.stream_name, consumer.name, consumer.etag],
    enabled: asked,
    staleTime: 0,
    queryFn: async () =>
      dryBody(
        await api.DELETE('/v1/accounts/{account}/streams/{stream}/consumers/{consumer}', {
          params: {
            path: { account, stream: consumer.stream_name, consumer: consumer.name },
            header: { 'If-Match': consumer.etag },
            query: { dry_run: true },
          },
        }),
      ),
  });
  return { ...(query.data?.affected ?? consumer), removal: query.data ? removalOf(query.data) : null };
}
