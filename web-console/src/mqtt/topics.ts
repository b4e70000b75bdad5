import { tidy } from '../lib/typed/reading';

/** Splits at line ends and commas, and drops surrounding quotes. The API checks each filter. */
export function readFilters(typed: string): string[] {
  const filters = typed.split(/[\n,]/).map((part) => tidy(part).replace(/^(["'])(.*)\1$/, '$2'));
  return [...new Set(filters.filter(Boolean))];
}

/** Names a filter that is valid, but is probably a NATS subject or two filters. */
export function filterHint(filters: readonly string[]): string | undefined {
  const subject = filters.find((filter) => /[*>]/.test(filter));
  if (subject) return `${subject} looks like a NATS subject. Topics use / between levels, and the wildcards + and #.`;
  const joined = filters.find((filter) => filter.includes(';'));
  return joined && `${joined} is read as one topic. Put each on its own line.`;
}
