import { api, body, dryBody } from '../api/client';
import type { components } from '../api/schema';
import type { Consumer } from '../api/types';
import { usePages } from '../api/use-pages';
import { useQuery } from '../api/use-query';
import { useWrite } from '../api/use-write';

const pathOf = (consumer: Consumer) => ({
  account: consumer.account_id,
  stream: consumer.stream_name,
  consumer: consumer.name,
});

export function usePendingMessages(consumer: Consumer) {
  const path = pathOf(consumer);
  return usePages(['pending', path], async (query) =>
    body(
      await api.GET('/v1/accounts/{account}/streams/{stream}/consumers/{consumer}/pending', {
        params: { path, query },
      }),
    ),
  );
}

export type MoveTarget = components['schemas']['ResetRequest'];

const RESET = '/v1/accounts/{account}/streams/{stream}/consumers/{consumer}/actions/reset';

async function countMove(consumer: Consumer, target: MoveTarget) {
  return dryBody(await api.POST(RESET, { params: { path: pathOf(consumer), query: { dry_run: true } }, body: target }));
}

/** Counted once for each target, so that the figures do not change under the user's click. */
export function useMovePreview(consumer: Consumer, target: MoveTarget | null) {
  const path = pathOf(consumer);
  return useQuery({
    queryKey: ['move-preview', path, target],
    enabled: target !== null,
    gcTime: 0,
    staleTime: Infinity,
    queryFn: () => countMove(consumer, target ?? {}),
  });
}

/** A working consumer can pass the target after the count. A move that was to repeat nothing is then left out. */
export function useMove(consumer: Consumer) {
  return useWrite({
    changes: ['consumer', 'consumers', 'pending', 'stream'],
    send: async ({ target, repeats }: { target: MoveTarget; repeats: boolean }, header) => {
      if (!repeats && (await countMove(consumer, target)).move?.repeated !== '0') return 'passed';
      await api.POST(RESET, { params: { path: pathOf(consumer), header }, body: target });
      return 'moved';
    },
  });
}

export function useUnpin(consumer: Consumer) {
  return useWrite({
    changes: ['consumer', 'consumers'],
    send: (group: string, header) =>
      api.POST('/v1/accounts/{account}/streams/{stream}/consumers/{consumer}/actions/unpin', {
        params: { path: pathOf(consumer), header },
        body: { group },
      }),
  });
}
