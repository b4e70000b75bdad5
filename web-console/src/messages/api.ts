import type { StreamSearch } from './search';
import { api, body } from '../api/client';
import { useLiveInterval } from '../api/queries';
import type { components } from '../api/schema';
import { useScan } from '../api/use-scan';
import type { OpenTail } from '../api/use-tail';

/** A message of a subject or a stream. Only a stream's can be decoded. */
export type LiveMessage = components['schemas']['LiveMessage'];
export type MessagePage = components['schemas']['MessagePage'];
export type MessageSend = components['schemas']['MessageSend'];
export type PublishResult = components['schemas']['PublishResult'];
export type RequestResult = components['schemas']['RequestResult'];
export type ExportFormat = 'ndjson' | 'csv';

export const MESSAGES_A_PAGE = 25;
export const MAX_EXPORT_MESSAGES = 100_000;
export const MAX_EXPORT_BYTES = 200_000_000;

type Filters = Pick<StreamSearch, 'subject' | 'q' | 'cel'>;

/** Lines and files are not JSON. */
export const ANY_TYPE = { Accept: '*/*' };

function filterQuery({ subject, q, cel }: Filters) {
  return { ...(subject ? { subject } : {}), ...(q ? (cel ? { expression: q } : { text: q }) : {}) };
}

/** The messages that the address chooses, without saying from which end. */
export function rangeQuery(search: StreamSearch) {
  return {
    ...filterQuery(search),
    ...(search.from === 'sequence' && search.seq ? { start_seq: search.seq } : {}),
    ...(search.from === 'time' && search.time ? { start_time: search.time } : {}),
    ...(search.from === 'subjects' ? { last_per_subject: true } : {}),
  };
}

export const isNewestFirst = ({ from }: StreamSearch): boolean => from === undefined || from === 'subjects';
export const isSearch = ({ from, q }: StreamSearch): boolean => q !== undefined || from === 'subjects';

/** A new `run` reads it anew. */
export function useMessageList(account: string, stream: string, search: StreamSearch, run: number) {
  const live = useLiveInterval();
  const query = { ...rangeQuery(search), ...(isNewestFirst(search) ? { last: MESSAGES_A_PAGE } : {}) };
  return useScan({
    key: ['messages', account, stream, query, run],
    size: MESSAGES_A_PAGE,
    every: search.from === undefined && !isSearch(search) ? live : false,
    read: async (after, signal): Promise<MessagePage> =>
      body(
        await api.GET('/v1/accounts/{account}/streams/{stream}/messages', {
          params: {
            path: { account, stream },
            query: { ...query, 'page[size]': MESSAGES_A_PAGE, ...(after ? { 'page[after]': after } : {}) },
          },
          signal,
        }),
      ),
  });
}

export function behind(position: string | null) {
  return position === null ? {} : { start_seq: String(BigInt(position) + 1n) };
}

export function streamTail(account: string, stream: string, filters: Filters): OpenTail {
  return async (position, signal) =>
    body(
      await api.GET('/v1/accounts/{account}/streams/{stream}/messages/tail', {
        params: { path: { account, stream }, query: { ...filterQuery(filters), ...behind(position) } },
        headers: ANY_TYPE,
        parseAs: 'stream',
        signal,
      }),
    );
}

export function subjectTail(account: string, filters: Filters): OpenTail {
  return async (_, signal) =>
    body(
      await api.GET('/v1/accounts/{account}/messages/tail', {
        params: { path: { account }, query: filterQuery(filters) },
        headers: ANY_TYPE,
        parseAs: 'stream',
        signal,
      }),
    );
}

export interface Exported {
  file: Blob;
  messages: number;
  /** False when a bound of the console ended it. */
  complete: boolean;
}

interface ExportOrder {
  account: string;
  stream: string;
  search: StreamSearch;
  format: ExportFormat;
  signal: AbortSignal;
  onProgress: (messages: number) => void;
}

/** Reads the parts of an export and joins them. */
export async function exportMessages(order: ExportOrder): Promise<Exported> {
  const { account, stream, search, format, signal } = order;
  const parts: Blob[] = [];
  let messages = 0;
  let bytes = 0;
  let after: string | null = null;
  do {
    const cursor: { 'page[after]'?: string } = after ? { 'page[after]': after } : {};
    const { response } = await api.GET('/v1/accounts/{account}/streams/{stream}/messages/export', {
      params: { path: { account, stream }, query: { ...rangeQuery(search), format, ...cursor } },
      headers: ANY_TYPE,
      parseAs: 'stream',
      signal,
    });
    const part = await response.blob();
    parts.push(part);
    bytes += part.size;
    messages += Number(response.headers.get('Export-Messages'));
    after = response.headers.get('Export-Next');
    order.onProgress(messages);
  } while (after && messages < MAX_EXPORT_MESSAGES && bytes < MAX_EXPORT_BYTES);
  // Without the byte order mark, Excel does not read the file as UTF-8.
  return { file: new Blob(format === 'csv' ? ['\uFEFF', ...parts] : parts), messages, complete: after === null };
}
