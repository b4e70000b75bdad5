import { count } from '../format';
import { numberAndUnit, plainText, times } from './decimal';
import { ambiguous, andThen, EMPTY, type Reading, saysNothing, tidy, value, wrong } from './reading';

const FACTORS = new Map([
  ['', 1n],
  ['k', 10n ** 3n],
  ['thousand', 10n ** 3n],
  ['m', 10n ** 6n],
  ['million', 10n ** 6n],
  ['g', 10n ** 9n],
  ['billion', 10n ** 9n],
  ['t', 10n ** 12n],
]);

const LAST_SEQUENCE = 2n ** 64n - 1n;

function readWhole(typed: string, most: bigint): Reading<bigint> {
  const text = tidy(typed);
  if (saysNothing(text)) return EMPTY;
  if (/^[-−] ?\d/.test(text)) return wrong(`${text} is less than zero.`);
  const parts = numberAndUnit(text.replace(/ (messages?|consumers?|streams?|times)$/i, ''));
  const factor = parts ? FACTORS.get(parts.unit.toLowerCase()) : undefined;
  if (!parts || !factor) return wrong(`${text} is not a number; write it like 2500, 2,500 or 10k.`);
  const { meanings } = parts;
  // The console prints 49,992, and a count has no fraction.
  if (meanings.kind === 'two' && !(meanings.separator === ',' && factor === 1n)) {
    const wholes = [meanings.grouped, meanings.fraction].map((number) => times(number, factor));
    return ambiguous(
      text,
      wholes.filter(({ exact }) => exact).map(({ whole }) => count(whole)),
    );
  }
  const number = meanings.kind === 'one' ? meanings.number : meanings.grouped;
  const { whole, exact } = times(number, factor);
  if (!exact)
    return wrong(`${text} is not a whole number${factor === 1n ? ` (it reads as ${plainText(number)})` : ''}.`);
  return whole > most ? wrong(`${text} is more than ${count(most)}, the most this field takes.`) : value(whole);
}

/** A whole number from zero: `2500`, `2,500`, `2 500`, `10k`, `25.4 M`. */
export function readCount(text: string): Reading<number> {
  return andThen(readWhole(text, BigInt(Number.MAX_SAFE_INTEGER)), (whole) => value(Number(whole)));
}

/** A sequence, written like a count. It has up to 20 digits, so its value is the decimal text that the API takes. */
export function readSequence(text: string): Reading<string> {
  return andThen(readWhole(text, LAST_SEQUENCE), (whole) =>
    whole === 0n ? wrong('Sequences are counted from 1.') : value(whole.toString()),
  );
}

/** A count with a sign and of any size, as the decimal text that the API takes. */
export function readIncrement(typed: string): Reading<string> {
  const [, sign = '', amount = ''] = /^([-−+]?) ?(.*)$/.exec(tidy(typed)) ?? [];
  const minus = sign === '' || sign === '+' ? '' : '-';
  if (sign && /^[-−+]/.test(amount)) return wrong(`${tidy(typed)} has two signs.`);
  const reading = readWhole(amount, 10n ** 1000n);
  if (reading.state === 'ambiguous')
    return ambiguous(
      tidy(typed),
      reading.choices.map((choice) => minus + choice),
    );
  return andThen(reading, (whole) => value(whole ? minus + whole.toString() : '0'));
}

/** A whole percentage up to 100, with or without its sign. */
export function readPercent(text: string): Reading<number> {
  const tidied = tidy(text);
  return andThen(readCount(tidied.replace(/(?<=\d) ?(%|percent)$/i, '')), (share) =>
    share > 100 ? wrong(`${tidied} is not a share from 0 to 100 percent.`) : value(share),
  );
}

/** The text of a limit's field. A limit too large for an exact number can never act, and shows as none. */
export function countText(limit: number | undefined): string {
  return limit !== undefined && limit > 0 && Number.isSafeInteger(limit) ? String(limit) : '';
}
