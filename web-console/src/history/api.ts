import { keepPreviousData } from '@tanstack/react-query';
import { api, body } from '../api/client';
import { useLiveInterval } from '../api/queries';
import type { components } from '../api/schema';
import { useQuery } from '../api/use-query';
import type { Period } from './period';

export type MetricHistory = components['schemas']['MetricHistory'];

/** The account itself without a stream. */
export interface Subject {
  account: string;
  stream?: string | undefined;
  consumer?: string | undefined;
}

/** A step is a minute at least, so charts are read less often than other live values. */
const LEAST_INTERVAL_MS = 15_000;

/** The API takes any length, not only those of the picker. */
type Asked = Period | { range: string };

async function read({ account, stream, consumer }: Subject, query: Asked): Promise<MetricHistory> {
  if (stream === undefined) {
    return body(await api.GET('/v1/accounts/{account}/metrics', { params: { path: { account }, query } }));
  }
  if (consumer === undefined) {
    const params = { path: { account, stream }, query };
    return body(await api.GET('/v1/accounts/{account}/metrics/streams/{stream}', { params }));
  }
  const params = { path: { account, stream, consumer }, query };
  return body(await api.GET('/v1/accounts/{account}/metrics/streams/{stream}/consumers/{consumer}', { params }));
}

export function useHistory(subject: Subject, period: Asked) {
  const live = useLiveInterval();
  return useQuery({
    queryKey: ['metrics', subject, period],
    queryFn: () => read(subject, period),
    refetchInterval: live && 'range' in period ? Math.max(live, LEAST_INTERVAL_MS) : false,
    placeholderData: keepPreviousData,
  });
}
