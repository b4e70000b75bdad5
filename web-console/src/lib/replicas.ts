import type { Project } from '../api/types';

/** A number of replicas as a form holds it. */
export type Replicas = '1' | '2' | '3' | '4' | '5';

export function replicasOf(count: number): Replicas {
  return String(Math.min(5, Math.max(1, count))) as Replicas;
}

/**
 * The numbers that a form offers: one, which is always possible on purpose, the odd ones that the project allows and
 * the service can place, the project's default, and the one that is set already.
 */
export function replicaChoices(project: Project, current: Replicas): Replicas[] {
  const odd = [3, 5].filter((count) => count >= project.min_replicas && count <= project.max_replicas);
  return [...new Set([1, ...odd, project.default_replicas, Number(current)])].sort((a, b) => a - b).map(replicasOf);
}

/** What a number of replicas means when nodes fail. */
export function replicaWords(replicas: Replicas, what: 'stream' | 'bucket'): string {
  if (replicas === '1') return `On one node: while it is down, the ${what} waits, and if its disk is lost, so is the ${what}.`;
  const spare = Math.floor((Number(replicas) - 1) / 2);
  return `On ${replicas} nodes: ${spare === 0 ? `while one is down, the ${what} waits` : `any ${spare} may be lost at once and the ${what} goes on`}.`;
}
