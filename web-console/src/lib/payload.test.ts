import { describe, expect, it } from 'vitest';
import { bestView, bitDump, hexDump, payloadJson, payloadText, preview, toBase64 } from './payload';

describe('payloads', () => {
  it('shows JSON indented and anything else as it is', () => {
    expect(payloadJson({ encoding: 'utf8', data: '{"a":1}', truncated: false })).toBe('{\n  "a": 1\n}');
    expect(bestView({ encoding: 'utf8', data: 'first water', truncated: false })).toBe('Text');
    expect(bestView({ encoding: 'base64', data: '/wAB', truncated: false })).toBe('Hex');
  });
  it('does not call a cut-off payload JSON', () => {
    expect(payloadJson({ encoding: 'utf8', data: '{"a":1}', truncated: true })).toBeNull();
  });
  it('dumps bytes with their offset', () => {
    expect(hexDump(Uint8Array.from([0x41, 0x00, 0xff]))).toContain('000000  41 00 ff');
    expect(payloadText({ encoding: 'base64', data: 'aGk=', truncated: false })).toBe('hi');
  });
});

it('shows every bit and byte of binary data', () => {
  expect(bitDump(Uint8Array.of(1, 2, 3, 4, 255))).toBe('000000  00000001 00000010 00000011 00000100\n000004  11111111');
  expect(hexDump(Uint8Array.of(...Array<number>(16).fill(0), 31, 32, 126, 127))).toMatch(/\n000010 {2}1f 20 7e 7f +\. ~\.$/);
  expect(preview({ encoding: 'base64', data: '/wAB', truncated: false })).toBe('ff 00 01');
  const long = Uint8Array.from({ length: 20_000 }, (_, at) => at % 251);
  expect(toBase64(long)).toBe(Buffer.from(long).toString('base64'));
});
