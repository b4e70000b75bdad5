// Enough of the nkey format to tell a public key from a typo, and from a seed.

const ALPHABET = 'ABCDEFGHIJKLMNOPQRSTUVWXYZ234567';

function decode(text: string): Uint8Array | null {
  let bits = 0;
  let held = 0;
  const out: number[] = [];
  for (const char of text) {
    const value = ALPHABET.indexOf(char);
    if (value < 0) return null;
    held = (held << 5) | value;
    bits += 5;
    if (bits >= 8) {
      bits -= 8;
      out.push((held >> bits) & 0xff);
    }
  }
  return Uint8Array.from(out);
}

/** CRC-16/XMODEM, which ends every nkey in little-endian order. */
function crc16(data: Uint8Array): number {
  let crc = 0;
  for (const byte of data) {
    crc ^= byte << 8;
    for (let i = 0; i < 8; i++) crc = crc & 0x8000 ? ((crc << 1) ^ 0x1021) & 0xffff : (crc << 1) & 0xffff;
  }
  return crc;
}

export const KEY_PREFIXES = { user: 'U', account: 'A', curve: 'X' } as const;
export type KeyKind = keyof typeof KEY_PREFIXES;

/** Finds a seed in any case, with spaces, cut short, or within other text. */
export function looksLikeSeed(text: string): boolean {
  const packed = text.replace(/\s/g, '').toUpperCase();
  // A long post-quantum public key has the look of a seed somewhere inside it.
  if (isPostQuantum(packed)) return false;
  return /(^|[^A-Z0-9])S[UAONCX](A|PQ[235W])[A-Z2-7]{17}|S[UAONCX]A[A-Z2-7]{55}|NKEYSEED/.test(packed);
}

const isPostQuantum = (text: string) => /^[OAUNCX]PQ[235W][A-Z2-7]{52,}$/i.test(text.replace(/\s/g, ''));

/** Why a post-quantum public key cannot be used; null for any other text. */
export function postQuantumProblem(text: string): string | null {
  return isPostQuantum(text)
    ? 'Post-quantum keys (ML-DSA, X-Wing) are not supported. Use an Ed25519 or X25519 key.'
    : null;
}

/** Why text is not a public nkey of this kind; null when it is one. The text of a seed is never repeated. */
export function publicKeyProblem(text: string, kind: KeyKind): string | null {
  const key = text.trim();
  const prefix = KEY_PREFIXES[kind];
  if (key === '') return `The public key is needed; it starts with ${prefix}.`;
  if (looksLikeSeed(key))
    return `This is a seed. Keep it: only the public key, which starts with ${prefix}, goes here.`;
  if (!key.startsWith(prefix) || !/^[A-Z2-7]{56}$/.test(key))
    return (
      postQuantumProblem(key) ??
      `A public ${kind} nkey is 56 characters long, starts with ${prefix} and has capital letters and 2 to 7.`
    );
  const raw = decode(key);
  if (!raw || raw.length < 35) return 'These characters do not decode to a key.';
  const given = (raw[33] as number) | ((raw[34] as number) << 8);
  if (crc16(raw.subarray(0, 33)) !== given) return 'The checksum does not match: a character is wrong or missing.';
  return null;
}
