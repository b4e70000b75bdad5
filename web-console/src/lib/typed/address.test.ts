import { expect, it } from 'vitest';
import { bareAddress } from './address';

it.each([' a@b.org ', 'Ada (Ops) <a@b.org>', 'Müller, Inès < a@b.org >;', '"a@b.org" <a@b.org>', 'mailto:a@b.org'])(
  'finds the address in %s',
  (typed) => expect(bareAddress(typed)).toBe('a@b.org'),
);

it.each(['A <a@b.org>, C <c@b.org>', 'a@b.org, C <c@b.org>'])('does not pick one address of %s', (typed) =>
  expect(bareAddress(typed)).toBe(typed),
);
