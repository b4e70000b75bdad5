import { expect, it } from 'vitest';
import { fromProblem } from './error';
import { FIELD_LABELS, refusalWords } from './refusal-words';

it.each([
  [
    "lower max_bytes, shrink another stream, or raise the account's limit in the console. Streams of this account get at least 3 replicas unless their metadata has penstock.single_replica=true",
    "lower “Maximum size”, shrink another stream, or raise the account's limit under Settings. Streams of this account get at least 3 replicas unless you set “Replicas” to 1",
  ],
  [
    "stream metadata penstock.archive_after needs archive storage, and the account's archive_bytes limit is 0; raise it in the console, on a plan",
    "“Archive after” needs archive storage, and the account's archive limit is 0; raise it under Settings, on a plan",
  ],
  [
    'consumer metadata penstock.hold must be a time, not "max_age"',
    `“${FIELD_LABELS.get('hold')}” must be a time, not "max_age"`,
  ],
  ['Shorten duplicate_window.', 'Shorten “Duplicate window”.'],
])('rewords "%s"', (theirs, ours) => expect(refusalWords(theirs)).toBe(ours));

it.each([
  'Stream max_age does not exist.',
  'orders.max_age and max_age.> overlap',
  "/max_age: 'max_bytes' is required",
  'It can hold penstock.hold.eu',
])('leaves "%s" as it is', (text) => expect(refusalWords(text)).toBe(text));

it('gives support the original words', () => {
  const error = fromProblem(422, { detail: 'lower max_bytes' }, null);
  expect(error.message).toBe('lower “Maximum size”');
  expect(error.forSupport).toContain('lower max_bytes');
});

it('names only labels that a form has', () => {
  const forms = Object.values(
    import.meta.glob<string>(['../{streams,consumers,buckets}/*.{ts,tsx}', '!**/*.test.*'], {
      query: '?raw',
      import: 'default',
      eager: true,
    }),
  ).join();
  expect([...FIELD_LABELS.values()].filter((label) => !new RegExp(`["'>]\\s*${label}\\s*["'<]`).test(forms))).toEqual(
    [],
  );
});
