import { dateTime, exactTime, type Zone } from '../format';
import { readDuration } from './duration';
import { ambiguous, EMPTY, type Reading, tidy, value, wrong } from './reading';

/** What a time is read against: the zone for text that names none, and the present for `in 2h`. */
export interface Clock {
  zone: Zone;
  now: number;
}

interface Day {
  year: number;
  month: number;
  day: number;
}

interface TimeOfDay {
  ms: number;
  /** The digits after the second, kept as text because the broker counts nanoseconds. */
  fraction: string;
  /** Minutes east of UTC; null when the text names no zone. */
  offset: number | null;
}

const MINUTE = 60_000;
const DAY = 86_400_000;
const MONTHS = 'january february march april may june july august september october november december'.split(' ');
const NEAR_DAYS = new Map([
  ['yesterday', -1],
  ['', 0],
  ['today', 0],
  ['tomorrow', 1],
]);

const WEEKDAY = /^(?:mon|tue|wed|thu|fri|sat|sun)[a-z]*,? /i;
const DATE_AND_TIME = /^(?:(.*?)(?:,? at |,? |(?<=\d)T))??(\d{1,2}(?::\d\d| ?[ap]m).*)$/i;
const TIME_OF_DAY =
  /^(\d{1,2})(?::(\d\d)(?::(\d\d)(?:[.,](\d{1,9}))?)?)?(?: ?([ap])m)?(?: ?(z|utc|gmt))?(?: ?([+-])(\d{1,2})(?::?(\d\d))?(?: utc)?)?$/i;

const pad = (n: number, width = 2) => String(n).padStart(width, '0');
const dayText = ({ year, month, day }: Day) => `${pad(year, 4)}-${pad(month)}-${pad(day)}`;
const startOf = ({ year, month, day }: Day) => Date.UTC(year, month - 1, day);
const exists = (day: Day) => day.year >= 1000 && new Date(startOf(day)).toISOString().startsWith(dayText(day));
const localOffset = (at: number) => -new Date(at).getTimezoneOffset();

function monthOf(name: string): number {
  return MONTHS.findIndex((month) => month.startsWith(name.toLowerCase())) + 1;
}

/** Every day that the text can mean; null when it is not written like a date. */
function daysOf(text: string, clock: Clock): Day[] | null {
  const shift = NEAR_DAYS.get(text.toLowerCase());
  if (shift !== undefined) {
    const at = new Date(clock.now + (clock.zone === 'local' ? localOffset(clock.now) * MINUTE : 0) + shift * DAY);
    return [{ year: at.getUTCFullYear(), month: at.getUTCMonth() + 1, day: at.getUTCDate() }];
  }
  const day = (year = '', month: string | number = '', ofMonth = '') => ({
    year: Number(year),
    month: Number(month),
    day: Number(ofMonth),
  });
  let match = /^(\d{4})[-./](\d\d?)[-./](\d\d?)$/.exec(text);
  if (match) return [day(match[1], match[2], match[3])];
  match = /^(\d\d?)[-./] ?(\d\d?)[-./] ?(\d{4})$/.exec(text);
  if (match) {
    const dayFirst = day(match[3], match[2], match[1]);
    return dayFirst.day === dayFirst.month ? [dayFirst] : [dayFirst, day(match[3], match[1], match[2])];
  }
  match = /^(\d\d?)(?:\.|st|nd|rd|th)?[ -]([a-z]{3,9})\.?,?[ -](\d{4})$/i.exec(text);
  if (match) return [day(match[3], monthOf(match[2] ?? ''), match[1])];
  match = /^([a-z]{3,9})\.? (\d\d?)(?:st|nd|rd|th)?,? (\d{4})$/i.exec(text);
  return match ? [day(match[3], monthOf(match[1] ?? ''), match[2])] : null;
}

function timeOfDay(text: string): TimeOfDay | null {
  if (text === '') return { ms: 0, fraction: '', offset: null };
  const match = TIME_OF_DAY.exec(text);
  if (!match) return null;
  const [, hours, minutes = 0, seconds = 0, fraction = '', half, utc, sign, zoneHours, zoneMinutes = 0] = match;
  let hour = Number(hours);
  if (half) {
    if (hour < 1 || hour > 12) return null;
    hour = (hour % 12) + (half.toLowerCase() === 'p' ? 12 : 0);
  }
  if (hour > 23 || Number(minutes) > 59 || Number(seconds) > 59) return null;
  if (Number(zoneHours) > 14 || Number(zoneMinutes) > 59) return null;
  const east = (sign === '-' ? -1 : 1) * (Number(zoneHours) * 60 + Number(zoneMinutes));
  return {
    ms: (hour * 60 + Number(minutes)) * MINUTE + Number(seconds) * 1000,
    fraction: fraction.replace(/0+$/, ''),
    offset: sign ? east : utc ? 0 : null,
  };
}

/** The offsets under which local clocks show this time: none in the hour they skip, two in the hour they repeat. */
function localOffsets(wall: number): number[] {
  const around = new Set([localOffset(wall - DAY), localOffset(wall + DAY)]);
  return [...around].filter((offset) => localOffset(wall - offset * MINUTE) === offset);
}

function offsetText(offset: number): string {
  return `${offset < 0 ? '-' : '+'}${pad(Math.floor(Math.abs(offset) / 60))}:${pad(Math.abs(offset) % 60)}`;
}

function instant(text: string, at: number, fraction: string): Reading<string> {
  // The broker counts nanoseconds since 1970 in 63 bits.
  if (at < 0 || at >= Date.UTC(2262, 0, 1)) return wrong(`${text} is not between the years 1970 and 2261.`);
  return value(`${new Date(at).toISOString().slice(0, 19)}${fraction ? `.${fraction}` : ''}Z`);
}

function readRelative(text: string, now: number): Reading<string> | null {
  if (/^now$/i.test(text)) return instant(text, now, '');
  const [, ahead, back] = /^(?:in (\d.*)|(\d.*) ago)$/i.exec(text) ?? [];
  const span = ahead ?? back;
  if (span === undefined) return null;
  const reading = readDuration(span, null);
  if (reading.state === 'value') return instant(text, now + (ahead ? reading.value : -reading.value), '');
  if (reading.state !== 'ambiguous') return reading;
  return ambiguous(
    text,
    reading.choices.map((choice) => (ahead ? `in ${choice}` : `${choice} ago`)),
  );
}

/** Seconds, milliseconds, microseconds or nanoseconds. Between 2001 and 2261, a number fits only one of them. */
function readUnix(text: string): Reading<string> | null {
  const [, whole, decimals = ''] = /^(\d{9,19})(?:\.(\d{1,9}))?$/.exec(text) ?? [];
  if (whole === undefined) return null;
  for (const finer of [0, 3, 6, 9]) {
    const at = Number(whole.slice(0, whole.length - finer)) * 1000;
    const fraction = (whole.slice(whole.length - finer) + decimals).slice(0, 9).replace(/0+$/, '');
    if (at >= Date.UTC(2001, 0, 1) && at < Date.UTC(2262, 0, 1)) return instant(text, at, fraction);
  }
  return wrong(`${text} is not a Unix timestamp of the years 2001 to 2261.`);
}

/**
 * A moment as RFC 3339 in UTC: `2026-11-30T09:00:00Z`, `2026-11-30 09:00:00 UTC`, `30 Nov 2026 9am`, `tomorrow 09:00`,
 * `in 2h`, `5 min ago`, `1796029200`.
 */
export function readTime(typed: string, clock: Clock): Reading<string> {
  const text = tidy(typed);
  if (text === '') return EMPTY;
  const dateless = readRelative(text, clock.now) ?? readUnix(text);
  if (dateless) return dateless;
  const rest = text.replace(WEEKDAY, '');
  const [, datePart = '', timePart = ''] = DATE_AND_TIME.exec(rest) ?? [rest, rest];
  // A weekday alone does not say which week.
  const written = datePart === '' && rest !== text ? null : daysOf(datePart, clock);
  const time = timeOfDay(timePart);
  if (!written || !time) return wrong(`${text} is not a time; write it like 2026-11-30 09:00, 2h ago, or in 2h.`);
  const days = written.filter(exists);
  const [day] = days;
  if (!day) return wrong(`${datePart} is not a day of the calendar.`);
  if (days.length > 1) {
    const named = (one: Day) => {
      const month = MONTHS[one.month - 1] ?? '';
      return `${one.day} ${month.charAt(0).toUpperCase()}${month.slice(1)} ${one.year} ${timePart}`.trim();
    };
    return ambiguous(text, days.map(named));
  }
  const wall = startOf(day) + time.ms;
  const offsets = time.offset !== null ? [time.offset] : clock.zone === 'utc' ? [0] : localOffsets(wall);
  const [offset] = offsets;
  if (offset === undefined) return wrong(`${text} is skipped when the clocks go forward.`);
  if (offsets.length > 1) {
    return ambiguous(
      text,
      offsets.map((one) => `${dayText(day)} ${timePart || '00:00'} ${offsetText(one)}`),
    );
  }
  return instant(text, wall - offset * MINUTE, time.fraction);
}

/** "2026-11-30 09:00:00 UTC", after the local time where the console shows local times. */
export function timeWords(iso: string, zone: Zone): string {
  const show = iso.includes('.') ? exactTime : dateTime;
  return zone === 'utc' ? show(iso, 'utc') : `${show(iso, 'local')} local time (${show(iso, 'utc')})`;
}
