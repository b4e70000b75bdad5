import { queryOptions, useQueries } from '@tanstack/react-query';
import { asApiError } from '../api/error';
import { usePrincipal } from '../api/resources';
import { useDebounced } from '../lib/use-debounced';
import { useHere } from './here';
import { type Named, type Source, SOURCES } from './palette-sources';
import { denied } from './permissions';

const PAGE_SIZE = 500;

export const namedId = ({ kind, name, detail }: Named) => JSON.stringify([kind, name, detail]);

/** Reads one page of each list. Only a longer list is read again, for the last word, after a pause in the typing. */
export function useNamedObjects(typed: string) {
  const { account, org, project } = useHere();
  const principal = usePrincipal().data;
  const lastWord =
    typed
      .trim()
      .split(/[\s/]+/)
      .at(-1) ?? '';
  const word = useDebounced(lastWord, 250);
  const sources = SOURCES.filter(({ needs }) => !needs || !denied(principal, org.id, project.id, needs));
  const page = ({ what, needs, filter, read }: Source, text = '') =>
    queryOptions({
      queryKey: ['palette', account.id, what, text],
      queryFn: () =>
        read({
          params: {
            path: { account: account.id, org: org.id },
            query: { 'page[size]': PAGE_SIZE, ...(filter && text ? { [filter]: text } : {}) },
          },
        }),
      meta: { billing: needs === 'billing:read' },
      retry: false,
      refetchOnWindowFocus: false,
    });
  const first = useQueries({ queries: sources.map((source) => page(source)) });
  const long = sources.filter(({ filter }, at) => filter && first[at]?.data?.more);
  const searched = useQueries({ queries: word ? long.map((source) => page(source, word)) : [] });
  const reads = [...first, ...searched];
  const incomplete = sources.filter((source, at) => {
    const read = (source.filter === 'filter[name]' ? undefined : searched[long.indexOf(source)]) ?? first[at];
    return read?.error ? asApiError(read.error).status !== 403 : read?.data?.more;
  });
  return {
    objects: [...new Map(reads.flatMap(({ data }) => data?.objects ?? []).map((one) => [namedId(one), one])).values()],
    searching: reads.some(({ isFetching }) => isFetching) || (long.length > 0 && word !== lastWord),
    incomplete: incomplete.map(({ what }) => what),
  };
}
