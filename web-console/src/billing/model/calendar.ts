// Billing counts in UTC, whichever zone the header shows.

export const HOUR = 3_600_000;
export const DAY = 24 * HOUR;

const MONTHS = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'];

/** Dec 2026 */
export function monthText(time: string | number): string {
  const at = new Date(time);
  return `${MONTHS[at.getUTCMonth()]} ${at.getUTCFullYear()}`;
}

/** 26 Dec 2026 */
export function dayText(time: string | number): string {
  return `${new Date(time).getUTCDate()} ${monthText(time)}`;
}

/** 26 Dec 2026 09:00 */
export function hourText(time: string | number): string {
  return `${dayText(time)} ${new Date(time).toISOString().slice(11, 16)}`;
}

/** The first and last day of a period whose end is exclusive. */
export function periodText(start: string, end: string): string {
  const first = dayText(start);
  const last = dayText(Math.max(Date.parse(start), Date.parse(end) - 1));
  if (first === last) return first;
  return last.endsWith(monthText(start)) ? `${new Date(start).getUTCDate()} to ${last}` : `${first} to ${last}`;
}

/** The start of the month that is `offset` months from that of `time`. */
export function monthStart(time: number, offset = 0): number {
  const at = new Date(time);
  return Date.UTC(at.getUTCFullYear(), at.getUTCMonth() + offset);
}

/** 2026-12-26 */
export function isoDay(time: number): string {
  return new Date(time).toISOString().slice(0, 10);
}

/** True for a real day of this century written like 2026-12-26. */
export function isDay(text: unknown): text is string {
  if (typeof text !== 'string' || !/^20\d\d-\d\d-\d\d$/.test(text)) return false;
  const time = Date.parse(text);
  return !Number.isNaN(time) && isoDay(time) === text;
}
