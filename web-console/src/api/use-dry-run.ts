import { useDebounced } from '../lib/use-debounced';
import { type ApiError, asApiError } from './error';
import { useQuery } from './use-query';

/** How far the dry run of a form is. */
export type DryRunState<T> =
  { state: 'none' | 'incomplete' | 'asking' } | { state: 'fits'; answer: T } | { state: 'refused'; error: ApiError };

/**
 * Asks the API, half a second after the last change, whether it would take what a form holds. `content` names the call
 * and everything that it sends; `ready` says whether there is anything to ask about.
 */
export function useDryRun<T>(
  content: unknown,
  ready: 'yes' | 'none' | 'incomplete',
  ask: () => Promise<T>,
): DryRunState<T> {
  const shown = JSON.stringify(content);
  const settled = useDebounced(shown, 500) === shown;
  const query = useQuery({
    queryKey: ['dry-run', shown],
    enabled: ready === 'yes' && settled,
    retry: false,
    staleTime: 30_000,
    gcTime: 0,
    queryFn: ask,
  });
  if (ready !== 'yes') return { state: ready };
  if (!settled || query.isFetching) return { state: 'asking' };
  if (query.error) return { state: 'refused', error: asApiError(query.error) };
  return query.data === undefined ? { state: 'asking' } : { state: 'fits', answer: query.data };
}
