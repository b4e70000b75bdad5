import { api, body } from '../api/client';
import type { Consumer } from '../api/types';
import { usePages } from '../api/use-pages';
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
