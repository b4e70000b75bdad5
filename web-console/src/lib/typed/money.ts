import { currencySign, exponentOf } from '../money';
import { type Decimal, NUMBER, plainText, readDecimal, times } from './decimal';
import { ambiguous, andThen, EMPTY, type Reading, required, tidy, value, wrong } from './reading';

const SIGN = String.raw`[A-Za-z]{0,2}\p{Sc}|[A-Za-z]{3}`;
const AMOUNT = new RegExp(String.raw`^(${SIGN})? ?\+?(${NUMBER})(k)? ?(${SIGN})?$`, 'iu');
const MOST = 10n ** 14n;

function names(sign: string, currency: string): boolean {
  const own = currencySign(currency);
  // People write $ for CA$, and US$ for $.
  return [currency, own, own.replace(/^[A-Z]+(?=\p{Sc})/u, ''), currency.slice(0, 2) + own].includes(
    sign.toUpperCase(),
  );
}

/** An amount in minor units: `12,50`, `1.000,00`, `$ 20`, `20 USD`, `2k`. */
export function readMoney(typed: string, currency: string): Reading<number> {
  // NFKC turns the full-width digits and yen sign of a Japanese keyboard into plain ones.
  const text = tidy(typed.normalize('NFKC'));
  if (text === '') return EMPTY;
  if (/^[^\d]*[-−]\D*\d/.test(text)) return wrong(`${text} is less than zero.`);
  const [, before, number, thousands, after] = AMOUNT.exec(text.replace(/(?<=\d)[.,][-–]/, '')) ?? [];
  const meanings = number === undefined ? null : readDecimal(number);
  const places = exponentOf(currency);
  if (!meanings) return wrong(`${text} is not an amount; write it like ${places > 0 ? '20 or 1250.50' : '2000'}.`);
  if ([before, after].some((sign) => sign && !names(sign, currency))) {
    return wrong(`${text} is not in ${currency}, the currency of this amount.`);
  }
  const minor = (decimal: Decimal) => times(decimal, 10n ** BigInt(places + (thousands ? 3 : 0)));
  // The console prints ¥1,000, and a yen has no fraction.
  if (meanings.kind === 'two' && !(meanings.separator === ',' && places === 0 && !thousands)) {
    const possible = [meanings.grouped, meanings.fraction].map(minor).filter(({ exact }) => exact);
    return ambiguous(
      text,
      possible.map(({ whole }) => moneyText(whole, currency)),
    );
  }
  const { whole, exact } = minor(meanings.kind === 'one' ? meanings.number : meanings.grouped);
  if (!exact) return wrong(`${text} has too many decimal places: ${currency} has ${places || 'none'}.`);
  return whole > MOST ? wrong(`${text} is more than this field takes.`) : value(Number(whole));
}

/** For a field that needs an amount above zero. */
export function readPositiveMoney(typed: string, currency: string): Reading<number> {
  return andThen(required(readMoney(typed, currency), 'An amount is needed.'), (amount) =>
    amount > 0 ? value(amount) : wrong('The amount must be more than zero.'),
  );
}

/** What a field shows of a stored amount: a text with one meaning. */
export function moneyText(minor: number | bigint, currency: string): string {
  const text = plainText({ digits: BigInt(minor), places: exponentOf(currency) });
  return /\.\d$/.test(text) ? `${text}0` : text;
}
