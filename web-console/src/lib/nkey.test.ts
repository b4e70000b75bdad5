import { describe, expect, it } from 'vitest';
import { looksLikeSeed, publicKeyProblem } from './nkey';

const KEY = 'UDTHQKLEKOL4GE5N2CABHOESIXQ6JPWWNRBQGKQJLSIJSYBRNWCCNTWP';
const userKeyProblem = (text: string) => publicKeyProblem(text, 'user');

describe('public user keys', () => {
  it('takes a key made by the nats CLI', () => {
    expect(userKeyProblem(KEY)).toBeNull();
    expect(userKeyProblem(` ${KEY}\n`)).toBeNull();
  });
  it('finds a changed character by the checksum', () => {
    for (const at of [1, 20, 40, 55]) {
      const other = KEY[at] === 'A' ? 'B' : 'A';
      expect(userKeyProblem(KEY.slice(0, at) + other + KEY.slice(at + 1))).not.toBeNull();
    }
  });
  it('refuses a seed without repeating it', () => {
    const seed = 'SUAJ4QX3ZOTAREALSEED';
    expect(looksLikeSeed(seed)).toBe(true);
    expect(userKeyProblem(seed)).toContain('seed');
    expect(userKeyProblem(seed)).not.toContain(seed);
  });
  it('finds a seed however it is pasted', () => {
    const seed = `SAA${'NOTAREALKEY'.repeat(5)}`;
    const pasted = [
      seed.toLowerCase(),
      seed.replace(/.{8}/g, '$& '),
      `SEED="${seed}"`,
      KEY + seed,
      `${seed}\n${KEY}`,
      '-----BEGIN USER NKEY SEED-----',
    ];
    expect(pasted.filter((text) => !looksLikeSeed(text))).toEqual([]);
    expect(looksLikeSeed(`UDSUA${KEY.slice(5)}`)).toBe(false);
  });
  it('names a post-quantum key, and takes only its seed for a seed', () => {
    expect(userKeyProblem(`UPQ2${'SUA'.repeat(700)}`)).toContain('Post-quantum keys');
    expect(userKeyProblem(`SUPQ2${'B'.repeat(56)}`)).toContain('This is a seed');
  });
  it('refuses keys of other kinds', () => {
    expect(userKeyProblem(`A${KEY.slice(1)}`)).toContain('starts with U');
  });
});
