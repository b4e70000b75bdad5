import { readCount } from './count';
import { aboveZero, andThen, type Reading, tidy, value, wrong } from './reading';
import { readSize } from './size';

const MOST = 1e12;
const PER_SECOND = /(?<=.) ?(?:\/ ?|\b(?:per|a) )(?:s|sec|second)$/i;
const PER_OTHER = /\/|\b(?:per|an?) /i;
const NOUN = / ?(?:msgs?|messages?|(?:api )?calls?|requests?|connects?|connections?)$/i;
/** Network speeds are given in bits, and Mb/s is one of them. */
const BITS = /(?:[KMGTk]i?b|[Bb]its?|[KMGTkmgt]?bps)$/;

/** A rate a second: `5000`, `10k/s`, `200 msgs per second`, or with `size`, `10 MB/s` and `1,5 MiB`. */
export function readRate(typed: string, size: boolean): Reading<number> {
  const text = tidy(typed);
  const amount = text.replace(PER_SECOND, '');
  if (PER_OTHER.test(amount))
    return wrong(`${text} is not a rate a second; write it like ${size ? '10 MB/s' : '500/s'}.`);
  if (size && BITS.test(amount)) return wrong(`${text} reads as bits; give bytes, like 10 MB/s.`);
  const reading = size ? readSize(amount, 'B') : readCount(amount.replace(NOUN, '') || amount);
  return andThen(aboveZero(reading, 'A rate'), (rate) =>
    rate > MOST ? wrong(`${text} is more than this field takes; leave it empty for no limit.`) : value(rate),
  );
}
