import type { ReactNode } from 'react';
import type { ClusterInfo } from '../api/types';
import { leaderless } from '../lib/quorum';
import { Exact } from './Tip';

/** A figure of what a listed stream or bucket holds; a dash without a leader, where 0 would read as a loss. */
export function Held({ cluster, children }: { cluster: ClusterInfo | null | undefined; children: ReactNode }) {
  return leaderless(cluster) ? <Exact value="–" exact="not known without a leader" className="ink3" /> : children;
}
