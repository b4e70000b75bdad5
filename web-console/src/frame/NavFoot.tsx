import { useMatch } from '@tanstack/react-router';
import { useAccount } from '../api/queries';
import { leftWords, levelOf, roomOf, takenWords } from '../lib/capacity';
import { plural } from '../lib/format';
import { LevelTube } from '../ui/LevelTube';

/** The account's storage and connections, at the foot of the navigation. The overview has both itself. */
export function NavFoot({ account }: { account: string }) {
  const { data } = useAccount(account);
  const onOverview = useMatch({ from: '/accounts/$account/', shouldThrow: false });
  if (!data || onOverview) return null;
  const room = roomOf(data, 'storage');
  const connections = data.usage?.connections ?? null;
  return (
    <div className="nav-foot">
      <div className="line tiny">
        <span className="label">Storage</span>
        <span className="to-end ink2">{room ? leftWords(room) : 'usage unknown'}</span>
      </div>
      {room && room.limit >= 0 ? <LevelTube {...levelOf(room)} thin /> : null}
      {room ? <div className="tiny ink3">{takenWords(room)}</div> : null}
      {connections === null ? null : <div className="tiny ink3">{plural(connections, 'connection')} now</div>}
    </div>
  );
}
