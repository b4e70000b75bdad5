import { expect, it } from 'vitest';
import { guessFormat } from './schema-text';

it('guesses the format behind leading comments', () => {
  const comments = '\uFEFF/* Licence\r\n */\r\n// Orders\r\n';
  expect(guessFormat(`${comments}{"type": "object"}`)).toBe('JSON');
  expect(guessFormat(`${comments}["null", "int"]`)).toBe('AVRO');
  expect(guessFormat(`${comments}syntax = "proto3";`)).toBe('PROTOBUF');
});
