import { StateMark } from '../ui/StateMark';
import type { Region } from './api';

/** `pending`: the region has not confirmed the account's latest settings. */
export function RegionState({ region, pending }: { region: Region; pending: boolean }): React.ReactElement {
  if (region.state === 'down') return <StateMark state="fault">Unreachable</StateMark>;
  if (pending) return <StateMark state="work">Catching up</StateMark>;
  return region.state === 'up' ? (
    <StateMark state="steady">Up</StateMark>
  ) : (
    <StateMark state="stale">Not known</StateMark>
  );
}
