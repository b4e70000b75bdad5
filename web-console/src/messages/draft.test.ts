import { expect, it } from 'vitest';
import { problemOf, valueOf } from '../lib/typed/reading';
import { type Draft, draftCommand, draftOf, emptyDraft, inNotation, readDraft } from './draft';

const typed = (change: Partial<Draft>): Draft => ({ ...emptyDraft('a.b'), ...change });
const sent = (change: Partial<Draft>) => valueOf(readDraft(typed(change)));

it('reads bytes and headers as people type them', () => {
  for (const payload of ['00ff10', '00 FF\n10', '0x00, 0xff, 0x10', '00:ff:10']) {
    expect(sent({ payload, notation: 'Hex' })?.payload).toBe('AP8Q');
  }
  expect(sent({ payload: ' -_8\n', notation: 'Base64' })?.payload).toBe('+/8=');
  expect(sent({ headers: ' A : 1\r\n\nA:2:3\nconstructor:' })?.headers).toEqual({ A: ['1', '2:3'], constructor: [''] });
});

it('names what cannot be sent', () => {
  const problem = (change: Partial<Draft>) => problemOf(readDraft(typed(change)));
  expect(problem({ payload: '1 2', notation: 'Hex' })).toMatch(/two digits/);
  expect(problem({ payload: '%', notation: 'Base64' })).toMatch(/not base64/);
  expect(problem({ headers: 'A: 1\nB' })).toMatch(/Line 2/);
  expect(problem({ headers: 'City: a\0' })).toMatch(/City/);
  expect(sent({ headers: 'City: Köln' })?.headers).toEqual({ City: ['Köln'] });
  expect(problem({ subject: 'a.*' })).toBeDefined();
});

it('keeps the bytes when the notation changes', () => {
  expect(inNotation(typed({ payload: 'ü' }), 'Hex')?.payload).toBe('c3 bc');
  expect(inNotation(typed({ payload: 'c3 bc', notation: 'Hex' }), 'Text')?.payload).toBe('ü');
  expect(inNotation(typed({ payload: 'ff', notation: 'Hex' }), 'Text')).toBeNull();
});

it('copies a message byte for byte, without the headers that would stop the copy', () => {
  const { draft, leftOut } = draftOf({
    seq: '1',
    time: '2026-03-01T09:00:00Z',
    subject: 'a.b',
    size: 4,
    headers: { 'Nats-Msg-Id': ['1'], 'Nats-Rollup': ['all'], 'Nats-TTL': ['1m'], Channel: ['web'] },
    payload: { encoding: 'utf8', data: 'a\r\nb', truncated: false },
  });
  expect(leftOut).toEqual(['Nats-Msg-Id', 'Nats-Rollup']);
  expect(sent(draft)).toMatchObject({ payload: btoa('a\r\nb'), headers: { 'Nats-TTL': ['1m'], Channel: ['web'] } });
  expect(draft.notation).toBe('Base64');
});

it('takes a payload of 750,000 bytes and no more', () => {
  expect(sent({ payload: 'x'.repeat(750_000) })?.payload).toHaveLength(1_000_000);
  expect(sent({ payload: 'x'.repeat(750_001) })).toBeNull();
});

it('offers a command only where the CLI would send the same bytes', () => {
  expect(draftCommand(typed({ payload: 'x y', headers: 'A: 1\nA: 2' }), 'request')).toBe(
    "nats request a.b 'x y' --header=A:1 --header=A:2",
  );
  expect(draftCommand(typed({ payload: 'x', headers: 'Note: two words; $HOME' }), 'pub')).toBe(
    "nats pub a.b x --header='Note:two words; $HOME'",
  );
  const others: Partial<Draft>[] = [
    { notation: 'Hex' },
    { payload: '{{Count}}' },
    { headers: 'A: {{ID}}' },
    { payload: 'x'.repeat(2001) },
  ];
  for (const change of others) expect(draftCommand(typed(change), 'pub')).toBeNull();
});
