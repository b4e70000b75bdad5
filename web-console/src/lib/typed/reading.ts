/** What a parser makes of the text in a field. */
export type Reading<T> = { state: 'empty' } | { state: 'value'; value: T } | Unread;

/** Text that gives no value. Each of the `choices` is a text that says one of the meanings plainly. */
export type Unread = { state: 'wrong'; reason: string } | { state: 'ambiguous'; question: string; choices: string[] };

export const EMPTY = { state: 'empty' } as const;

export function value<T>(read: T): { state: 'value'; value: T } {
  return { state: 'value', value: read };
}

export function wrong(reason: string): Unread {
  return { state: 'wrong', reason };
}

export function ambiguous(text: string, choices: string[]): Unread {
  return { state: 'ambiguous', question: `Does ${text} mean ${choices.join(' or ')}?`, choices };
}

export function valueOf<T>(reading: Reading<T>): T | null {
  return reading.state === 'value' ? reading.value : null;
}

/** The message for the field; undefined for a value and for an empty field. */
export function problemOf(reading: Reading<unknown>): string | undefined {
  if (reading.state === 'wrong') return reading.reason;
  return reading.state === 'ambiguous' ? reading.question : undefined;
}

/** The messages of a form's readings, by field. */
export function problemsOf<Field extends string>(
  readings: Record<Field, Reading<unknown>>,
): Partial<Record<Field, string>> {
  const problems: Partial<Record<Field, string>> = {};
  for (const field of Object.keys(readings) as Field[]) {
    const problem = problemOf(readings[field]);
    if (problem) problems[field] = problem;
  }
  return problems;
}

/** Stands in place of a form's summary while an amount gives no value. */
export const NOT_READ_YET = 'Not known until every amount in the form can be read.';

export function allRead(readings: Record<string, Reading<unknown>>): boolean {
  return Object.keys(problemsOf(readings)).length === 0;
}

export function andThen<T, U>(reading: Reading<T>, next: (read: T) => Reading<U>): Reading<U> {
  return reading.state === 'value' ? next(reading.value) : reading;
}

export function required<T>(reading: Reading<T>, reason: string): Reading<T> {
  return reading.state === 'empty' ? wrong(reason) : reading;
}

/** For limits: the broker takes 0 as no limit, which is the opposite of what it seems to say. */
export function aboveZero(reading: Reading<number>, what: string): Reading<number> {
  return andThen(reading, (read) =>
    read > 0 ? value(read) : wrong(`${what} is more than zero; leave it empty for no limit.`),
  );
}

/** Removes outer spaces and the invisible marks that come with pasted text; any run of spaces becomes one. */
export function tidy(text: string): string {
  return text
    .replace(/[\u200b\u200e\u200f\u2060]/g, '')
    .replace(/\s+/g, ' ')
    .trim();
}

/** True for an empty field, and for the words in which the console and the broker print an absent limit. */
export function saysNothing(tidied: string): boolean {
  return /^(|no limit|unlimited|none|never|not set|-1)$/i.test(tidied);
}
