import type { RelationEdge, RelationNode, Relations } from '../api/relations';
import { durationShort } from '../lib/duration';
import { rate } from '../lib/format';
import { lagWords } from '../lib/lag';

const KINDS: Record<RelationNode['kind'], string> = {
  stream: 'Stream',
  kv_bucket: 'KV bucket',
  object_bucket: 'Object bucket',
  external_stream: 'External stream',
  consumer: 'Consumer',
  connector: 'Connector',
  device: 'MQTT device',
  device_group: 'MQTT',
  schema: 'Schema',
  snapshot_schedule: 'Snapshot schedule',
};

const SYSTEMS: Record<string, string> = { kafka: 'Kafka', rabbitmq: 'RabbitMQ', webhook: 'Webhook' };

/** Buckets are streams too. */
export const isStream = ({ kind }: RelationNode): boolean => kind === 'stream' || kind.endsWith('_bucket');

export function kindWords({ kind, detail }: RelationNode): string {
  if (kind === 'snapshot_schedule' && detail) return `Every ${durationShort(detail)}`;
  const system = kind === 'connector' && SYSTEMS[detail?.split('_')[0] ?? ''];
  return system ? `${system} connector` : KINDS[kind];
}

/** "42/s, 3 min behind", as far as it is known. */
export function flowWords(edge: RelationEdge): string {
  return [edge.rate !== null && rate(edge.rate), edge.lag_messages !== null && lagWords(edge)]
    .filter(Boolean)
    .join(', ');
}

/** The other end of an edge, as one stream sees it. */
export interface Neighbour {
  node: RelationNode;
  edge: RelationEdge;
  role: string;
  side: 'in' | 'out' | 'setting';
}

export function neighboursOf({ nodes, edges }: Relations, stream: string): Neighbour[] {
  const byId = new Map(nodes.map((node) => [node.id, node]));
  return edges.flatMap((edge): Neighbour[] => {
    const [from, to] = [byId.get(edge.from), byId.get(edge.to)];
    if (!from || !to) return [];
    const inward = isStream(to) && to.stream === stream;
    if (!inward && from.stream !== stream) return [];
    const roles: Partial<Record<RelationEdge['kind'], string>> = inward
      ? {
          mirror: 'Origin of this mirror',
          source: 'Source',
          republish: 'Republishes into this stream',
          dead_letters: `Dead letters from ${from.stream}`,
        }
      : {
          mirror: 'Mirror',
          source: 'Has this stream as a source',
          republish: 'Stores what this stream republishes',
          dead_letters: `Dead letters of ${from.name}`,
        };
    const node = inward ? from : to;
    const side = edge.kind === 'schema' || edge.kind === 'snapshots' ? 'setting' : inward ? 'in' : 'out';
    return [{ node, edge, side, role: (node.kind !== 'external_stream' && roles[edge.kind]) || kindWords(node) }];
  });
}

/** What the answer leaves out; empty when it is whole. */
export function gapWords({ hidden, incomplete }: Relations): string {
  const list = (kinds: string[]) =>
    new Intl.ListFormat('en-GB').format(kinds.map((kind) => `${kind.replace('_', ' ')}s`));
  return [
    hidden.length > 0 && `Your role does not show ${list(hidden)}.`,
    incomplete.length > 0 && `Some ${list(incomplete)} could not be read.`,
  ]
    .filter(Boolean)
    .join(' ');
}
