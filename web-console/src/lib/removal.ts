import type { Removal, UpdateImpact } from '../api/types';
import { bytes, count } from './format';

/** What the dry run of an update says is removed; null when nothing is. */
export function removalOf(answer: { impact?: UpdateImpact }): Removal | null {
  const removes = answer.impact?.removes;
  return removes && removes.messages !== '0' ? removes : null;
}

/** "11,991" and "about 1.2 MB". The API estimates the size even where it counts the messages. */
export function removalFigures(removal: Removal): { figure: string; more: string } {
  return {
    figure: `${removal.exact ? '' : 'about '}${count(removal.messages)}`,
    more: `about ${bytes(removal.bytes)}`,
  };
}
