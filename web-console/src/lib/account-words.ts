import type { Account } from '../api/types';

type JetStream = NonNullable<Account['limits']['jetstream']>;

/** JetStream limits as one: with tiers, those of all tiers together; -1 where any of them has none. */
export function jetStream(account: Account): JetStream {
  if (account.limits.jetstream) return account.limits.jetstream;
  const tiers = Object.values((account.limits.tiers ?? {}) as Record<string, JetStream>);
  const sum = (field: keyof JetStream) => (tiers.length === 0 || tiers.some((tier) => Number(tier[field]) < 0) ? -1 : tiers.reduce((total, tier) => total + Number(tier[field]), 0));
  return {
    memory_bytes: sum('memory_bytes'),
    storage_bytes: sum('storage_bytes'),
    streams: sum('streams'),
    consumers: sum('consumers'),
    max_ack_pending: sum('max_ack_pending'),
    memory_max_stream_bytes: sum('memory_max_stream_bytes'),
    storage_max_stream_bytes: sum('storage_max_stream_bytes'),
    max_bytes_required: tiers.some((tier) => tier.max_bytes_required),
  };
}

/** A consumer's max_ack_pending, or the account's for a stream with these replicas if that is lower. */
export function ackWindow(declared: number, account: Account | undefined, replicas: number): number {
  const tiers = (account?.limits.tiers ?? {}) as Partial<Record<string, JetStream>>;
  const most = (account?.limits.jetstream ?? tiers[`R${replicas}`])?.max_ack_pending ?? -1;
  return most > 0 ? Math.min(declared, most) : declared;
}

/** The streams that the list shows. The limit also counts buckets, snapshots and deleted streams. */
export function ownStreams(usage: NonNullable<Account['usage']>): number {
  return usage.streams - (usage.kv_buckets ?? 0) - (usage.object_buckets ?? 0) - (usage.hidden_streams ?? 0);
}
