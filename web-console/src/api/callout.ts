import { api, body } from './client';
import { asApiError } from './error';
import { useLiveInterval } from './queries';
import type { components } from './schema';
import { useQuery } from './use-query';

export type AuthCallout = components['schemas']['AuthCallout'];

/** The account's auth callout, or null while it is off. */
export async function readCallout(account: string): Promise<AuthCallout | null> {
  try {
    return body(await api.GET('/v1/accounts/{account}/auth-callout', { params: { path: { account } } }));
  } catch (error) {
    if (asApiError(error).status === 404) return null;
    throw error;
  }
}

export function useCallout(account: string) {
  const live = useLiveInterval();
  return useQuery({
    queryKey: ['callout', account],
    queryFn: () => readCallout(account),
    refetchInterval: ({ state }) => (state.data === null ? false : live),
  });
}
