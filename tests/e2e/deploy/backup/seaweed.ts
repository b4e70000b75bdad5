import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from '@playwright/test';
import { freePorts } from '../../support/ports.ts';

const PARTS = ['master', 'volume', 'filer', 's3'];

export interface Bucket {
  location: string;
  variables: Record<string, string>;
  stop: () => Promise<void>;
}

/** A SeaweedFS on the loopback address with one bucket. */
export async function startBucket(parent: string): Promise<Bucket> {
  const folder = join(parent, 'seaweed');
  mkdirSync(folder, { recursive: true });
  const credentials = [{ accessKey: 'proof', secretKey: crypto.randomUUID() }];
  const identities = [{ name: 'proof', credentials, actions: ['Admin', 'Read', 'Write', 'List'] }];
  writeFileSync(join(folder, 's3.json'), JSON.stringify({ identities }));
  const ports = await freePorts(2 * PARTS.length);
  const [, , filer, s3] = ports;
  const server = spawn(
    'weed',
    [
      'server',
      '-dir=.',
      '-ip=127.0.0.1',
      '-s3',
      '-s3.config=s3.json',
      '-s3.port.iceberg=0',
      '-master.volumeSizeLimitMB=64',
      '-volume.max=50',
      ...PARTS.flatMap((part, i) => [`-${part}.port=${ports[i]}`, `-${part}.port.grpc=${ports[PARTS.length + i]}`]),
    ],
    { cwd: folder, stdio: 'ignore' },
  );
  const stop = async () => {
    if (server.kill('SIGKILL')) await once(server, 'exit');
  };
  const statusOf = (url: string, method: string) =>
    fetch(url, { method }).then(
      (answer) => answer.status,
      () => 0,
    );
  try {
    const patience = { timeout: 180_000 };
    await expect.poll(() => statusOf(`http://127.0.0.1:${filer}/buckets/backups/`, 'POST'), patience).toBe(201);
    await expect.poll(() => statusOf(`http://127.0.0.1:${s3}/backups`, 'GET'), patience).toBe(403);
  } catch (failure) {
    await stop();
    throw failure;
  }
  return {
    location: 's3://backups/penstock',
    variables: {
      PENSTOCK_ADMIN_S3_ENDPOINT: `http://127.0.0.1:${s3}`,
      PENSTOCK_ADMIN_S3_REGION: 'us-east-1',
      PENSTOCK_ADMIN_S3_ACCESS_KEY: 'proof',
      PENSTOCK_ADMIN_S3_SECRET_KEY: credentials[0]?.secretKey ?? '',
    },
    stop,
  };
}
