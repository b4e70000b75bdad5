import { Link } from '@tanstack/react-router';
import { useMemo } from 'react';
import { type ConsumerSummary, useConsumerSummaries } from '../api/health';
import type { Stream } from '../api/types';
import { big, bytes, count, lastTime, rate, span } from '../lib/format';
import { lagLevel, lagWords, toneOf } from '../lib/lag';
import { fullness } from '../lib/stream-words';
import { useNow } from '../lib/use-now';
import { useRates } from '../lib/use-rates';
import { FlowGauge, type Outlet } from '../ui/FlowGauge';
import { ReadableName } from '../frame/ReadableName';
import { rateText } from './list-parts';

const MOST_OUTLETS = 5;

function outletOf(consumer: ConsumerSummary, account: string): Outlet {
  const tone = toneOf(consumer.health);
  return {
    key: consumer.name,
    name: (
      <Link className="resource" to="/accounts/$account/streams/$stream/consumers/$consumer" params={{ account, stream: consumer.stream_name, consumer: consumer.name }}>
        <ReadableName account={account} name={consumer.name} />
      </Link>
    ),
    valve: tone === 'held' ? 'held' : 'open',
    ...(tone ? { mark: { state: tone, word: consumer.health.message }, behindTone: tone } : {}),
    rate: consumer.out_rate,
    rateText: tone === 'held' ? 'paused' : rateText(consumer.out_rate),
    behind: lagWords(consumer),
    level: lagLevel(consumer),
    levelTitle: `${count(consumer.lag_messages)} messages are not acknowledged`,
  };
}

/** What flows into a stream, what it holds, and what its consumers take. */
export function StreamGauge({ account, stream, readAt }: { account: string; stream: Stream; readAt: number }) {
  const now = useNow(5_000);
  const consumers = useConsumerSummaries(account, { 'filter[stream]': stream.name });
  const list = consumers.isPlaceholderData ? [] : (consumers.data ?? []);
  const all = Math.max(list.length, stream.state.consumer_count);
  const inflow = useRates(`streams/${account}`, useMemo(() => new Map([[stream.name, big(stream.state.last_seq)]]), [stream.name, stream.state.last_seq]), readAt)(stream.name);
  const full = fullness(stream);
  const outlets = list.slice(0, all > MOST_OUTLETS ? MOST_OUTLETS - 1 : MOST_OUTLETS).map((consumer) => outletOf(consumer, account));
  const others = all - outlets.length;
  if (list.length > outlets.length) {
    outlets.push({
      key: 'others',
      name: (
        <Link to="/accounts/$account/streams/$stream" params={{ account, stream: stream.name }} search={{ tab: 'consumers' }}>
          {count(others)} other consumers
        </Link>
      ),
      valve: 'open',
      rate: null,
      rateText: '',
      behind: '',
      level: null,
    });
  }
  const hasMessages = stream.state.messages !== '0';
  return (
    <FlowGauge
      brief
      label={`Flow of ${stream.name}: ${inflow === null ? 'rate not yet measured' : `${rate(inflow)} in`}, ${bytes(stream.state.bytes)} stored, ${all} consumers`}
      inflow={{
        rate: inflow,
        reading:
          inflow === null ? (
            <span className="ink3">–</span>
          ) : (
            <>
              {rate(inflow).replace(/\/.*/, '')}
              <span className="unit">msg/{rate(inflow).endsWith('min') ? 'min' : 's'}</span>
            </>
          ),
        facts:
          inflow === null ? 'measuring the rate' : stream.state.last_time && hasMessages ? lastTime(stream.state.last_time, now) : 'nothing published yet',
      }}
      tank={{
        percent: full ? full.percent : null,
        title: 'Stored',
        limits: full ? (hasMessages && stream.state.first_time ? `Oldest message ${span(now - Date.parse(stream.state.first_time))}` : 'Empty') : 'No size or count limit',
        reading: bytes(stream.state.bytes),
        facts: (
          <>
            {full ? (
              <div className="small">
                {full.by === 'bytes' ? `of ${bytes(stream.max_bytes)}` : `at ${count(stream.max_msgs)} messages at most`}, {full.percent < 1 && full.percent > 0 ? 'under 1' : Math.floor(full.percent)}%
              </div>
            ) : null}
            <div className="small">
              <span className="bold">{count(stream.state.messages)}</span> messages
            </div>
            {hasMessages ? (
              <div className="tiny mono from-desk">
                {count(stream.state.first_seq)} to {count(stream.state.last_seq)}
              </div>
            ) : null}
          </>
        ),
      }}
      outlets={outlets}
      outletHead="Consumer"
      noOutlets={
        consumers.isPending ? 'Reading consumers' : consumers.isError ? 'Consumers could not be read.' : (
          <>
            No consumer takes from this stream.{' '}
            <Link to="/accounts/$account/streams/$stream/consumers/~new" params={{ account, stream: stream.name }}>
              Create consumer
            </Link>
          </>
        )
      }
    />
  );
}
