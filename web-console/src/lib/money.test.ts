import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { money, percentOf, unitPrice } from './money';
import { readEmails, readPercentages } from './typed/lists';
import { moneyText, readMoney } from './typed/money';
import { problemOf, valueOf } from './typed/reading';

describe('printing money', () => {
  it.each([
    [123_450, 'USD', '$1,234.50'],
    [5, 'EUR', '€0.05'],
    [-1310, 'GBP', '−£13.10'],
    [1235, 'JPY', '¥1,235'],
    [1235, 'KWD', 'KWD\u00a01.235'],
    [1235, 'HUF', 'HUF\u00a012.35'],
    [Number.MAX_SAFE_INTEGER, 'USD', '$90,071,992,547,409.91'],
  ])('%d %s', (minor, currency, text) => expect(money(minor, currency)).toBe(text));

  it('keeps every digit of a unit price', () => {
    expect([unitPrice('0.000000012345', 'USD'), unitPrice('2', 'USD'), unitPrice('13.5', 'JPY')]).toEqual([
      '$0.000000012345',
      '$2.00',
      '¥13.5',
    ]);
  });

  it('rounds a percentage down', () => {
    expect([percentOf(29, 100), percentOf(9999, 10_000), percentOf(3, 2), percentOf(1, 0)]).toEqual([29, 99, 150, 0]);
  });
});

describe('typed money', () => {
  it.each([
    ['12,50', 'EUR', 1250],
    ['19.99', 'USD', 1999],
    ['1.000,00', 'EUR', 100_000],
    ['1,000.00', 'USD', 100_000],
    ['$ 20', 'USD', 2000],
    ['US$20', 'USD', 2000],
    ['$20', 'CAD', 2000],
    [' 1\u202f250,5 € ', 'EUR', 125_050],
    ['20,- eur', 'EUR', 2000],
    ['2.5k', 'USD', 250_000],
    ['1,000', 'JPY', 1000],
    ['￥５０００', 'JPY', 5000],
    ['0,125 kwd', 'KWD', 125],
  ])('reads %s in %s', (text, currency, minor) => expect(valueOf(readMoney(text, currency))).toBe(minor));

  it.each([
    ['1,000', 'USD', ['1000', '1']],
    ['1.500', 'EUR', ['1500', '1.50']],
    ['1.234', 'USD', ['1234']],
    ['1.234', 'KWD', ['1234', '1.2340']],
    ['1.000', 'JPY', ['1000', '1']],
  ])('asks about %s in %s', (text, currency, choices) => {
    expect(readMoney(text, currency)).toMatchObject({ state: 'ambiguous', choices });
  });

  it.each([
    ['€20', 'USD', 'not in USD'],
    ['20 EUR', 'USD', 'not in USD'],
    ['-$5', 'USD', 'less than zero'],
    ['$-5', 'USD', 'less than zero'],
    ['0.005', 'USD', 'too many decimal places'],
    ['12.5', 'JPY', 'JPY has none'],
    ['1,00,0', 'USD', 'not an amount'],
    ['12 50', 'EUR', 'not an amount'],
    ['twenty', 'USD', 'not an amount'],
    ['1e20', 'USD', 'more than this field takes'],
  ])('refuses %s in %s', (text, currency, reason) => expect(problemOf(readMoney(text, currency))).toContain(reason));

  it('reads back what it prints, or asks and offers it', () => {
    fc.assert(
      fc.property(
        fc.integer({ min: 0, max: 1e13 }),
        fc.constantFrom('USD', 'EUR', 'JPY', 'KWD', 'CAD'),
        (minor, currency) => {
          expect(valueOf(readMoney(moneyText(minor, currency), currency))).toBe(minor);
          const printed = readMoney(money(minor, currency), currency);
          if (printed.state === 'ambiguous') expect(printed.choices).toContain(moneyText(minor, currency));
          else expect(valueOf(printed)).toBe(minor);
        },
      ),
    );
  });
});

describe('typed lists', () => {
  it('takes addresses as a mail program copies them', () => {
    const typed = '"Okafor, Ines" <ines@a.example>; Ruben Aalto <ruben@a.example>,\r\n ops@a.example ops@a.example\n';
    expect(valueOf(readEmails(typed))).toEqual(['ines@a.example', 'ruben@a.example', 'ops@a.example']);
    expect(valueOf(readEmails('a@a.example, Müller, Inès (Ops) <i@a.example>'))).toEqual([
      'a@a.example',
      'i@a.example',
    ]);
    expect(problemOf(readEmails('ines@a.example, ruben'))).toBe('ruben is not an e-mail address.');
  });

  it('sorts percentages and names one that is none', () => {
    expect(valueOf(readPercentages('150 %; 50%,80 50'))).toEqual([50, 80, 150]);
    expect(problemOf(readPercentages('50, 0.8'))).toContain('0.8 is not a whole percentage');
  });
});
