import { spawnSync, type SpawnSyncOptions } from 'node:child_process';
import { join } from 'node:path';
import { expect } from '@playwright/test';
import { root } from '../support/stack.ts';

const COMMAND_TIMEOUT_MILLIS = 800_000;

// The tests remove every container, so they must never meet the machine's own engine.
if (process.env.DOCKER_HOST !== 'unix:///run/penstock-sandbox.sock') {
  throw new Error('These tests run only in their sandbox: ./penstock test containers');
}

export const version = process.env.PENSTOCK_VERSION ?? '';

export interface Outcome {
  code: number | null;
  stdout: string;
  /** Standard output, then standard error. */
  output: string;
}

/** Runs a command that may fail. */
export function attempt([program = '', ...args]: string[], options: SpawnSyncOptions = {}): Outcome {
  const result = spawnSync(program, args, { timeout: COMMAND_TIMEOUT_MILLIS, ...options, encoding: 'utf8' });
  if (result.error) throw result.error;
  return { code: result.status, stdout: result.stdout.trim(), output: result.stdout + result.stderr };
}

/** Runs a command that must succeed, and returns its standard output. */
export function run(command: string[], options: SpawnSyncOptions = {}): string {
  const { code, stdout, output } = attempt(command, options);
  expect(code, `${command.join(' ')}\n${output}`).toBe(0);
  return stdout;
}

export const docker = (...args: string[]): string => run(['docker', ...args]);

export const logs = (container: string): string => attempt(['docker', 'logs', container]).output;

export const archiveOf = (name: string): string => join(root, 'target/release/images', `${name}-${version}.tar`);

/** Loads one of the packaged images, and returns its name with the tag. */
export function loadImage(name: string): string {
  docker('load', '--input', archiveOf(name));
  return `penstock/${name}:${version}`;
}

/** The address on this host, such as 127.0.0.1:41234, at which a container's port is published. */
export function published(container: string, port: number): string {
  return docker('port', container, `${String(port)}/tcp`).replace(/^.*:/s, '127.0.0.1:');
}

export function removeContainers(): void {
  run(['podman', 'rm', '--all', '--force', '--time', '0']);
  run(['podman', 'volume', 'rm', '--all']);
}
