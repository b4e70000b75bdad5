import type { ClusterInfo } from '../api/types';
import { plural } from './format';

export type MemberState = 'leader' | 'current' | 'behind' | 'lost';

export interface ReplicaView {
  name: string;
  state: MemberState;
  /** Entries it has yet to apply, as the leader knows it. */
  lag: string;
  /** How much it has of the snapshot that it is copying, if any. */
  snapshotPercent?: number | undefined;
  /** Since the leader heard of it, as the broker's duration; null for the leader, and when it never did. */
  heard: string | null;
}

export interface Quorum {
  /** How many replicas there should be. */
  size: number;
  /** In the order of their names, which is that of the zones. */
  replicas: ReplicaView[];
  /** How many more of them may be lost before writes stop; negative once they have stopped. */
  margin: number;
  state: 'solo' | 'spare' | 'bare' | 'lost' | 'unknown';
  /** "3/3 in sync", "no quorum", "1 replica". */
  word: string;
  /** The finding as a sentence. */
  means: string;
}

/** What a stream's replicas say about how many more losses it survives. */
export function quorum(replicas: number, cluster: ClusterInfo | null | undefined): Quorum {
  if (!cluster?.scaling_from) return ofServing(replicas, cluster);
  const serving = ofServing(cluster.scaling_from, cluster);
  return { ...serving, means: `${serving.means} It is being copied to ${replicas === 1 ? 'one replica' : `${replicas} replicas`}.` };
}

/** Whether nobody leads the stream: a list then knows nothing of what it holds. */
export function leaderless(cluster: ClusterInfo | null | undefined): boolean {
  return !cluster?.leader && Boolean(cluster?.replicas?.length);
}

function ofServing(replicas: number, cluster: ClusterInfo | null | undefined): Quorum {
  const known: ReplicaView[] = [];
  if (cluster?.leader) known.push({ name: cluster.leader, state: 'leader', lag: '0', heard: null });
  for (const peer of cluster?.replicas ?? []) {
    const state = peer.offline ? 'lost' : peer.current ? 'current' : 'behind';
    // The broker says 0 of a replica that it has not heard of.
    const heard = peer.active && peer.active !== '0s' ? peer.active : null;
    known.push({ name: peer.name, state, lag: peer.lag ?? '0', heard, snapshotPercent: peer.snapshot_percent });
  }
  known.sort((a, b) => a.name.localeCompare(b.name));
  const size = Math.max(replicas, known.length);
  if (size <= 1 && leaderless(cluster)) {
    return { size: 1, replicas: known, margin: -1, state: 'lost', word: 'offline', means: 'Its one replica does not answer: the stream waits until that node is back.' };
  }
  if (size <= 1) {
    return { size: 1, replicas: known, margin: 0, state: 'solo', word: '1 replica', means: 'One replica: if its node is down, the stream waits until the node is back.' };
  }
  const majority = Math.floor(size / 2) + 1;
  if (known.length === 0) {
    return { size, replicas: known, margin: 0, state: 'unknown', word: `${size} replicas`, means: `${size} replicas. Their state is unknown.` };
  }
  const good = known.filter((replica) => replica.state === 'leader' || replica.state === 'current').length;
  // A leader answers for its majority: a replica that only lags still counts its votes, but is no spare.
  const margin = good - majority;
  if (!cluster?.leader || size - known.filter((replica) => replica.state === 'lost').length - missing(size, known) < majority) {
    return { size, replicas: known, margin: Math.min(-1, margin), state: 'lost', word: 'no quorum', means: `Fewer than ${majority} of ${size} replicas are online: writes are refused, nothing acknowledged is lost.` };
  }
  const word = `${good}/${size} in sync`;
  if (margin <= 0) {
    return { size, replicas: known, margin: 0, state: 'bare', word, means: `One more failure stops writes: ${whyBare(known, size)}.` };
  }
  return { size, replicas: known, margin, state: 'spare', word, means: `A write counts once ${majority} of ${size} replicas have it. ${margin === 1 ? 'One more' : `${margin} more`} may be lost and writes go on.` };
}

/** Says how far a replica that is not current has got. */
export function behindWords(replica: ReplicaView): string {
  if (replica.snapshotPercent !== undefined) return `${replica.name} is copying from the leader (${replica.snapshotPercent}%)`;
  return `${replica.name} is ${plural(replica.lag, 'entry', 'entries')} behind`;
}

function missing(size: number, known: readonly ReplicaView[]): number {
  return Math.max(0, size - known.length);
}

function whyBare(known: readonly ReplicaView[], size: number): string {
  const lost = known.filter((replica) => replica.state === 'lost').map((replica) => replica.name);
  const behind = known.filter((replica) => replica.state === 'behind').map(behindWords);
  const parts = [...(lost.length ? [`${lost.join(' and ')} ${lost.length === 1 ? 'is' : 'are'} offline`] : []), ...behind];
  if (known.length < size) parts.push(`${size - known.length} of ${size} ${size - known.length === 1 ? 'has' : 'have'} no node yet`);
  return parts.join(', ') || 'there are only as many as a majority needs';
}
