import { sha256 } from '@noble/hashes/sha2.js';
import { toBase64 } from '../lib/payload';
import { api, body } from '../api/client';
import { asApiError, fromProblem, offline } from '../api/error';
import type { Page } from '../api/filled-page';
import { ANY_TYPE, behind } from '../messages/api';
import { useLiveInterval } from '../api/queries';
import { useList } from '../api/resources';
import type { components } from '../api/schema';
import type { KvKey, ObjectItem, Problem } from '../api/types';
import { useScan } from '../api/use-scan';
import type { OpenTail } from '../api/use-tail';

export type KvChange = components['schemas']['KvChange'];

export const MAX_UPLOAD_BYTES = 2 ** 30;

const ROWS = 50;
const MAX_CONTAINS_BYTES = 64;

/** Begins the cursors of a search's second pass. No cursor of the API has a space. */
const SECOND = 'then ';

type Read<Row> = (after: string | null) => Promise<Page<Row>>;

/** Two lists as one: the quick one first. */
async function inTwoPasses<Row>(after: string | null, first: Read<Row>, second: Read<Row>): Promise<Page<Row>> {
  if (!after?.startsWith(SECOND)) {
    const { data, page } = await first(after);
    return { data, page: { next: page.next ?? SECOND } };
  }
  const { data, page } = await second(after.slice(SECOND.length) || null);
  return { data, page: { next: page.next && SECOND + page.next } };
}

const keeping = <Row>(page: Page<Row>, keep: (row: Row) => boolean): Page<Row> => ({
  ...page,
  data: page.data.filter(keep),
});
const from = (after: string | null) => (after ? { 'page[after]': after } : {});

export const isPattern = (wanted: string): boolean => wanted.split('.').some((token) => token === '*' || token === '>');

/** All keys, those of a pattern, or those that begin with a text and then those that have it anywhere. */
export function useKeys(account: string, bucket: string, wanted: string, enabled: boolean) {
  const live = useLiveInterval();
  return useScan({
    key: ['kv-keys', account, bucket, wanted],
    size: ROWS,
    every: wanted ? false : live,
    enabled,
    read: (after, signal): Promise<Page<KvKey>> => {
      const list = async (query: object, cursor: string | null) =>
        body(
          await api.GET('/v1/accounts/{account}/kv/{bucket}/entries', {
            params: { path: { account, bucket }, query: { ...query, ...from(cursor), 'page[size]': ROWS } },
            signal,
          }),
        );
      if (!wanted || isPattern(wanted)) return list(wanted ? { filter: wanted } : {}, after);
      if (new TextEncoder().encode(wanted).length > MAX_CONTAINS_BYTES) return list({ prefix: wanted }, after);
      return inTwoPasses(
        after,
        (cursor) => list({ prefix: wanted }, cursor),
        async (cursor) => keeping(await list({ contains: wanted }, cursor), ({ key }) => !key.startsWith(wanted)),
      );
    },
  });
}

export function useKeyHistory(account: string, bucket: string, key: string) {
  return useList(
    ['kv-history', account, bucket, key],
    async () =>
      body(
        await api.GET('/v1/accounts/{account}/kv/{bucket}/history', {
          params: { path: { account, bucket }, query: { key, max_payload: 256, 'page[size]': 64 } },
        }),
      ).data,
  );
}

export function keyWatch(account: string, bucket: string, filter: string): OpenTail {
  return async (position, signal) =>
    body(
      await api.GET('/v1/accounts/{account}/kv/{bucket}/watch', {
        params: { path: { account, bucket }, query: { ...(filter ? { filter } : {}), ...behind(position) } },
        headers: ANY_TYPE,
        parseAs: 'stream',
        signal,
      }),
    );
}

export interface ObjectName {
  account: string;
  bucket: string;
  name: string;
}

/** The name goes into the query, because a path cannot carry one such as "..". */
export const objectParams = ({ account, bucket, name }: ObjectName) => ({
  path: { account, bucket, item: '-' },
  query: { name },
});

export const contentUrl = ({ account, bucket, name }: ObjectName): string =>
  `/v1/accounts/${account}/objects/${bucket}/contents/-?name=${encodeURIComponent(name)}`;

/** Null when there is none. */
export async function findObject(object: ObjectName): Promise<ObjectItem | null> {
  try {
    return body(
      await api.GET('/v1/accounts/{account}/objects/{bucket}/items/{item}', { params: objectParams(object) }),
    );
  } catch (error) {
    if (asApiError(error).status === 404) return null;
    throw error;
  }
}

/** All objects, or the one of exactly this name and then those that have it in theirs. */
export function useObjects(account: string, bucket: string, wanted: string) {
  const live = useLiveInterval();
  return useScan({
    key: ['object-items', account, bucket, wanted],
    size: ROWS,
    every: wanted ? false : live,
    read: (after, signal): Promise<Page<ObjectItem>> => {
      const list = async (cursor: string | null) =>
        body(
          await api.GET('/v1/accounts/{account}/objects/{bucket}/items', {
            params: { path: { account, bucket }, query: { ...from(cursor), 'page[size]': wanted ? 500 : ROWS } },
            signal,
          }),
        );
      if (!wanted) return list(after);
      const hasPart = ({ name }: ObjectItem) => name !== wanted && name.toLowerCase().includes(wanted.toLowerCase());
      return inTwoPasses(
        after,
        async () => {
          const exact = await findObject({ account, bucket, name: wanted });
          return { data: exact ? [exact] : [], page: { next: null } };
        },
        async (cursor) => keeping(await list(cursor), hasPart),
      );
    },
  });
}

/** The value of `Repr-Digest`. It reads in pieces, so a large file takes little memory. */
async function digestOf(data: Blob, signal?: AbortSignal, onProgress?: (bytes: number) => void): Promise<string> {
  const piece = 4 << 20;
  const hash = sha256.create();
  for (let at = 0; at < data.size; at += piece) {
    signal?.throwIfAborted();
    hash.update(new Uint8Array(await data.slice(at, at + piece).arrayBuffer()));
    onProgress?.(Math.min(data.size, at + piece));
  }
  return `sha-256=:${toBase64(hash.digest())}:`;
}

export interface UploadProgress {
  step: 'Checking' | 'Uploading';
  bytes: number;
}

interface Upload extends ObjectName {
  file: Blob;
  replace: boolean;
  csrf: string;
  signal: AbortSignal;
  onProgress: (progress: UploadProgress) => void;
}

/** By XMLHttpRequest, since fetch does not tell how much it has sent. */
export async function uploadObject({ file, replace, csrf, signal, onProgress, ...object }: Upload): Promise<void> {
  const digest = await digestOf(file, signal, (bytes) => onProgress({ step: 'Checking', bytes }));
  signal.throwIfAborted();
  await new Promise<void>((resolve, reject) => {
    const request = new XMLHttpRequest();
    request.open('PUT', `${contentUrl(object)}&create_only=${!replace}`);
    request.responseType = 'json';
    request.setRequestHeader('Content-Type', 'application/octet-stream');
    request.setRequestHeader('Repr-Digest', digest);
    request.setRequestHeader('X-CSRF-Token', csrf);
    request.upload.onprogress = (event) => onProgress({ step: 'Uploading', bytes: event.loaded });
    request.onload = () =>
      request.status === 200
        ? resolve()
        : reject(fromProblem(request.status, request.response as Problem | null, null));
    request.onerror = () => reject(offline());
    request.onabort = () => reject(new DOMException('The upload was cancelled.', 'AbortError'));
    signal.addEventListener('abort', () => request.abort());
    request.send(file);
  });
}

/** The whole content, checked against its digest. */
export async function readObject(object: ObjectName): Promise<Blob> {
  const { response } = await api.GET('/v1/accounts/{account}/objects/{bucket}/contents/{item}', {
    params: objectParams(object),
    headers: ANY_TYPE,
    parseAs: 'stream',
  });
  const content = await response.blob().catch(() => null);
  if (!content || (await digestOf(content)) !== response.headers.get('Repr-Digest')) {
    throw new Error(
      `${object.name} did not arrive whole: it is damaged, or the connection was lost. Nothing was saved.`,
    );
  }
  return content;
}
