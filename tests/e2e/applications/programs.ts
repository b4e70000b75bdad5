import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { goProgram, newFolder } from '../support/identities/programs.ts';
import { root } from '../support/stack.ts';

/** The variables that tell a program where and how to log in. */
export type Login = { NATS_URL: string } & Record<string, string>;

/** Runs to its end, and resolves to the lines that it printed. */
export type Program = (login: Login) => Promise<string[]>;

const folder = join(root, 'tests', 'e2e', 'applications');

/** The program gets an empty home and none of the user's variables, which could name another server or a collector. */
function run(login: Login, file: string, ...args: string[]): Promise<string[]> {
  const cwd = newFolder();
  const env = { PATH: process.env.PATH, HOME: cwd, ...login };
  return new Promise((resolve, reject) => {
    execFile(file, args, { cwd, env, timeout: 180_000 }, (error, stdout) => {
      if (error) reject(new Error(`${error.message}\nIt ended with ${error.signal ?? error.code} after:\n${stdout}`));
      else resolve(stdout.trimEnd().split('\n'));
    });
  });
}

export function go(name: string): Program {
  return (login) => run(login, goProgram('tests/e2e/applications/go'), name);
}

export function java(name: string): Program {
  return (login) => {
    const target = join(folder, 'java', 'target');
    const classpath = `${join(target, 'classes')}:${readFileSync(join(target, 'classpath'), 'utf8')}`;
    const file = process.env.JAVA_HOME ? join(process.env.JAVA_HOME, 'bin', 'java') : 'java';
    const flags = ['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '--enable-native-access=ALL-UNNAMED'];
    return run(login, file, ...flags, '-cp', classpath, `io.penstock.applications.${name}`);
  };
}

export function python(script: string, ...args: string[]): Program {
  return (login) => run(login, process.env.PENSTOCK_PYTHON ?? 'python3', join(folder, 'python', script), ...args);
}

export const javascript: Program = (login) => run(login, process.execPath, join(folder, 'application.mjs'));

export const cli: Program = (login) => run(login, join(folder, 'cli.sh'));
