import type { Account } from '../api/types';
import { leftWords, levelOf, NEAR_LIMIT_PERCENT, takenWords } from '../lib/capacity';
import { bytes, count } from '../lib/format';
import { LIMITS, roomUnder } from '../settings/limits-model';
import { LevelRow } from '../ui/LevelRow';

/** The account's limits, the fullest first. */
export function Limits({ account }: { account: Account }) {
  if (!account.usage)
    return <p className="small ink3">Usage is unknown while the broker or a region is unreachable.</p>;
  const rows = LIMITS.flatMap((row) => {
    const room = roomUnder(account, row.field);
    return room && (!['archive_bytes', 'js.memory_bytes'].includes(row.field) || room.used || room.reserved)
      ? [{ ...row, room, level: levelOf(room) }]
      : [];
  });
  const limited = rows.filter(({ room }) => room.limit >= 0).sort((a, b) => b.level.percent - a.level.percent);
  const free = rows
    .filter(({ room }) => room.limit < 0)
    .map(({ name, size, room }) => `${name.toLowerCase()} ${(size ? bytes : count)(room.used)}`);
  return (
    <div className="stack" style={{ gap: 16 }}>
      {limited.map(({ name, field, size, room, level }) => (
        <LevelRow key={field} name={name} {...level} warnsFrom={NEAR_LIMIT_PERCENT}>
          {size ? `${takenWords(room)}, ${leftWords(room)}` : `${count(room.used)} of ${count(room.limit)}`}
          {field === 'js.streams' ? ', with buckets, snapshots and deleted streams' : null}
        </LevelRow>
      ))}
      {free.length ? <p className="small ink3">Without a limit: {free.join(', ')}.</p> : null}
    </div>
  );
}
