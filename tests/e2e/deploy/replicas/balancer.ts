import { type ChildProcess, spawn } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect } from '@playwright/test';
import { home, root } from '../../support/stack.ts';
import type { ReplicatedService } from './service.ts';

const SAMPLE = readFileSync(join(root, 'deploy', 'systemd', 'haproxy.cfg'), 'utf8');

/** A section of the sample for three machines, without TLS and the PROXY protocol. */
function section(heading: string): string {
  const found = new RegExp(`^${heading}\\n(?: .*\\n)+`, 'm').exec(SAMPLE)?.[0];
  if (!found) throw new Error(`the sample has no section ${heading}`);
  return found.replace(/ (ca-file \S+|check-ssl|verify none|send-proxy-v2|check-send-proxy)/g, '');
}

function listener({ name, port, replicaPorts }: ReplicatedService): string {
  const sample = section(`listen ${name === 'control-plane' ? 'console' : name}`);
  const options = /server \S+ \S+(.*)/.exec(sample)?.[1] ?? '';
  return (
    sample.replace(/bind \S+/, `bind 127.0.0.1:${String(port)}`).replace(/ +server .*\n/g, '') +
    replicaPorts.map((one) => `    server p${String(one)} 127.0.0.1:${String(one)}${options}\n`).join('')
  );
}

/** HAProxy in front of the replicas, with the checks and timeouts of the sample. */
export class Balancer {
  private readonly socket = join(home(), 'haproxy.sock');
  private readonly process: ChildProcess;

  constructor(services: ReplicatedService[]) {
    const file = join(home(), 'haproxy.cfg');
    const global = `global\n    maxconn 1000\n    stats socket ${this.socket}\n`;
    writeFileSync(file, [global, section('defaults'), ...services.map(listener)].join('\n'));
    this.process = spawn('haproxy', ['-db', '-f', file], { stdio: 'ignore' });
  }

  /** Waits until a replica has passed its checks and gets connections. */
  waitUntilUp(port: number): Promise<void> {
    return this.waitForState(port, /,UP,.*,L7OK,/);
  }

  /** Waits until a replica gets no new connections. */
  waitUntilOut(port: number): Promise<void> {
    return this.waitForState(port, /,(NOLB|DOWN),/);
  }

  private async waitForState(port: number, state: RegExp): Promise<void> {
    await expect(async () => {
      const rows = (await text(connect(this.socket).end('show stat\n'))).split('\n');
      expect(rows.find((row) => row.includes(`,p${String(port)},`))).toMatch(state);
    }).toPass({ timeout: 60_000, intervals: [250] });
  }

  stop(): void {
    this.process.kill('SIGKILL');
  }
}
