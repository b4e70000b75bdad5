import { expect, it } from 'vitest';
import { freightState } from '../../testing/freight';
import { overviewOf } from '../../testing/responses/history';
import { needsLook } from './needs-look';

const NOW = Date.parse('2026-11-30T09:00:00Z');

it('lists each problem of a stream apart, and what is broken first', () => {
  const overview = overviewOf(freightState(() => NOW));
  const [stream] = overview.busiest_streams;
  const [consumer] = overview.consumers_needing_look ?? [];
  if (!stream || !consumer) throw new Error('the seed has traffic and trouble');
  overview.streams_with_problems = [
    {
      ...stream,
      name: 'BOTH',
      messages: '9',
      max_msgs: 10,
      max_bytes: -1,
      num_replicas: 3,
      cluster: { name: 'c', leader: 'a', raft_group: 'pg-1', replicas: [{ name: 'b', current: true, offline: false }, { name: 'c', current: false, offline: true }] },
      problems: [
        { state: 'watch', reason: 'no_spare_replica', message: 'No replica to spare' },
        { state: 'watch', reason: 'nearly_full', message: '90% full' },
      ],
    },
  ];
  const health = { state: 'fault', reason: 'nobody_pulling', message: 'Nobody is pulling' } as const;
  overview.consumers_needing_look = [{ ...consumer, lag_messages: '50006', lag_seconds: 1080, health }];
  expect(needsLook({ account: undefined, overview }).map((look) => [look.word, look.more])).toEqual([
    ['Nobody is pulling', '50,006 messages, 18 min behind'],
    ['No replica to spare', 'c is gone'],
    ['90% full', '9 of 10 messages'],
  ]);
});
