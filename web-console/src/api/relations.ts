import { api, body } from './client';
import { useList } from './resources';
import type { components } from './schema';

export type Relations = components['schemas']['Relations'];
export type RelationNode = components['schemas']['RelationNode'];
export type RelationEdge = components['schemas']['RelationEdge'];

/** Those of the whole account, unless a stream or a device is named. */
export function useRelations(account: string, of: { stream?: string; device?: string } = {}, enabled = true) {
  const query = { 'filter[stream]': of.stream, 'filter[device]': of.device };
  return useList(
    ['streams', account, 'relations', of],
    async () => body(await api.GET('/v1/accounts/{account}/relations', { params: { path: { account }, query } })),
    enabled,
  );
}
