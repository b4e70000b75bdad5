import * as fc from 'fast-check';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { durationShort, durationWords, FORM_UNITS, parseDuration, toDuration } from '../duration';
import { bytes, count, dateTime, exactBytes, exactTime, shortCount, span } from '../format';
import { readCount, readPercent, readSequence } from './count';
import { durationField, durationsWords, readDuration, readDurations } from './duration';
import { problemOf, type Reading, valueOf } from './reading';
import { readSize, SIZE_UNITS, sizeField } from './size';
import { type Clock, readTime } from './time';

const HOUR = 3_600_000;
const DAY = 24 * HOUR;
const UTC: Clock = { zone: 'utc', now: Date.parse('2026-12-26T05:00:00Z') };
const LOCAL: Clock = { ...UTC, zone: 'local' };

const choicesOf = (reading: Reading<unknown>) => (reading.state === 'ambiguous' ? reading.choices : reading);

afterEach(() => vi.unstubAllEnvs());

describe('counts', () => {
  it.each([
    ['10000', 10_000],
    [' 49,992 ', 49_992],
    ['1 000', 1_000],
    ['1\u202f000', 1_000],
    ["1'000", 1_000],
    ['1.000.000', 1_000_000],
    ['10k', 10_000],
    ['1,5k', 1_500],
    ['2m', 2_000_000],
    ['25.4 M', 25_400_000],
    ['1e6', 1_000_000],
    ['1,000 messages', 1_000],
  ])('%j is %d', (text, wanted) => expect(valueOf(readCount(text))).toBe(wanted));

  it.each([
    ['1.5', 'whole'],
    ['1,5', 'reads as 1.5'],
    ['-3', 'less than zero'],
    ['1,23,4', 'not a number'],
    ['12 34', 'not a number'],
    ['0x10', 'not a number'],
    ['10 GB', 'not a number'],
    ['9007199254740992', 'more than'],
  ])('%j is refused: %s', (text, cause) => expect(problemOf(readCount(text))).toContain(cause));

  it('asks about a point before three digits', () => {
    expect(problemOf(readCount('10.000'))).toBe('Does 10.000 mean 10,000 or 10?');
    expect(choicesOf(readCount('1.250'))).toEqual(['1,250']);
    expect(choicesOf(readCount('1,500k'))).toEqual(['1,500,000', '1,500']);
  });

  it('takes the words for no limit as an empty field', () => {
    for (const text of ['', '  ', 'no limit', '-1']) expect(readCount(text).state).toBe('empty');
  });

  it('keeps all digits of a sequence', () => {
    expect(valueOf(readSequence('18,446,744,073,709,551,615'))).toBe('18446744073709551615');
    for (const text of ['18446744073709551616', '0']) expect(readSequence(text).state).toBe('wrong');
  });

  it('reads a percentage with or without its sign', () => {
    for (const text of ['50', '50%', ' 50 % ']) expect(valueOf(readPercent(text))).toBe(50);
    for (const text of ['101%', '0,5%', '%']) expect(readPercent(text).state).toBe('wrong');
  });
});

describe('sizes', () => {
  it.each([
    ['10 GB', 10e9],
    ['10gb', 10e9],
    ['10G', 10e9],
    ['1MB', 1e6],
    ['10 GiB', 10_737_418_240],
    ['1,5', 1.5e9],
    ['0,125', 125e6],
    ['1 000', 1e12],
    ['1.234,5 MB', 1_234_500_000],
    ['1,234.5 MB', 1_234_500_000],
    ['1,024 bytes', 1_024],
    ['1.1 KB', 1_100],
  ])('%j beside GB is %d bytes', (text, wanted) => expect(valueOf(readSize(text, 'GB'))).toBe(wanted));

  it('asks about one separator before three digits', () => {
    expect(choicesOf(readSize('1,500', 'GB'))).toEqual(['1500 GB', '1.5 GB']);
    expect(choicesOf(readSize('1.024 MB', 'GB'))).toEqual(['1024 MB', '1.0240 MB']);
  });

  it.each(['1.5 B', '10 XB', '7d', 'GB', '10 EB', '0.0000001 KB'])('%j is refused', (text) =>
    expect(readSize(text, 'GB').state).toBe('wrong'),
  );

  it('shows a stored size in the unit that it was set in', () => {
    expect(sizeField(10_737_418_240, 'MB')).toEqual({ text: '10', unit: 'GiB' });
    expect(sizeField(20e9, 'MB')).toEqual({ text: '20', unit: 'GB' });
  });
});

describe('durations', () => {
  it.each([
    ['7d', 7 * DAY],
    ['1 week', 7 * DAY],
    ['2m', 120_000],
    ['30s', 30_000],
    ['0,5', 12 * HOUR],
    ['1,5', 36 * HOUR],
    ['168h0m0s', 7 * DAY],
    ['6 d 23 h', 7 * DAY - HOUR],
    ['1 hour and 30 minutes', 1.5 * HOUR],
    ['1.234s', 1_234],
    ['1 year', 365 * DAY],
  ])('%j beside days is %d ms', (text, wanted) => expect(valueOf(readDuration(text, 'days'))).toBe(wanted));

  it('asks what is not clear', () => {
    expect(choicesOf(readDuration('1.000', 'seconds'))).toEqual(['1000 seconds', '1 seconds']);
    expect(choicesOf(readDuration('1.000s', null))).toEqual(['1000 s', '1 s']);
    expect(choicesOf(readDuration('6M', 'days'))).toEqual(['6 min', '6 months']);
  });

  it.each(['soon', '1h30', '1:30', '5 m 5 m', '10 GB', '300 years', '-5s'])('%j is refused', (text) =>
    expect(readDuration(text, 'days').state).toBe('wrong'),
  );

  it('reads a list of waits', () => {
    expect(valueOf(readDurations('1s 1m30s,1d'))).toEqual([1_000, 90_000, DAY]);
    expect(valueOf(readDurations('1,5 s, 30 s; 5 min'))).toEqual([1_500, 30_000, 300_000]);
    for (const text of ['1 5 10', '1,5,10s', '0s']) expect(readDurations(text).state).toBe('wrong');
  });
});

describe('times', () => {
  it.each([
    ['2026-12-26 05:38:22 UTC', '2026-12-26T05:38:22Z'],
    ['2026-12-26T05:38:22.123456789Z', '2026-12-26T05:38:22.123456789Z'],
    ['2026-12-26T06:38:22+01:00', '2026-12-26T05:38:22Z'],
    ['2026-12-26 05:38 UTC-5', '2026-12-26T10:38:00Z'],
    ['2026-12-26', '2026-12-26T00:00:00Z'],
    ['13.01.2027 09:00', '2027-01-13T09:00:00Z'],
    ['1/13/2027 9:00 PM', '2027-01-13T21:00:00Z'],
    ['01.01.2027', '2027-01-01T00:00:00Z'],
    ['Sat, 26 Dec 2026 05:38:22 GMT', '2026-12-26T05:38:22Z'],
    ['January 2, 2027 at 12am', '2027-01-02T00:00:00Z'],
    ['tomorrow 09:00', '2026-12-27T09:00:00Z'],
    ['09:42:18.204', '2026-12-26T09:42:18.204Z'],
    ['1796029200', '2026-11-30T09:00:00Z'],
    ['1796029200.25', '2026-11-30T09:00:00.25Z'],
    ['1796029200120', '2026-11-30T09:00:00.12Z'],
    ['1796029200123456789', '2026-11-30T09:00:00.123456789Z'],
    ['in 2h', '2026-12-26T07:00:00Z'],
    ['6 d 23 h ago', '2026-12-19T06:00:00Z'],
  ])('%j is %s', (text, wanted) => expect(valueOf(readTime(text, UTC))).toBe(wanted));

  it.each(['20261130', '17960292000', '202611300900', '20261130090000'])('%j is no Unix timestamp', (text) =>
    expect(readTime(text, UTC).state).toBe('wrong'),
  );

  it('asks which is the day and which the month', () => {
    expect(choicesOf(readTime('02.01.2027 09:00', UTC))).toEqual(['2 January 2027 09:00', '1 February 2027 09:00']);
  });

  it.each(['2027-02-30', '2027-01-02 25:00', '02.01.27', '1', 'Monday 09:00', '2027-01-02 09:00 CET', '1969-12-31'])(
    '%j is refused',
    (text) => expect(readTime(text, UTC).state).toBe('wrong'),
  );

  it('reads a time without a zone in the zone that the console shows', () => {
    vi.stubEnv('TZ', 'Europe/Berlin');
    expect(valueOf(readTime('2027-01-02 09:00', UTC))).toBe('2027-01-02T09:00:00Z');
    expect(valueOf(readTime('2027-01-02 09:00', LOCAL))).toBe('2027-01-02T08:00:00Z');
    expect(problemOf(readTime('2027-03-28 02:30', LOCAL))).toContain('skipped');
    expect(choicesOf(readTime('2027-10-31 02:30', LOCAL))).toEqual([
      '2027-10-31 02:30 +02:00',
      '2027-10-31 02:30 +01:00',
    ]);
  });
});

describe('what the console prints is read back', () => {
  const whole = fc.oneof(fc.nat(2_000_000), fc.maxSafeNat());
  const ms = fc.oneof(fc.integer({ min: 1, max: 100_000 }), fc.integer({ min: 1, max: 100 * 365 * DAY }));

  it('counts and sequences', () => {
    fc.assert(
      fc.property(whole, fc.bigInt(1n, 2n ** 64n - 1n), (n, seq) => {
        expect(valueOf(readCount(count(n)))).toBe(n);
        expect(valueOf(readSequence(count(seq)))).toBe(String(seq));
        // A short count is rounded down to two or three digits.
        expect(valueOf(readCount(shortCount(n)))).toBeGreaterThanOrEqual(n * 0.9);
        expect(valueOf(readCount(shortCount(n)))).toBeLessThanOrEqual(n);
      }),
    );
  });

  it('sizes', () => {
    fc.assert(
      fc.property(whole, fc.constantFrom(...SIZE_UNITS), (size, unit) => {
        expect(valueOf(readSize(exactBytes(size), unit))).toBe(size);
        expect(valueOf(readSize(bytes(size), unit))).toBeGreaterThanOrEqual(size * 0.9);
        expect(valueOf(readSize(bytes(size), unit))).toBeLessThanOrEqual(size);
        const field = sizeField(size, unit);
        expect(valueOf(readSize(field.text, field.unit))).toBe(size);
      }),
    );
  });

  it('durations', () => {
    fc.assert(
      fc.property(ms, fc.constantFrom(...FORM_UNITS), (length, unit) => {
        const stored = toDuration(length);
        for (const text of [stored, durationWords(length), durationShort(stored)]) {
          expect(valueOf(readDuration(text, unit))).toBe(length);
        }
        const field = durationField(stored, unit);
        expect(valueOf(readDuration(field.text, field.unit))).toBe(length);
        expect(span(valueOf(readDuration(span(length), unit)) ?? NaN)).toBe(span(length));
      }),
    );
  });

  it('lists of waits', () => {
    fc.assert(
      fc.property(fc.array(ms, { minLength: 1, maxLength: 5 }), (steps) => {
        expect(valueOf(readDurations(durationsWords(steps)))).toEqual(steps);
        expect(valueOf(readDurations(steps.map(toDuration).join(' ')))).toEqual(steps);
      }),
    );
  });

  it('times, in both zones', () => {
    // A zone without summer time, where no hour is repeated.
    vi.stubEnv('TZ', 'Asia/Kolkata');
    const moment = fc.integer({ min: 0, max: Date.UTC(2261, 0, 1) });
    fc.assert(
      fc.property(moment, fc.constantFrom(UTC, LOCAL), (at, clock) => {
        const iso = new Date(at).toISOString();
        const read = (text: string) => Date.parse(valueOf(readTime(text, clock)) ?? '');
        expect(read(iso)).toBe(at);
        expect(read(exactTime(iso, clock.zone))).toBe(at);
        expect(read(dateTime(iso, clock.zone))).toBe(at - (at % 1000));
      }),
    );
  });
});

describe.each<[string, (text: string) => Reading<unknown>, (read: never) => boolean]>([
  ['a count', readCount, (n: number) => Number.isSafeInteger(n) && n >= 0],
  ['a sequence', readSequence, (seq: string) => /^[1-9]\d{0,19}$/.test(seq)],
  ['a percentage', readPercent, (n: number) => Number.isInteger(n) && n >= 0 && n <= 100],
  ['a size', (text) => readSize(text, 'MB'), (n: number) => Number.isSafeInteger(n) && n >= 0],
  ['a duration', (text) => readDuration(text, 'hours'), (ms: number) => parseDuration(toDuration(ms)) !== null],
  ['a list of waits', readDurations, (steps: number[]) => steps.every((ms) => parseDuration(toDuration(ms)))],
  ['a time', (text) => readTime(text, UTC), (iso: string) => Date.parse(iso) >= 0],
])('any text typed as %s', (_, read, usable) => {
  const pieces = "0 1 5 12 000 500 2027 . , ' : - + % e k M GB s d h T Z in ago 02.01.2027 09:00 Jan".split(' ');
  const nearlyRight = fc.array(fc.constantFrom(' ', ...pieces), { maxLength: 7 }).map((parts) => parts.join(''));
  const texts = fc.oneof({ weight: 5, arbitrary: nearlyRight }, fc.string({ unit: 'binary' }));

  it('gives a usable value, a reason, or choices; outer spaces change nothing', () => {
    fc.assert(
      fc.property(texts, (text) => {
        const reading = read(text);
        expect(read(` \t${text}\u00a0 `)).toEqual(reading);
        if (reading.state === 'value') expect(usable(reading.value as never)).toBe(true);
        if (reading.state !== 'ambiguous') return;
        expect(reading.choices.length).toBeGreaterThan(0);
        expect(reading.choices).not.toContain(text);
      }),
    );
  });
});

it('reads a comma before one or two digits as the point is read', () => {
  fc.assert(
    fc.property(fc.nat(99_999), fc.nat(99), (whole, fraction) => {
      const megabytes = whole * 1e6 + Number(String(fraction).padEnd(6, '0'));
      for (const mark of '.,') expect(valueOf(readSize(`${whole}${mark}${fraction}`, 'MB'))).toBe(megabytes);
    }),
  );
});

it('offers choices that each have one meaning', () => {
  const twoWays = fc.tuple(fc.integer({ min: 1, max: 999 }), fc.constantFrom('.', ','), fc.nat(999));
  const readers = [(text: string) => readCount(`${text}k`), (text: string) => readSize(text, 'KB')];
  fc.assert(
    fc.property(twoWays, ([whole, mark, rest]) => {
      const text = `${whole}${mark}${String(rest).padStart(3, '0')}`;
      const thousands = whole * 1000 + rest;
      const [counted, sized] = readers.map((reader) => choicesOf(reader(text)) as string[]);
      expect(counted?.map((choice) => valueOf(readCount(choice)))).toEqual([thousands * 1000, thousands]);
      expect(sized?.map((choice) => valueOf(readSize(choice, 'GB')))).toEqual([thousands * 1000, thousands]);
      const timed = choicesOf(readDuration(text, 'seconds')) as string[];
      expect(timed.map((choice) => valueOf(readDuration(choice, null)))).toEqual([thousands * 1000, thousands]);
    }),
  );
});
