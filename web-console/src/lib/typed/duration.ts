import { durationWords, type FormUnit, parseDuration, toDuration, wholeUnit } from '../duration';
import { type Decimal, type DecimalMeanings, NUMBER, plainText, readDecimal, times } from './decimal';
import { ambiguous, EMPTY, type Reading, saysNothing, tidy, type Unread, value, wrong } from './reading';

const SECOND = 1_000_000_000n;
const DAY = 86_400n * SECOND;

/** Nanoseconds by the name of a unit. As in the nats CLI, a month has 30 days and a year 365. */
const FACTORS = new Map(
  (
    [
      [1n, 'ns nanosecond nanoseconds'],
      [1_000n, 'us µs μs microsecond microseconds'],
      [1_000_000n, 'ms msec millisecond milliseconds'],
      [SECOND, 's sec secs second seconds'],
      [60n * SECOND, 'm min mins minute minutes'],
      [3_600n * SECOND, 'h hr hrs hour hours'],
      [DAY, 'd day days'],
      [7n * DAY, 'w wk wks week weeks'],
      [30n * DAY, 'mo month months'],
      [365n * DAY, 'y yr yrs year years'],
    ] as const
  ).flatMap(([factor, names]) => names.split(' ').map((name) => [name, factor] as const)),
);

/** The broker counts nanoseconds in 63 bits. */
const LONGEST = 292n * 365n * DAY;

const TERM = new RegExp(`(${NUMBER}) ?(\\p{L}*)(?:,? and |, | )?`, 'uy');

interface Term {
  meanings: DecimalMeanings;
  unit: string;
  factor: bigint;
  start: number;
  end: number;
}

/** The numbers with their units, largest unit first; null for any other text. */
function termsOf(text: string, bare: FormUnit | null): Term[] | null {
  const terms: Term[] = [];
  for (let start = 0; start < text.length; start = TERM.lastIndex) {
    TERM.lastIndex = start;
    const [all, number = '', letters] = TERM.exec(text) ?? [];
    if (all === undefined) return null;
    const unit = letters || (all === text ? bare : null);
    const factor = unit ? FACTORS.get(unit.toLowerCase()) : undefined;
    const meanings = readDecimal(number);
    const before = terms.at(-1);
    if (!unit || !factor || !meanings || (before && before.factor <= factor)) return null;
    terms.push({ meanings, unit, factor, start, end: TERM.lastIndex });
  }
  return terms;
}

/** The number of a term, or the question that the term raises. */
function numberOf(text: string, { meanings, unit, start, end }: Term): Decimal | Unread {
  const ask = (...terms: string[]) =>
    ambiguous(
      text,
      terms.map((term) => `${text.slice(0, start)}${term} ${text.slice(end)}`.trim()),
    );
  if (meanings.kind === 'two') {
    // The broker prints 1.234s, never with a zero at the end of the fraction.
    const printedByBroker = parseDuration(text) !== null && meanings.fraction.digits % 10n !== 0n;
    if (printedByBroker) return meanings.fraction;
    return ask(`${plainText(meanings.grouped)} ${unit}`, `${plainText(meanings.fraction)} ${unit}`);
  }
  // The nats CLI reads a capital M as months.
  if (unit === 'M' && start === 0)
    return ask(`${plainText(meanings.number)} min`, `${plainText(meanings.number)} months`);
  return meanings.number;
}

/** A duration in milliseconds: `7d`, `1 week`, `1h30m`, `6 d 23 h`, `0,5 days`. A bare number counts in `bare`. */
export function readDuration(typed: string, bare: FormUnit | null): Reading<number> {
  const text = tidy(typed);
  if (saysNothing(text)) return EMPTY;
  if (/^[-−] ?\d/.test(text)) return wrong(`${text} is less than zero.`);
  const terms = termsOf(text, bare);
  if (!terms) return wrong(`${text} is not a duration; write it like 30s, 5 min, 1h30m or 7 days.`);
  let nanos = 0n;
  for (const term of terms) {
    const number = numberOf(text, term);
    if ('state' in number) return number;
    const { whole, exact } = times(number, term.factor);
    if (whole === 0n && !exact) return wrong(`${text} is less than a nanosecond.`);
    nanos += whole;
  }
  if (nanos > LONGEST) return wrong(`${text} is more than 292 years, the most this field takes.`);
  return value(Number(nanos / 1_000_000n) + Number(nanos % 1_000_000n) / 1e6);
}

/** Several durations, each with its unit: `1s 30s 5m`, `1 s, 30 s`, `1m30s; 1d`. */
export function readDurations(typed: string): Reading<number[]> {
  const text = tidy(typed);
  if (saysNothing(text)) return EMPTY;
  const steps = text.split(/ ?; ?|,? then | ?, |(?<=\p{L}) ?,|(?<=\p{L}) /u).filter(Boolean);
  const read: number[] = [];
  for (const [at, step] of steps.entries()) {
    const reading = readDuration(step, null);
    if (reading.state === 'wrong') return reading;
    if (reading.state === 'ambiguous') {
      const choices = reading.choices.map((choice) => steps.map((other, i) => (i === at ? choice : other)).join(', '));
      return { ...reading, choices };
    }
    if (reading.state === 'empty' || reading.value === 0) return wrong(`${step} is no time to wait.`);
    read.push(reading.value);
  }
  return read.length ? value(read) : EMPTY;
}

export function durationsWords(steps: readonly number[]): string {
  return steps.map(durationWords).join(', then ');
}

/** What a field shows of a duration of the API; zero is an empty field. */
export function durationField(stored: string | null | undefined, fallback: FormUnit): { text: string; unit: FormUnit } {
  const ms = parseDuration(stored) ?? 0;
  if (ms <= 0 || ms > LONGEST / 1_000_000n) return { text: '', unit: fallback };
  const found = wholeUnit(ms);
  return found ? { text: String(found.value), unit: found.unit } : { text: toDuration(ms), unit: fallback };
}
