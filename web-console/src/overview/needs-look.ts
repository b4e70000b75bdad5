import type { AccountOverview, ConsumerSummary, Health, StreamSummary } from '../api/health';
import type { Account } from '../api/types';
import { jetStream } from '../lib/account-words';
import { bytesOf, count, plural, share } from '../lib/format';
import { lagWords } from '../lib/lag';
import { behindWords, quorum } from '../lib/quorum';

/** Something of an account that wants a decision, with the place where it is taken. */
export interface Look {
  state: 'fault' | 'watch';
  word: string;
  name: string;
  more: string;
  to: { page: 'stream'; stream: string } | { page: 'consumer'; stream: string; consumer: string } | { page: 'settings' };
}

interface Known {
  account: Account | undefined;
  overview: AccountOverview | undefined;
}

const stateOf = (health: Health) => (health.state === 'fault' ? 'fault' : 'watch');

/** The figures behind a problem of a stream. */
function evidence(stream: StreamSummary, { reason }: Health): string {
  if (reason === 'no_quorum' || reason === 'no_spare_replica') {
    return quorum(stream.num_replicas, stream.cluster)
      .replicas.filter((replica) => replica.state === 'lost' || (replica.state === 'behind' && reason !== 'no_quorum'))
      .map((replica) => (replica.state === 'lost' ? `${replica.name} is gone` : behindWords(replica)))
      .join(', ');
  }
  if (reason === 'full' || reason === 'nearly_full') {
    const byBytes = (share(stream.bytes ?? 0, stream.max_bytes) ?? -1) >= (share(stream.messages ?? 0, stream.max_msgs) ?? -1);
    return byBytes ? bytesOf(stream.bytes ?? 0, stream.max_bytes) : `${count(stream.messages ?? 0)} of ${count(stream.max_msgs)} messages`;
  }
  return reason === 'origin_stalled' && stream.mirror_of ? `from ${stream.mirror_of}` : '';
}

function ofStream(stream: StreamSummary): Look[] {
  return stream.problems.map((problem) => ({
    state: stateOf(problem),
    word: problem.message,
    name: stream.name,
    more: evidence(stream, problem),
    to: { page: 'stream', stream: stream.name },
  }));
}

function ofConsumer(consumer: ConsumerSummary): Look {
  const messages = plural(BigInt(consumer.lag_messages), 'message');
  return {
    state: stateOf(consumer.health),
    word: consumer.health.message,
    name: `${consumer.stream_name} / ${consumer.name}`,
    more: consumer.lag_messages === '0' ? '' : consumer.lag_seconds === null ? `${messages} behind` : `${messages}, ${lagWords(consumer)}`,
    to: { page: 'consumer', stream: consumer.stream_name, consumer: consumer.name },
  };
}

function ofLimits(account: Account | undefined): Look[] {
  if (!account?.usage) return [];
  const { usage, limits } = account;
  const most = jetStream(account);
  const rows: [string, number | null, number][] = [
    ['Storage on file', usage.storage_bytes, most.storage_bytes],
    ['Storage in memory', usage.memory_bytes, most.memory_bytes],
    ['Archive', usage.archive_bytes || null, limits.archive_bytes ?? 0],
    ['Streams', usage.streams, most.streams],
    ['Consumers', usage.consumers, most.consumers],
    ['Connections', usage.connections, limits.connections],
  ];
  return rows.flatMap(([name, used, limit]): Look[] => {
    const percent = used === null ? null : share(used, limit);
    if (percent === null || percent < 80) return [];
    return [{ state: percent >= 100 ? 'fault' : 'watch', word: percent >= 100 ? 'Limit reached' : 'Near its limit', name, more: `${Math.floor(percent)}% of it used`, to: { page: 'settings' } }];
  });
}

/** What needs a look, worst first; empty when all is well. */
export function needsLook({ account, overview }: Known): Look[] {
  const streams = overview?.streams_with_problems ?? [];
  const consumers = overview?.consumers_needing_look ?? [];
  const found = [...streams.flatMap(ofStream), ...consumers.map(ofConsumer), ...ofLimits(account)];
  return found.sort((a, b) => (a.state === b.state ? a.name.localeCompare(b.name) : a.state === 'fault' ? -1 : 1));
}
