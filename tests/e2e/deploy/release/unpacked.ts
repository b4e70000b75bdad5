import { execFileSync } from 'node:child_process';
import { chmodSync, mkdirSync, mkdtempSync, readdirSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { root } from '../../support/stack.ts';

export const release = join(root, 'target', 'release');
export const version = /<version>(.*)<\/version>/.exec(readFileSync(join(root, 'pom.xml'), 'utf8'))?.[1] ?? '';

/** A new temporary folder that other users can enter. */
export function workFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'penstock-release-'));
  chmodSync(folder, 0o755);
  return folder;
}

/** Unpacks the archive of a product into a folder, and returns its top folder. */
export function unpack(product: 'penstock' | 'penstock-broker', into: string): string {
  const archive = readdirSync(release).find((name) => name.startsWith(`${product}-${version}-linux-`));
  if (!archive) throw new Error(`no archive of ${product} in ${release}`);
  mkdirSync(into, { recursive: true });
  execFileSync('tar', ['-xzf', join(release, archive), '-C', into]);
  return join(into, `${product}-${version}`);
}
