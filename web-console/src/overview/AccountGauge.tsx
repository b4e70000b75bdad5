import { Link } from '@tanstack/react-router';
import type { AccountOverview, StreamSummary } from '../api/health';
import type { Account } from '../api/types';
import { storageLimit } from '../lib/account-words';
import { leftWords, levelOf, type Room, roomOf } from '../lib/capacity';
import { bytes, count, rate, share, shortCount } from '../lib/format';
import { lagLevel, lagWords } from '../lib/lag';
import { FlowGauge, type Outlet } from '../ui/FlowGauge';
import { rateText } from '../streams/list-parts';

const MOST_OUTLETS = 5;

function outletOf(account: string, stream: StreamSummary): Outlet {
  const held = stream.paused_consumers === stream.consumer_count;
  return {
    key: stream.name,
    name: (
      <Link
        className="resource"
        to="/accounts/$account/streams/$stream"
        params={{ account, stream: stream.name }}
        search={{ tab: 'consumers' }}
      >
        {stream.name}
      </Link>
    ),
    valve: held ? 'held' : 'open',
    ...(held ? { mark: { state: 'held', word: 'Paused' }, behindTone: 'held' } : {}),
    rate: stream.out_rate,
    rateText: rateText(stream.out_rate),
    behind: lagWords(stream),
    level: lagLevel(stream),
    levelTitle: `The slowest consumer has ${count(stream.lag_messages ?? 0)} messages to acknowledge`,
  };
}

function outletsOf(
  account: string,
  { streams_furthest_behind: streams, streams_with_consumers: all }: AccountOverview,
): Outlet[] {
  const outlets = streams
    .slice(0, all > MOST_OUTLETS ? MOST_OUTLETS - 1 : MOST_OUTLETS)
    .map((stream) => outletOf(account, stream));
  const next = streams[outlets.length];
  if (!next) return outlets;
  const name = (
    <Link to="/accounts/$account/consumers" params={{ account }}>
      {count(all - outlets.length)} other streams
    </Link>
  );
  const behind = lagWords(next).replace('behind', 'at most');
  return [...outlets, { key: 'others', name, valve: 'open', rate: null, rateText: '', behind, level: null }];
}

function limitWords(limit: number, room: Room | null): string {
  if (limit < 0) return 'The account sets no limit';
  return room ? leftWords(room) : `Limit ${bytes(limit)}, usage unknown`;
}

/** What the account's streams take, what they hold, and how far their consumers are behind. */
export function AccountGauge({
  id,
  account,
  overview,
}: {
  id: string;
  account: Account | undefined;
  overview: AccountOverview;
}) {
  const { in_rate: inflow, bytes: stored, messages } = overview.totals;
  const room = account ? roomOf(account, 'storage') : null;
  const [figure, unit] = rateText(inflow).split('/');
  return (
    <FlowGauge
      label={`Flow of the account: ${inflow === null ? 'rate not yet measured' : `${rate(inflow)} into streams`}, ${bytes(stored)} stored`}
      inflow={{
        rate: inflow,
        reading: (
          <>
            {figure}
            {unit ? <span className="unit">msg/{unit}</span> : null}
          </>
        ),
        facts: inflow === null ? 'not sampled yet' : 'stored in streams now',
      }}
      tank={{
        percent: room && share(room.used, room.limit),
        reservedTo: room?.reserved ? levelOf(room).percent : 0,
        title: room ? 'File storage, all replicas' : 'Stored in reachable streams',
        limits: account ? limitWords(storageLimit(account), room) : null,
        reading: bytes(room?.used ?? stored),
        facts: (
          <div className="small">
            {room?.reserved
              ? `and ${bytes(room.reserved)} reserved`
              : `${shortCount(messages)} ${String(messages) === '1' ? 'message' : 'messages'}`}
          </div>
        ),
      }}
      outlets={outletsOf(id, overview)}
      outletHead="Stream, furthest behind first"
      noOutlets="No consumer reads from a stream yet."
    />
  );
}
