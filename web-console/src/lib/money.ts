// Amounts are whole minor units. They become text through decimal strings, never through floating point.

// ISO 4217 exponents, which billing uses too. Intl's own table differs for some currencies, such as HUF and IQD.
const EXPONENTS: readonly (readonly [number, string])[] = [
  [0, 'BIF CLP DJF GNF ISK JPY KMF KRW PYG RWF UGX UYI VND VUV XAF XOF XPF'],
  [3, 'BHD IQD JOD KWD LYD OMR TND'],
  [4, 'CLF UYW'],
];

/** The number of decimal places of a currency's minor unit. */
export function exponentOf(currency: string): number {
  return EXPONENTS.find(([, codes]) => codes.split(' ').includes(currency))?.[0] ?? 2;
}

function formatter(currency: string, mostPlaces: number): Intl.NumberFormat {
  return new Intl.NumberFormat('en-US', {
    style: 'currency',
    currency,
    minimumFractionDigits: exponentOf(currency),
    maximumFractionDigits: mostPlaces,
  });
}

/** An amount in minor units: `$1,234.50`, `¥1,235`, `KWD 1.235`. */
export function money(minor: number | bigint, currency: string): string {
  const places = exponentOf(currency);
  const decimal = `${BigInt(minor)}e-${places}` as Intl.StringNumericLiteral;
  return formatter(currency, places).format(decimal).replace('-', '−');
}

/** An amount in major units without a sign or groups: `1234.50`. */
export function plainAmount(minor: number, currency: string): string {
  const places = exponentOf(currency);
  const format = new Intl.NumberFormat('en-US', { minimumFractionDigits: places, useGrouping: false });
  return format.format(`${BigInt(minor)}e-${places}` as Intl.StringNumericLiteral);
}

/** A price in major units with all its digits: `$0.085`. */
export function unitPrice(major: string, currency: string): string {
  return formatter(currency, 20).format(major as Intl.StringNumericLiteral);
}

/** The sign that `money` prints for a currency: `$`, `CA$`, `KWD`. */
export function currencySign(currency: string): string {
  const parts = formatter(currency, 20).formatToParts(0);
  return parts.find((part) => part.type === 'currency')?.value ?? currency;
}

/** `part` in whole percent of `whole`, rounded down. It may be above 100. */
export function percentOf(part: number, whole: number): number {
  return whole > 0 ? Number((BigInt(part) * 100n) / BigInt(whole)) : 0;
}
