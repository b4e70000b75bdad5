import type { RelationEdge, RelationNode, Relations } from '../../src/api/relations';
import { isInbound, STATES } from '../../src/connectors/words';
import { ACCOUNT, routes } from '../call';

export function nodeOf(kind: RelationNode['kind'], name: string, stream = name): RelationNode {
  return { id: `${kind}/${stream}/${name}`, kind, name, stream, detail: null, health: null, rate: null };
}

export function edgeOf(from: RelationNode, kind: RelationEdge['kind'], to: RelationNode): RelationEdge {
  return { from: from.id, to: to.id, kind, subjects: [], rate: null, lag_messages: null, lag_seconds: null };
}

export function graphOf(nodes: RelationNode[], edges: RelationEdge[]): Relations {
  return { nodes, edges, sampled_at: null, hidden: [], incomplete: [] };
}

export const relationsRoutes = [
  routes(ACCOUNT, {
    'GET /relations': ({ state, query }) => {
      const graph = graphOf([], []);
      if (query['filter[device]']) return graph;
      for (const [name, entry] of state.streams) {
        const stream = { ...nodeOf('stream', name), rate: entry.perSecond ?? 0 };
        graph.nodes.push(stream);
        for (const consumer of entry.consumers.values()) {
          const node = { ...nodeOf('consumer', consumer.name, name), health: consumer.health ?? null };
          graph.nodes.push(node);
          graph.edges.push({
            ...edgeOf(stream, 'consumer', node),
            rate: stream.rate,
            lag_messages: consumer.num_pending,
          });
        }
      }
      for (const { id, name, type, stream, status } of state.connectors) {
        const health = {
          state: status.state === 'running' ? 'steady' : 'watch',
          reason: null,
          message: STATES[status.state].word,
        } as const;
        const [node, own] = [
          { ...nodeOf('connector', name, stream), id, detail: type, health },
          nodeOf('stream', stream),
        ];
        graph.nodes.push(node);
        graph.edges.push(isInbound(type) ? edgeOf(node, 'connector', own) : edgeOf(own, 'connector', node));
      }
      return graph;
    },
  }),
];
