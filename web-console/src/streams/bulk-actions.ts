import { api, body, dryBody } from '../api/client';
import type { StreamSummary } from '../api/health';
import { useDenied } from '../frame/permissions';
import { big, bytes, plural } from '../lib/format';
import { type BulkAction, type Dependent, requireSame } from '../ui/selection/action';
import { gapWords, neighboursOf } from './relation-words';

const STREAM = '/v1/accounts/{account}/streams/{stream}';

export const PROTECTED = 'Deletion protection is on.';
export const FOR_GOOD =
  'Their contents and consumers go at once, which frees their names and their share of the limits. There is no undo.';

/** The part of a deletion's plan that streams and buckets share. */
export async function deletionPlan(account: string, stream: string, contents: string, restorable: boolean) {
  const relations = body(
    await api.GET('/v1/accounts/{account}/relations', {
      params: { path: { account }, query: { 'filter[stream]': stream } },
    }),
  );
  const dependents = neighboursOf(relations, stream).flatMap(({ node, edge, side }): Dependent[] => {
    // Connectors and devices outlast the stream that they belong to.
    if (edge.kind === 'connector' || edge.kind === 'device') return [{ name: node.name }];
    const copies = edge.kind === 'mirror' || edge.kind === 'source';
    const depends = edge.kind === 'republish' || side === (copies ? 'out' : 'in');
    if (!depends || node.stream === stream) return [];
    return [
      { key: node.stream ?? undefined, name: node.kind === 'consumer' ? `${node.stream}/${node.name}` : node.name },
    ];
  });
  return {
    key: stream,
    dependents,
    impact: `${contents}. ${restorable ? 'Can be restored' : 'No undo'}. ${gapWords(relations)}`.trim(),
  };
}

export function useStreamActions(account: string): BulkAction<StreamSummary>[] {
  const denied = useDenied('streams:write');
  const read = async (stream: string) => body(await api.GET(STREAM, { params: { path: { account, stream } } }));
  const deletion = (permanent: boolean): BulkAction<StreamSummary> => ({
    verb: permanent ? 'Permanently delete' : 'Delete',
    kind: 'destructive',
    denied,
    consequence: permanent
      ? FOR_GOOD
      : 'Their consumers stop. A stream that has messages can be restored under Settings. Meanwhile it keeps its name and counts towards the limits.',
    check: async ({ name }) => {
      const stream = await read(name);
      if (stream.deletion_protection) return PROTECTED;
      const query = permanent ? { permanent } : {};
      const params = { path: { account, stream: name }, query, header: { 'If-Match': stream.etag } };
      const { affected, restorable_until: until } = dryBody(
        await api.DELETE(STREAM, { params: { ...params, query: { ...query, dry_run: true } } }),
      );
      const contents = `${plural(big(affected.messages), 'message')}, ${bytes(affected.bytes)}, ${plural(affected.consumers, 'consumer')}`;
      return {
        ...(await deletionPlan(account, name, contents, Boolean(until))),
        managed: Boolean(stream.managed_fields?.length),
        run: () => api.DELETE(STREAM, { params }).then(() => 'Deleted.'),
      };
    },
  });
  return [
    {
      verb: 'Purge',
      kind: 'destructive',
      denied,
      consequence:
        'All messages are removed, also those that arrive until you confirm. Failover mirrors follow their origin. There is no undo.',
      check: async ({ name }) => {
        const stream = await read(name);
        if (stream.deletion_protection) return PROTECTED;
        if (stream.deny_purge) return 'Its configuration forbids purging.';
        const purge = (query: { dry_run?: true }) =>
          api.POST(`${STREAM}/actions/purge`, { params: { path: { account, stream: name }, query }, body: {} });
        const would = dryBody(await purge({ dry_run: true })).would_purge;
        return {
          impact: `Removes ${plural(big(would.messages ?? stream.state.messages), 'message')}, ${bytes(would.bytes ?? stream.state.bytes)}.`,
          run: async () => {
            requireSame(stream, await read(name));
            return `${plural(big(body(await purge({})).purged), 'message')} removed.`;
          },
        };
      },
    },
    deletion(false),
    deletion(true),
  ];
}
