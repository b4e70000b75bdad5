import { api, body } from '../api/client';
import type { components } from '../api/schema';
import { usePages } from '../api/use-pages';
import { useWrite } from '../api/use-write';

type S = components['schemas'];
export type DeadLetter = S['MqttDeadLetter'];
export type SendResult = S['MqttSendResult'];

export function useDeadLetters(account: string) {
  return usePages(['mqtt', account, 'dead-letters'], async (query) =>
    body(await api.GET('/v1/accounts/{account}/mqtt/dead-letters', { params: { path: { account }, query } })),
  );
}

/** Follows `next_seq` to the end and adds up the answers. A repeat is safe, since a sent letter is gone. */
export function useSendDeadLetters(account: string) {
  const send = async (request: S['MqttSendRequest']): Promise<SendResult> =>
    body(
      await api.POST('/v1/accounts/{account}/mqtt/dead-letters/actions/send', {
        params: { path: { account } },
        body: request,
      }),
    );
  return useWrite({
    changes: ['mqtt'],
    send: async (request: S['MqttSendRequest']) => {
      let total = await send(request);
      while (total.next_seq) {
        const next = await send({ ...request, start_seq: total.next_seq });
        total = { ...next, sent: total.sent + next.sent, refused: [...total.refused, ...next.refused] };
      }
      return total;
    },
  });
}

export function useDiscardDeadLetters(account: string) {
  return useWrite({
    changes: ['mqtt'],
    send: async (request: S['MqttDiscardRequest'], header) =>
      body(
        await api.POST('/v1/accounts/{account}/mqtt/dead-letters/actions/discard', {
          params: { path: { account }, header },
          body: request,
        }),
      ),
  });
}
