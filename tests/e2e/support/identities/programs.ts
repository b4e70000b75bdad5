import { execFileSync, spawn, type SpawnOptionsWithoutStdio } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { expect } from '@playwright/test';
import { root } from '../stack.ts';

let scratch: string | undefined;

function scratchFolder(): string {
  if (scratch) return scratch;
  const folder = mkdtempSync(join(tmpdir(), 'penstock-identities-'));
  process.once('exit', () => rmSync(folder, { recursive: true }));
  return (scratch = folder);
}

/** A folder that is removed when this process ends. */
export const newFolder = (): string => mkdtempSync(join(scratchFolder(), 'run-'));

/** Builds the Go program in a folder of the repository, once, and returns its path. */
export function goProgram(source: string): string {
  const program = join(scratchFolder(), basename(source));
  if (!existsSync(program))
    execFileSync('go', ['build', '-buildvcs=false', '-o', program], { cwd: join(root, source) });
  return program;
}

export interface Running {
  output(): string;
  stop(): Promise<void>;
}

/** Starts a program and waits until it prints "ready". It ends with this process at the latest. */
export async function start(program: string, args: string[], options: SpawnOptionsWithoutStdio = {}): Promise<Running> {
  const child = spawn(program, args, options);
  const kill = () => child.kill();
  process.once('exit', kill);
  const closed = once(child, 'close');
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (output += String(text)));
  await expect.poll(() => output, { intervals: [20] }).toMatch(/\bready\b/);
  return {
    output: () => output,
    stop: async () => {
      process.off('exit', kill);
      kill();
      await closed;
    },
  };
}
