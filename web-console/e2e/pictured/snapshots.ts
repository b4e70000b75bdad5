import { A, type Shot } from './shot';

/** Snapshots of streams. */
export const SNAPSHOTS: readonly Shot[] = [{ name: 'snapshots', path: `${A}/streams/~snapshots` }];
