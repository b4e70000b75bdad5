import { tidy } from './reading';

const NUMBER = /^\d+(\.\d\d?)?$/;
const WITH_UNITS =
  /^(\d+(\.\d\d?)? ?(([KMGTP]i?)?B(\/s)?|\/s|%|ms|s|min|h|d|(byte|second|minute|hour|day|week)s?)(, | )?)+$/;

/**
 * Whether an amount has one obvious meaning, so that a field need not repeat it. A bare number has one only if the
 * field shows its unit. "5m", "10 Gb" and "1,5" do not.
 */
export function isPlain(typed: string, unitShown: boolean): boolean {
  const text = tidy(typed);
  return NUMBER.test(text) ? unitShown : WITH_UNITS.test(text);
}
