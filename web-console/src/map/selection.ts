import type { RelationEdge, RelationNode, Relations } from '../api/relations';
import { isStream } from '../streams/relation-words';

export const MAX_DRAWN_STREAMS = 10;
const MAX_NEIGHBOURS = 8;
const MAX_FOCUSED_NEIGHBOURS = 40;

export interface Card {
  node: RelationNode;
  /** A stream's schemas and snapshot schedule. */
  settings: RelationNode[];
  /** A stream's neighbours that are not drawn. */
  more: number;
}

export interface Selection {
  /** The streams that are drawn with their neighbours, trouble first. */
  streams: RelationNode[];
  cards: Card[];
  edges: RelationEdge[];
  /** Streams that match and have relations, but no room. */
  folded: RelationNode[];
  unrelated: RelationNode[];
}

const isSetting = ({ kind }: RelationNode) => kind === 'schema' || kind === 'snapshot_schedule';

/** The server lists troubled nodes worst first. Higher is worse, and 0 is untroubled. */
function ranking({ nodes }: Relations): (node: RelationNode) => number {
  const troubled = nodes.filter(({ health }) => health?.state === 'fault' || health?.state === 'watch');
  const ranks = new Map(troubled.map((node, at) => [node, troubled.length - at]));
  return (node) => ranks.get(node) ?? 0;
}

function adjacency({ nodes, edges }: Relations): (node: RelationNode) => RelationNode[] {
  const all = new Map(nodes.map((node) => [node.id, { node, around: new Set<RelationNode>() }]));
  for (const edge of edges) {
    const [from, to] = [all.get(edge.from), all.get(edge.to)];
    if (!from || !to) continue;
    from.around.add(to.node);
    to.around.add(from.node);
  }
  return ({ id }) => [...(all.get(id)?.around ?? [])];
}

/** Chooses as much of an account as stays readable. Rates play no part, so cards keep their places. */
export function select(relations: Relations, { q = '', focus }: { q?: string; focus?: string }): Selection {
  const around = adjacency(relations);
  const severity = ranking(relations);
  const text = q.trim().toLowerCase();
  const named = (node: RelationNode) => node.name.toLowerCase().includes(text);
  const own = (stream: RelationNode) => [
    stream,
    ...around(stream).filter((node) => !isStream(node) && (node.stream ?? stream.stream) === stream.stream),
  ];
  const matching = relations.nodes
    .filter((node) => isStream(node) && (focus ? node.stream === focus : own(node).some(named)))
    .map((node) => ({ node, worst: Math.max(...own(node).map(severity)), size: around(node).length }))
    .sort((a, b) => b.worst - a.worst || b.size - a.size);
  const streams = matching
    .filter(({ worst, size }) => focus || text || worst > 0 || size > 0)
    .slice(0, MAX_DRAWN_STREAMS)
    .map(({ node }) => node);

  const drawn = new Set(streams);
  for (const stream of streams) {
    const nearest = around(stream)
      .filter((node) => !isSetting(node))
      .sort((a, b) => Number(named(b)) - Number(named(a)) || severity(b) - severity(a))
      .slice(0, focus ? MAX_FOCUSED_NEIGHBOURS : MAX_NEIGHBOURS);
    for (const node of nearest) {
      drawn.add(node);
      // Each of these has at most two neighbours: its stream, and that of its dead letters.
      if (node.kind === 'consumer' || node.kind === 'connector') around(node).forEach((next) => drawn.add(next));
    }
  }
  const ids = new Set([...drawn].map(({ id }) => id));
  const rest = matching.filter(({ node }) => !streams.includes(node));
  return {
    streams,
    cards: [...drawn].map((node) => ({
      node,
      settings: around(node).filter(isSetting),
      more: isStream(node) ? around(node).filter((other) => !isSetting(other) && !drawn.has(other)).length : 0,
    })),
    edges: relations.edges.filter(({ from, to }) => ids.has(from) && ids.has(to)),
    folded: rest.filter(({ size }) => size > 0).map(({ node }) => node),
    unrelated: rest.filter(({ size }) => size === 0).map(({ node }) => node),
  };
}
