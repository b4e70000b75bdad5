// Publishers that go on through failures and remember what was acknowledged.
import { readFileSync } from 'node:fs';
import { jetstream, jetstreamManager } from '@nats-io/jetstream';
import { connect, credsAuthenticator, type NatsConnection } from '@nats-io/transport-node';
import { expect } from '@playwright/test';
import { Repeater } from '../../support/repeater.ts';
import { addresses } from '../../support/stack.ts';

export function connectWith(creds: Uint8Array, name = 'zones'): Promise<NatsConnection> {
  const patience = {
    maxReconnectAttempts: -1,
    reconnectTimeWait: 250,
    pingInterval: 3000,
    maxPingOut: 3,
    timeout: 15_000,
  };
  return connect({
    servers: addresses().client,
    authenticator: credsAuthenticator(creds),
    name,
    resolve: false,
    ...patience,
  });
}

/** Publishers behind the load balancer. Each sends a message again, under the same id, until it is acknowledged. */
export class Publishers {
  /** The text of each acknowledged message by its sequence. */
  private readonly acknowledged: [number, string][] = [];
  readonly loops: Repeater[];

  private constructor(
    private readonly stream: string,
    private readonly clients: NatsConnection[],
  ) {
    this.loops = clients.map((client) => {
      let text = crypto.randomUUID();
      return new Repeater(async () => {
        const { seq } = await jetstream(client).publish(`${stream}.new`, text, { msgID: text, timeout: 2000 });
        this.acknowledged.push([seq, text]);
        text = crypto.randomUUID();
      }, 40);
    });
  }

  /** The balancer takes the nodes in turn, so each node gets two of the six publishers. */
  static async start(credsFile: string, stream: string): Promise<Publishers> {
    const clients: NatsConnection[] = [];
    while (clients.length < 6) clients.push(await connectWith(readFileSync(credsFile)));
    return new Publishers(stream, clients);
  }

  nodes(): Set<string | undefined> {
    return new Set(this.clients.map((client) => client.info?.server_name));
  }

  async goOn(count: number): Promise<void> {
    for (const loop of this.loops) await loop.goesOn(count);
  }

  async stop(): Promise<void> {
    await Promise.all(this.loops.map((loop) => loop.stop()));
    await Promise.all(this.clients.map((client) => client.close()));
  }

  /** Reads the stream: each acknowledged message is there under its sequence, and none twice. Returns their number. */
  async verify(credsFile: string): Promise<number> {
    const client = await connectWith(readFileSync(credsFile));
    const stored = new Map<number, string>();
    try {
      const { state } = await (await jetstreamManager(client)).streams.info(this.stream);
      const messages = await (await jetstream(client).consumers.get(this.stream)).consume();
      for await (const message of messages) {
        stored.set(message.seq, message.string());
        if (message.seq >= state.last_seq) break;
      }
    } finally {
      await client.close();
    }
    expect(
      this.acknowledged.filter(([seq, text]) => stored.get(seq) !== text),
      'lost messages',
    ).toEqual([]);
    expect(new Set(stored.values()).size, 'different messages').toBe(stored.size);
    return this.acknowledged.length;
  }
}
