import { expect, it } from 'vitest';
import { DOCUMENT } from '../../testing/contract';
import { userNameProblem } from './names';
import { passwordProblem } from './password';
import { emailProblem, slugProblem as tokenNameProblem } from './roles';
import { cidrProblem, EMPTY_TOKEN, SCOPE_ROWS, scopeWords, tokenErrors, type TokenForm, toToken } from './scopes';
import { slugProblem } from './slug';

const form = (change: Partial<TokenForm>): TokenForm => ({
  ...EMPTY_TOKEN,
  name: 'ci',
  scopes: ['kv:read'],
  ...change,
});

it('offers each permission of the API once, reading apart from writing', () => {
  const offered = SCOPE_ROWS.flatMap(({ read, write }) => (write ? [read, write] : [read]));
  expect(offered.toSorted()).toEqual(DOCUMENT.components.schemas.Permission.enum.toSorted());
  for (const { read, write } of SCOPE_ROWS) expect(write?.replace(':write', ':read') ?? 'audit:read').toBe(read);
});

it.each<[Partial<TokenForm>, object, string]>([
  [{}, { scopes: ['kv:read'] }, 'kv:read'],
  [{ breadth: 'read', projects: ['proj_1'] }, { scopes: ['*:read'], project_ids: ['proj_1'] }, 'all reading'],
  [
    { breadth: 'all', cidrs: ['::1'], life: '1' },
    { scopes: ['*'], cidrs: ['::1'], expires_in: '24h' },
    'everything its owner may',
  ],
  [{ scopes: ['kv:read', 'kv:write'] }, { scopes: ['kv:read', 'kv:write'] }, 'kv:read and 1 more'],
])('asks for the token %j', (typed, fields, words) => {
  const token = toToken(form(typed));
  expect(token).toEqual({ name: 'ci', expires_in: '2160h', ...fields });
  expect(scopeWords(token.scopes)).toBe(words);
});

it.each<[Partial<TokenForm>, string[]]>([
  [{ life: '366', breadth: 'read', scopes: [] }, []],
  [{ life: '60 s' }, []],
  [{ life: '367', name: 'taken' }, ['name', 'life']],
  [{ life: '59 s', scopes: [] }, ['scopes', 'life']],
  [{ life: '', cidrs: ['::1', 'x'] }, ['cidrs', 'life']],
])('finds the faults of the token %j', (typed, fields) => {
  expect(Object.keys(tokenErrors(form(typed), ['taken']))).toEqual(fields);
});

const SLUGS = [
  ['a', 'a-1', 'a'.repeat(63)],
  ['', 'A', '-a', 'a-', 'a_b', 'a'.repeat(64)],
] as const;

it.each<[string, (text: string) => string | null, readonly string[], readonly string[]]>([
  [
    'address ranges',
    cidrProblem,
    ['255.0.0.1', '10.0.0.0/32', '2001:db8::/128'],
    ['256.0.0.1', '10.0.0.0/33', '::/129', '1::2::3', '12345::', 'abc', '10.0.0.0/8/8', '10.0.0.0/'],
  ],
  ['names of projects', slugProblem, ...SLUGS],
  ['names of tokens', tokenNameProblem, ...SLUGS],
  ['names of users', userNameProblem, ['A', 'a.b_c@d-e', 'a'.repeat(63)], ['', '.a', 'a@', 'a b', 'a'.repeat(64)]],
  ['passwords', passwordProblem, ['x'.repeat(12)], ['', 'x'.repeat(11)]],
  ['e-mail addresses', emailProblem, [' a@b.c '], [' ', 'a@b', 'a b@c.d', 'a@b@c.d']],
])('knows the limits of %s', (_, problem, good, bad) => {
  expect([...good, ...bad].filter((text) => problem(text) === null)).toEqual(good);
});
