import { exactBytes } from '../format';
import { numberAndUnit, plainText, times } from './decimal';
import { ambiguous, EMPTY, type Reading, saysNothing, tidy, value, wrong } from './reading';

/** The units offered beside a field, for a number typed without one. */
export const SIZE_UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'KB', 'MB', 'GB', 'TB'] as const;
export type SizeUnit = (typeof SIZE_UNITS)[number];

const PREFIXES = ['kilo', 'mega', 'giga', 'tera', 'peta', 'exa'];

/** KB is 1000 bytes and KiB is 1024, in either case of letters. */
const FACTORS = new Map<string, bigint>([
  ...['b', 'byte', 'bytes'].map((name) => [name, 1n] as const),
  ...PREFIXES.flatMap((prefix, i) => {
    const letter = prefix.charAt(0);
    const decimal = [letter, `${letter}b`, `${prefix}byte`, `${prefix}bytes`];
    return [
      ...decimal.map((name) => [name, 1000n ** BigInt(i + 1)] as const),
      ...[`${letter}i`, `${letter}ib`].map((name) => [name, 1024n ** BigInt(i + 1)] as const),
    ];
  }),
]);

/** A size in bytes: `10 GB`, `10gb`, `1,5 GiB`, `1,048,576 bytes`. A bare number counts in `bare`. */
export function readSize(typed: string, bare: SizeUnit): Reading<number> {
  const text = tidy(typed);
  if (saysNothing(text)) return EMPTY;
  if (/^[-−] ?\d/.test(text)) return wrong(`${text} is less than zero.`);
  const parts = numberAndUnit(text);
  const unit = parts?.unit || bare;
  const factor = FACTORS.get(unit.toLowerCase());
  if (!parts || !factor) return wrong(`${text} is not a size; write it like 512 MiB or 10 GiB.`);
  const { meanings } = parts;
  // The console prints 1,024 bytes, and there is no fraction of a byte.
  if (meanings.kind === 'two' && !(meanings.separator === ',' && factor === 1n)) {
    const numbers = [meanings.grouped, meanings.fraction].filter((number) => factor > 1n || times(number, 1n).exact);
    return ambiguous(
      text,
      numbers.map((number) => `${plainText(number)} ${unit}`),
    );
  }
  const { whole, exact } = times(meanings.kind === 'one' ? meanings.number : meanings.grouped, factor);
  if (!exact && (factor === 1n || whole === 0n)) return wrong(`${text} is not a whole number of bytes.`);
  if (whole > Number.MAX_SAFE_INTEGER) return wrong(`${text} is more than 9 PB, the most this field takes.`);
  return value(Number(whole));
}

const EXACT_UNITS = ['TiB', 'TB', 'GiB', 'GB', 'MiB', 'MB', 'KiB', 'KB'] as const;
const factorOf = (unit: string) => Number(FACTORS.get(unit.toLowerCase()));

/** A size without rounding, in the largest unit that needs at most two decimals: "40 GB", "1.5 GiB". */
export function sizeWords(size: number): string {
  const unit = EXACT_UNITS.find(
    (name) => size >= factorOf(name) && ((size % factorOf(name)) * 100) % factorOf(name) === 0,
  );
  return unit ? `${size / factorOf(unit)} ${unit}` : exactBytes(size);
}

/**
 * What a field shows of a stored size: a whole number of the largest unit that fits. A negative size is no limit, and
 * so is one too large for an exact number.
 */
export function sizeField(size: number, fallback: SizeUnit): { text: string; unit: SizeUnit } {
  if (size < 0 || !Number.isSafeInteger(size)) return { text: '', unit: fallback };
  const unit = EXACT_UNITS.find((name) => size > 0 && size % factorOf(name) === 0) ?? 'B';
  return { text: String(size / factorOf(unit)), unit };
}
