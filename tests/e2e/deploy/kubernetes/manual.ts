// Runs the commands of docs/operations/kubernetes.md as its reader would.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../../support/stack.ts';
import { inHome, secret } from './machine.ts';
import { HOSTS } from './network.ts';

export function versionOf(checkout: string): string {
  return /<version>(.*)<\/version>/.exec(readFileSync(join(checkout, 'pom.xml'), 'utf8'))?.[1] ?? '';
}

/** The first shell block below a heading that contains this text. */
export function manual(heading: string, containing = ''): string {
  const page = readFileSync(join(root, 'docs', 'operations', 'kubernetes.md'), 'utf8');
  const section = page.split(/^##+ /m).find((text) => text.startsWith(heading)) ?? '';
  const block = [...section.matchAll(/^```sh\n(.*?)^```/gms)].find(([, text]) => text?.includes(containing))?.[1];
  if (!block) throw new Error(`the manual has no commands with "${containing}" below "${heading}"`);
  return block;
}

/** Runs commands in the operator's folder, with the manual's variables. Their output also goes to logs/operator.log. */
export async function shell(commands: string, variables: Record<string, string> = {}): Promise<string> {
  const env = {
    ...process.env,
    ...{ HOME: inHome('operator'), VERSION: versionOf(root), REGISTRY: HOSTS.registry },
    ...{ PGPASSWORD: secret('postgres'), KEYCLOAK_ADMIN_PASSWORD: secret('keycloak-admin'), ...variables },
  };
  const child = spawn('bash', ['-euo', 'pipefail', '-c', `PS4='+ \\t '; set -x\n${commands}`], {
    cwd: env.HOME,
    env,
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  let output = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream.on('data', (chunk: Buffer) => {
      output += chunk.toString();
      appendFileSync(inHome('logs', 'operator.log'), chunk);
    });
  }
  await once(child, 'close');
  if (child.exitCode !== 0) throw new Error(`a command ended with ${child.exitCode}:\n${output.slice(-3000)}`);
  return output;
}
