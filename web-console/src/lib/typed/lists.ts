import { emailProblem } from '../roles';
import { bareAddress } from './address';
import { readCount } from './count';
import { EMPTY, type Reading, tidy, value, wrong } from './reading';

/** Addresses as a mail program copies them: separated by commas, semicolons, spaces or lines, with or without names. */
export function readEmails(typed: string): Reading<string[]> {
  const withoutNames = typed
    .replace(/"[^"@]*"|"[^"]*"(?=\s*<)/g, ' ')
    .replace(/(?<=^|[,;>\n])[^;<>@\n]*<([^<>]*)>/g, ' $1 ');
  const addresses = tidy(withoutNames)
    .split(/[,; ]+/)
    .filter(Boolean)
    .map(bareAddress);
  if (addresses.length === 0) return EMPTY;
  const problem = addresses.map(emailProblem).find((reason) => reason !== null);
  return problem ? wrong(problem) : value([...new Set(addresses)]);
}

/** Whole percentages from 1 to 1000, ascending: `50, 80, 100`, `50% 80%`. */
export function readPercentages(typed: string): Reading<number[]> {
  const words = tidy(typed)
    .replace(/ ?%/g, ' ')
    .split(/[,; ]+/)
    .filter(Boolean);
  if (words.length === 0) return EMPTY;
  const shares = new Set<number>();
  for (const word of words) {
    const reading = readCount(word);
    if (reading.state !== 'value' || reading.value === 0 || reading.value > 1000)
      return wrong(`${word} is not a whole percentage from 1 to 1000.`);
    shares.add(reading.value);
  }
  return value([...shares].sort((a, b) => a - b));
}
