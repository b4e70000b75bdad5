import { api, body } from '../api/client';
import { type ApiError, fromProblem, offline } from '../api/error';
import type { components } from '../api/schema';
import type { Problem } from '../api/types';
import { useQuery } from '../api/use-query';

export type AccountImport = components['schemas']['AccountImport'];
export type ImportedStream = components['schemas']['ImportedStream'];

export const dataUrl = (account: string) => `/v1/accounts/${account}/data`;

/** It fails when the export would be refused, which a download link cannot show. */
export function useDataSummary(account: string) {
  return useQuery({
    queryKey: ['data-summary', account],
    staleTime: 0,
    queryFn: async () => body(await api.GET('/v1/accounts/{account}/data/summary', { params: { path: { account } } })),
  });
}

interface Upload {
  account: string;
  file: Blob;
  /** Empty keeps each stream's own number. */
  replicas: string;
  csrf: string;
  signal: AbortSignal;
  onProgress: (bytes: number) => void;
}

/** By XMLHttpRequest, since fetch does not tell how much it has sent. */
export function importFile({ account, file, replicas, csrf, signal, onProgress }: Upload): Promise<AccountImport> {
  return new Promise((resolve, reject) => {
    const request = new XMLHttpRequest();
    request.open('POST', dataUrl(account) + (replicas ? `?replicas=${replicas}` : ''));
    request.responseType = 'json';
    request.setRequestHeader('Content-Type', 'application/octet-stream');
    request.setRequestHeader('X-CSRF-Token', csrf);
    request.upload.onprogress = (event) => onProgress(event.loaded);
    request.onload = () =>
      request.status === 200 && request.response
        ? resolve(request.response as AccountImport)
        : reject(fromProblem(request.status, request.response as Problem | null, null));
    request.onerror = () => reject(offline());
    request.onabort = () => reject(new DOMException('The import was stopped.', 'AbortError'));
    signal.addEventListener('abort', () => request.abort());
    request.send(file);
  });
}

/** What an import had done when it failed. */
export function streamsBefore(error: ApiError | null): ImportedStream[] {
  return (error?.problem?.params?.streams as ImportedStream[] | undefined) ?? [];
}
