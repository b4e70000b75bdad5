import { type DeadLetterFilter, isRunning, type RedriveTarget } from './dead-letters';
import { big } from '../lib/format';
import { api, body, dryBody } from '../api/client';
import { filledPage } from '../api/filled-page';
import { useLiveInterval } from '../api/queries';
import type { DiscardRequest, RedriveRequest } from '../api/types';
import { usePages } from '../api/use-pages';
import { useQuery } from '../api/use-query';
import { useWrite } from '../api/use-write';

const CHANGES = ['dead-letters', 'dead-letter-consumers', 'consumer', 'consumers', 'pending', 'streams'];

interface ConsumerPath {
  account: string;
  stream: string;
  consumer: string;
}

/** Read every second while a redrive runs, whatever the refresh setting. */
export function useDeadLetterConsumers(account: string) {
  const live = useLiveInterval();
  return useQuery({
    queryKey: ['dead-letter-consumers', account],
    queryFn: () =>
      filledPage(500, async (page) => {
        const query = { ...page, 'page[size]': Math.min(100, page['page[size]']) };
        return body(
          await api.GET('/v1/accounts/{account}/dead-letter-consumers', { params: { path: { account }, query } }),
        );
      }),
    refetchInterval: ({ state }) => (state.data?.data.some((row) => isRunning(row.status?.redrive)) ? 1_000 : live),
  });
}

export function useDeadLetters(account: string, filter: DeadLetterFilter) {
  return usePages(['dead-letters', account, filter], async (page) =>
    body(
      await api.GET('/v1/accounts/{account}/dead-letters', {
        params: { path: { account }, query: { ...filter, ...page } },
      }),
    ),
  );
}

/** Finds or makes the stream that takes a consumer's dead-letter subject. */
export function useSetUpDeadLetters() {
  return useWrite({
    changes: [...CHANGES, 'account'],
    send: async (path: ConsumerPath, header) =>
      body(
        await api.POST('/v1/accounts/{account}/streams/{stream}/consumers/{consumer}/actions/set-up-dead-letters', {
          params: { path, header },
          body: {},
        }),
      ),
  });
}

export type RedriveOptions = Pick<RedriveRequest, 'rate' | 'subject'>;

function redrive(account: string, target: RedriveTarget, options: RedriveOptions, dry: boolean) {
  const { stream, consumer, sequences } = target;
  return api.POST('/v1/accounts/{account}/streams/{stream}/consumers/{consumer}/actions/redrive', {
    params: { path: { account, stream, consumer }, query: dry ? { dry_run: true } : {} },
    body: { ...(sequences ? { sequences } : { all: true }), ...options },
  });
}

/** The number of messages that the redrive would take from each target. */
export async function countRedrive(account: string, targets: readonly RedriveTarget[], options: RedriveOptions) {
  const counted = [];
  for (const target of targets) {
    const { affected, warnings } = dryBody(await redrive(account, target, options, true));
    counted.push({ target, messages: big(affected.messages), warnings });
  }
  return counted;
}

/** Starts the redrive of one consumer. A repeat is harmless: a message that was handed over is no longer there. */
export function useRedrive(account: string) {
  return useWrite({
    changes: CHANGES,
    send: async ({ target, options }: { target: RedriveTarget; options: RedriveOptions }) =>
      body(await redrive(account, target, options, false)),
  });
}

export function useCancelRedrive(path: ConsumerPath) {
  return useWrite({
    changes: CHANGES,
    send: (_: undefined, header) =>
      api.POST('/v1/accounts/{account}/streams/{stream}/consumers/{consumer}/actions/cancel-redrive', {
        params: { path, header },
      }),
  });
}

async function discard(account: string, request: DiscardRequest, dry: boolean) {
  return body(
    await api.POST('/v1/accounts/{account}/dead-letters/actions/discard', {
      params: { path: { account }, query: dry ? { dry_run: true } : {} },
      body: request,
    }),
  );
}

/** One call looks at a limited number of messages, so the count is a lower bound when `more` is true. */
export function useDiscardCount(account: string, requests: readonly DiscardRequest[]) {
  return useQuery({
    queryKey: ['discard-dry-run', account, requests],
    gcTime: 0,
    retry: false,
    queryFn: async () => {
      const answers = await Promise.all(requests.map((request) => discard(account, request, true)));
      return {
        messages: answers.reduce((sum, answer) => sum + big(answer.discarded), 0n),
        more: answers.some((answer) => answer.next_seq !== null),
      };
    },
  });
}

/** `onProgress` gets the number discarded so far. */
export function useDiscard(account: string, onProgress: (discarded: bigint) => void) {
  return useWrite({
    changes: CHANGES,
    send: async (requests: readonly DiscardRequest[]) => {
      let discarded = 0n;
      for (const request of requests) {
        let next: string | null = null;
        do {
          const answer = await discard(account, next ? { ...request, start_seq: next } : request, false);
          discarded += big(answer.discarded);
          onProgress(discarded);
          next = answer.next_seq;
        } while (next);
      }
      return discarded;
    },
  });
}
