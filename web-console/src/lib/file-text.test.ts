import { expect, it } from 'vitest';
import { fileText } from './file-text';

const SAVED = '\uFEFFgrüß\r\ndich';

it('reads UTF-8 and both kinds of UTF-16 alike', () => {
  const files = [Buffer.from(SAVED), Buffer.from(SAVED, 'utf16le'), Buffer.from(SAVED, 'utf16le').swap16()];
  expect(files.map(fileText)).toEqual(files.map(() => 'grüß\ndich'));
});

it('refuses other encodings instead of garbling them', () => {
  expect([Buffer.from('grüß', 'latin1'), Buffer.from('no mark', 'utf16le')].map(fileText)).toEqual([null, null]);
});
