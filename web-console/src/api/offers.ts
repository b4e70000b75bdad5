import { api, body } from './client';
import { ALL } from './resources';
import type { Offer } from './types';
import { useQuery } from './use-query';

const INTERVAL_MS = 60_000;

/** An accepted offer brings nothing until it is imported. */
export const isWaiting = ({ state, import_count: imports }: Offer): boolean =>
  state === 'offered' || (state === 'accepted' && imports === 0);

/** How many offers of subjects and streams wait for the account. It shares its answers with the page that lists them. */
export function useWaitingOffers(account: string, enabled: boolean): number {
  const params = { path: { account }, query: ALL };
  const rarely = { enabled, refetchInterval: INTERVAL_MS, staleTime: INTERVAL_MS };
  const subjects = useQuery({
    ...rarely,
    queryKey: ['offers', account],
    queryFn: async () => body(await api.GET('/v1/accounts/{account}/offers', { params })).data,
  });
  const streams = useQuery({
    ...rarely,
    queryKey: ['stream-offers', account],
    queryFn: async () => body(await api.GET('/v1/accounts/{account}/stream-offers', { params })).data,
  });
  return [
    ...(subjects.data ?? []).filter(isWaiting),
    ...(streams.data ?? []).filter(({ state }) => state === 'offered'),
  ].length;
}
