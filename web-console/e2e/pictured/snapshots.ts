import { A, opens, type Shot } from './shot';

/** Snapshots of streams. */
export const SNAPSHOTS: readonly Shot[] = [
  { name: 'snapshots', path: `${A}/streams/~snapshots` },
  { name: 'stream-snapshot-take', path: `${A}/streams/ORDERS?tab=snapshots`, act: opens('Take snapshot') },
];
