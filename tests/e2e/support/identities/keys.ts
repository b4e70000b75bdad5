import { generateKeyPairSync, sign } from 'node:crypto';
import { Prefix } from '@nats-io/nkeys';
import { Codec } from '@nats-io/nkeys/lib/codec.js';

export const UNLIMITED = { subs: -1, data: -1, payload: -1 };

export const nowSeconds = (): number => Math.floor(Date.now() / 1000);

export function signedToken(header: object, claims: object, signature: (text: Buffer) => Buffer): string {
  const text = [header, claims].map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.');
  return `${text}.${signature(Buffer.from(text)).toString('base64url')}`;
}

/** A new NKey on Node's crypto, since the client library takes minutes for 10,000. */
export class Key {
  private readonly pair = generateKeyPairSync('ed25519');
  readonly publicKey: string;

  constructor(private readonly kind: 'Operator' | 'Account' | 'User') {
    const raw = this.pair.publicKey.export({ format: 'der', type: 'spki' }).subarray(-32);
    this.publicKey = Buffer.from(Codec.encode(Prefix[kind], raw)).toString();
  }

  seed(): string {
    const raw = this.pair.privateKey.export({ format: 'der', type: 'pkcs8' }).subarray(-32);
    return Buffer.from(Codec.encodeSeed(Prefix[this.kind], raw)).toString();
  }

  sign(text: Buffer): Buffer {
    return sign(null, text, this.pair.privateKey);
  }

  /** Signs a JWT for another key. */
  issue(subject: Key, nats: object, more: object = {}): string {
    const type = subject.kind.toLowerCase();
    const claims = {
      iat: nowSeconds(),
      iss: this.publicKey,
      sub: subject.publicKey,
      nats: { ...nats, type, version: 2 },
      ...more,
    };
    return signedToken({ typ: 'JWT', alg: 'ed25519-nkey' }, claims, (text) => this.sign(text));
  }

  /** The text of a `.creds` file for a new user without limits. */
  creds(user = new Key('User')): string {
    const block = (name: string, text: string) => `-----BEGIN ${name}-----\n${text}\n------END ${name}------\n\n`;
    return block('NATS USER JWT', this.issue(user, UNLIMITED)) + block('USER NKEY SEED', user.seed());
  }
}
