import { createHash } from 'node:crypto';
import type { NatsConnection } from '@nats-io/transport-node';
import { expect } from '@playwright/test';
import type { Tenant } from '../../support/tenants.ts';

interface StreamInfo {
  config: { name: string; metadata?: Record<string, string> };
  state: { messages: number; first_seq: number; last_seq: number };
  cluster?: { name?: string; replicas?: unknown[] };
}

const POSITION = ['delivered', 'ack_floor', 'consumer_seq', 'stream_seq', 'num_pending', 'num_ack_pending'];

export async function ask<T = Record<string, unknown>>(client: NatsConnection, api: string, body = {}): Promise<T> {
  const sent = Object.keys(body).length ? JSON.stringify(body) : '';
  const answer = (await client.request(`$JS.API.${api}`, sent, { timeout: 30_000 })).json<T & { error?: object }>();
  expect(answer.error, api).toBeUndefined();
  return answer;
}

export async function connected<T>(who: Tenant, work: (client: NatsConnection) => Promise<T>): Promise<T> {
  const client = await who.connect();
  try {
    return await work(client);
  } finally {
    await client.close();
  }
}

export async function fill(client: NatsConnection, subject: string, payloads: (string | Buffer)[]): Promise<void> {
  for (const payload of payloads) {
    expect((await client.request(subject, payload, { timeout: 30_000 })).json()).not.toHaveProperty('error');
  }
}

/** Each stream as a client reads it: configuration, place, a digest of all messages with their times, and consumers. */
export function contents(who: Tenant): Promise<Record<string, Record<string, unknown>>> {
  return connected(who, async (client) => {
    const all: Record<string, Record<string, unknown>> = {};
    for (const { config, state, cluster } of (await ask<{ streams: StreamInfo[] }>(client, 'STREAM.LIST')).streams) {
      const digest = createHash('sha256');
      for (let read = 0, seq = state.first_seq; read < state.messages; read++) {
        const query = { seq, next_by_subj: '>' };
        const { message } = await ask<{ message: { seq: number } }>(client, `STREAM.MSG.GET.${config.name}`, query);
        digest.update(JSON.stringify(message));
        seq = message.seq + 1;
      }
      const listed = await ask<{ consumers: { config: { durable_name?: string } }[] }>(
        client,
        `CONSUMER.LIST.${config.name}`,
      );
      // A restore notes when the original was created, so that its shares go on.
      delete config.metadata?.['penstock.born'];
      all[config.name] = {
        config,
        region: cluster?.name,
        followers: cluster?.replicas?.length ?? 0,
        range: [state.messages, state.first_seq, state.last_seq],
        digest: digest.digest('hex'),
        consumers: listed.consumers
          .filter((one) => one.config.durable_name)
          .map((one) => ({ config: one.config, position: JSON.stringify(one, POSITION) })),
      };
    }
    return all;
  });
}
