import type { BalancerPlan } from './api';
import { bytes, count, plural } from '../lib/format';
import { Button } from '../ui/Button';
import { LevelRow } from '../ui/LevelRow';
import { type State, StateMark } from '../ui/StateMark';
import type { BalancerChange } from './BalancerDialog';

type Node = BalancerPlan['nodes'][number];
type Move = BalancerPlan['moves'][number];
type OnChange = (change: BalancerChange) => void;

const MARKS: Record<Node['state'], State> = { online: 'steady', settling: 'work', offline: 'watch', lost: 'fault' };
const KINDS: Record<Move['kind'], string> = { replica: 'Replica of', stream: 'Stream', leader: 'Leader of' };
const REASONS: Record<Move['reason'], string> = {
  node_lost: 'node lost',
  node_removed: 'node removed',
  drain: 'drain',
  disk_full: 'disk filling',
  hot_loop: 'busy loop',
  spread: 'evening out',
  resumed: 'started under an earlier leader',
  other: 'started elsewhere',
};

function NodeRow({ node, onChange }: { node: Node; onChange: OnChange }) {
  const online = node.capacity_bytes > 0;
  const storage = online ? `${bytes(node.used_bytes)} of ${bytes(node.capacity_bytes)}` : 'No report';
  const draining = node.drain !== 'none';
  return (
    <tr>
      <td>
        <span className="two-lines">
          <span className="line wrap">
            <span className="mono">{node.name}</span>
            <StateMark state={MARKS[node.state]}>{node.state}</StateMark>
            {draining ? <StateMark state={node.drain === 'drained' ? 'held' : 'work'}>{node.drain}</StateMark> : null}
          </span>
          <span className="tiny ink3">{node.zone}</span>
          <span className="tiny ink3 only-phone">
            {storage}, {plural(node.replicas, 'replica')}, {plural(node.leaders, 'leader')},{' '}
            {plural(node.single_replica_streams, 'R1 stream')}
          </span>
        </span>
      </td>
      <td className="from-desk ink2">
        {online ? (
          <LevelRow name={storage} percent={(node.used_bytes / node.capacity_bytes) * 100}>
            {null}
          </LevelRow>
        ) : (
          storage
        )}
      </td>
      <td className="num from-desk">{online ? `${node.busy_percent}%` : null}</td>
      <td className="num from-desk">{count(node.replicas)}</td>
      <td className="num from-desk">{count(node.leaders)}</td>
      <td className="num from-desk">{count(node.single_replica_streams)}</td>
      <td className="num">
        <Button
          size="compact"
          aria-label={`${draining ? 'End drain of' : 'Drain'} ${node.name}`}
          onClick={() => onChange({ action: draining ? 'cancel-drain' : 'drain', node: node.name })}
        >
          {draining ? 'End drain' : 'Drain'}
        </Button>
      </td>
    </tr>
  );
}

export function NodeTable({ nodes, onChange }: { nodes: Node[]; onChange: OnChange }) {
  return (
    <table className="amounts">
      <caption className="vh">Nodes and what they hold</caption>
      <thead>
        <tr>
          <th>Node</th>
          <th className="from-desk">Storage</th>
          <th className="num from-desk">Busiest loop</th>
          <th className="num from-desk">Replicas</th>
          <th className="num from-desk">Leaders</th>
          <th className="num from-desk">R1 streams</th>
          <th>
            <span className="vh">Actions</span>
          </th>
        </tr>
      </thead>
      <tbody>
        {nodes.map((node) => (
          <NodeRow key={node.name} node={node} onChange={onChange} />
        ))}
      </tbody>
    </table>
  );
}

function route({ kind, from, to }: Move): string {
  if (!to) return kind === 'stream' ? `Stays on ${from}` : `Dropped from ${from}`;
  return from ? `From ${from} to ${to}` : `To ${to}`;
}

export function MoveTable({ moves }: { moves: Move[] }) {
  return (
    <table className="amounts">
      <caption className="vh">Moves, running ones first</caption>
      <thead>
        <tr>
          <th>What moves</th>
          <th className="num">Size</th>
          <th className="num">State</th>
        </tr>
      </thead>
      <tbody>
        {moves.map((move) => (
          <tr key={`${move.kind} ${move.subject} ${move.to}`}>
            <td>
              <span className="two-lines">
                <span className="break">
                  {KINDS[move.kind]} <span className="mono">{move.subject}</span>
                </span>
                <span className="tiny ink3">
                  {route(move)} · {REASONS[move.reason]}
                </span>
              </span>
            </td>
            <td className="num nowrap">{move.kind === 'leader' ? null : bytes(move.bytes)}</td>
            <td className="num">
              <StateMark state={move.running ? 'work' : 'held'}>{move.running ? 'running' : 'waiting'}</StateMark>
            </td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}
