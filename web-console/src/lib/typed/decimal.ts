/** An exact number: `digits` divided by ten to the power of `places`. */
export interface Decimal {
  digits: bigint;
  places: number;
}

/** The source of a pattern for a number with separators and an optional exponent; `readDecimal` judges the match. */
export const NUMBER = String.raw`[.,]?\d(?:[\d.,'’_]| (?=\d))*(?:[eE]\+?\d{1,2}(?!\d))?`;

/**
 * One separator before exactly three digits, as in `10.000` and `1,500`, marks thousands for some people and a
 * fraction for others. Such a number has both meanings, and the caller chooses or asks.
 */
export type DecimalMeanings =
  { kind: 'one'; number: Decimal } | { kind: 'two'; separator: string; grouped: Decimal; fraction: Decimal };

const GROUPED = /^[1-9]\d{0,2}([.,'’_ ])\d{3}(?:\1\d{3})*$/;

function decimal(whole: string, fraction: string, exponent: number): Decimal {
  return { digits: BigInt(whole.replace(/\D/g, '') + fraction) * 10n ** BigInt(exponent), places: fraction.length };
}

/** Reads a match of `NUMBER`; null when its separators follow no convention. */
export function readDecimal(text: string): DecimalMeanings | null {
  const [mantissa = '', power = '0'] = text.split(/e/i);
  const exponent = Number(power);
  const one = (whole: string, fraction = ''): DecimalMeanings => ({
    kind: 'one',
    number: decimal(whole, fraction, exponent),
  });
  const [, whole = '', separator = '', fraction = ''] = /^(.*)([.,])(\d*)$/.exec(mantissa) ?? [];
  if (GROUPED.test(mantissa)) {
    if (!separator || /\D/.test(whole)) return one(mantissa);
    if (exponent > 0) return one(whole, fraction);
    return { kind: 'two', separator, grouped: decimal(mantissa, '', 0), fraction: decimal(whole, fraction, 0) };
  }
  if (!separator) return /^\d+$/.test(mantissa) ? one(mantissa) : null;
  if (/^\d*$/.test(whole)) return one(whole, fraction);
  return GROUPED.test(whole) && !whole.includes(separator) ? one(whole, fraction) : null;
}

/** The product, rounded half up, and whether no rounding was needed. */
export function times({ digits, places }: Decimal, factor: bigint): { whole: bigint; exact: boolean } {
  const divisor = 10n ** BigInt(places);
  const product = digits * factor;
  return { whole: (product * 2n + divisor) / (divisor * 2n), exact: product % divisor === 0n };
}

/** A text that has this number as its only meaning. */
export function plainText({ digits, places }: Decimal): string {
  const all = digits.toString().padStart(places + 1, '0');
  const whole = all.slice(0, all.length - places);
  const fraction = all.slice(all.length - places).replace(/0+$/, '');
  if (fraction === '') return whole;
  // A fourth digit keeps the fraction from looking like a group of thousands.
  return `${whole}.${fraction.length === 3 && whole !== '0' ? `${fraction}0` : fraction}`;
}

const NUMBER_AND_UNIT = new RegExp(`^\\+?(${NUMBER}) ?(\\p{L}*)$`, 'u');

/** Splits tidied text into one number and the letters after it; null for any other shape. */
export function numberAndUnit(text: string): { meanings: DecimalMeanings; unit: string } | null {
  const [, number, unit = ''] = NUMBER_AND_UNIT.exec(text) ?? [];
  const meanings = number === undefined ? null : readDecimal(number);
  return meanings && { meanings, unit };
}
