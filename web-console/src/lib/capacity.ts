import type { Account } from '../api/types';
import { jetStream } from './account-words';
import { bytesBeside, bytesOf, share } from './format';

/** From here the advisor reports a limit. */
export const NEAR_LIMIT_PERCENT = 90;

export interface Room {
  used: number;
  /** Reserved by streams' maximum sizes and not yet used. */
  reserved: number;
  /** Negative is no limit. */
  limit: number;
  /** Null without a limit. */
  left: number | null;
}

export function room(used: number, limit: number, reserved = 0): Room {
  return { used, reserved, limit, left: limit < 0 ? null : Math.max(0, limit - used - reserved) };
}

/** Null while the broker cannot tell the usage. */
export function roomOf(account: Account, medium: 'storage' | 'memory'): Room | null {
  const { usage } = account;
  if (!usage) return null;
  return room(
    usage[`${medium}_bytes`],
    jetStream(account)[`${medium}_bytes`],
    usage[`unused_reserved_${medium}_bytes`],
  );
}

/** The share that is taken, and the part of it that is only reserved, both in percent of the limit. */
export function levelOf({ used, reserved, limit }: Room): { percent: number; reserved: number } {
  const percent = share(used + reserved, limit) ?? 0;
  return { percent, reserved: percent - (share(used, limit) ?? 0) };
}

/** "654 B used, 8.38 GiB reserved". */
export function takenWords({ used, reserved, limit }: Room): string {
  return `${bytesBeside(used, limit)} used${reserved ? `, ${bytesBeside(reserved, limit)} reserved` : ''}`;
}

/** "1.61 GiB of 10 GiB left". */
export function leftWords({ left, limit }: Room): string {
  return left === null ? 'no limit' : `${bytesOf(left, limit)} left`;
}
