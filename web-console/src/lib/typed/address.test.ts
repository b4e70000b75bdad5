import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { bareAddress } from './address';

const samples = JSON.parse(readFileSync('../tests/mail-addresses.json', 'utf8')) as Record<string, string>;

it.each(Object.entries(samples))('reads %j as the API does', (typed, address) =>
  expect(bareAddress(typed)).toBe(address),
);
