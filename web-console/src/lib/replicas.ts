/** The numbers of replicas that forms offer. */
export type Replicas = '1' | '3' | '5';

/** The choice that stands for a number; an even one survives no more losses than the one below. */
export function replicasOf(count: number): Replicas {
  return count >= 5 ? '5' : count >= 3 ? '3' : '1';
}
