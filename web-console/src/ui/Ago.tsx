import { exactTime, fromNow } from '../lib/format';
import { usePrefs } from '../lib/prefs';
import { useNow } from '../lib/use-now';
import { Exact } from './Tip';

/** "4 min ago" or "in 2 h", with the exact time in a tooltip. */
export function Ago({ time }: { time: string }) {
  const { zone } = usePrefs();
  return <Exact value={fromNow(time, useNow(5_000))} exact={exactTime(time, zone)} />;
}
