// A tenant's programs, which go on through failures and remember what was acknowledged.
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer, type IncomingMessage } from 'node:http';
import { get } from 'node:https';
import type { AddressInfo } from 'node:net';
import { text as readText } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { jetstream, jetstreamManager } from '@nats-io/jetstream';
import { connect, credsAuthenticator, type NatsConnection } from '@nats-io/transport-node';
import { expect } from '@playwright/test';
import { Repeater } from '../../support/repeater.ts';
import { addresses } from '../../support/stack.ts';
import type { Tenant } from '../../support/tenants.ts';
import { api, CORE } from './cluster.ts';
import { note } from './machine.ts';
import { HOSTS, WEBHOOK } from './network.ts';
import type { Pod } from './objects.ts';

type Kind = 'publishers' | 'worker' | 'connections' | 'REST' | 'MQTT';

interface Acknowledged {
  text: string;
  at: number;
  /** MQTT does not tell the sequence. */
  seq?: number;
}

export function connectWith(creds: Uint8Array, name = 'load'): Promise<NatsConnection> {
  return connect({
    ...{ servers: addresses().client, authenticator: credsAuthenticator(creds), name, resolve: false },
    ...{
      maxReconnectAttempts: -1,
      ignoreAuthErrorAbort: true,
      reconnectTimeWait: 250,
      pingInterval: 3000,
      maxPingOut: 3,
    },
  });
}

export async function newStream(who: Tenant, name: string): Promise<string> {
  await who.call('POST', `/accounts/${who.account}/streams`, { name, subjects: [`${name}.>`], num_replicas: 3 });
  return name;
}

export async function replicasOf(who: Tenant, stream: string) {
  const connection = await connectWith(readFileSync(who.creds));
  try {
    return (await (await jetstreamManager(connection)).streams.info(stream)).cluster;
  } finally {
    await connection.close();
  }
}

export async function leaderOf(who: Tenant, stream: string): Promise<Pod> {
  return api<Pod>('GET', `${CORE}/pods/${(await replicasOf(who, stream))?.leader}`);
}

/** Six publishers, a worker, new connections, REST reads, and an MQTT device whose messages a connector posts to a webhook. */
export class Load {
  private readonly loops = new Map<Kind, Repeater[]>();
  private readonly clients: NatsConnection[] = [];
  private readonly acknowledged: Acknowledged[] = [];
  private readonly worked = new Set<string>();
  private readonly posted = new Set<string>();
  private expendable = { from: 0, to: 0 };
  private connector?: string;
  private readonly webhook = createServer((request, response) => {
    readText(request).then(
      (text) => {
        this.posted.add(text);
        response.end();
      },
      () => response.destroy(),
    );
  });

  private constructor(
    private readonly who: Tenant,
    readonly stream: string,
  ) {}

  /** Runs the action under load on a new stream, reports what the programs saw, and checks that nothing was lost. */
  static async during(who: Tenant, stream: string, action: (load: Load) => Promise<void>): Promise<Load> {
    const load = new Load(who, await newStream(who, stream));
    try {
      try {
        await load.start();
        await action(load);
        await load.goesOn();
      } finally {
        // The publishers stop last, or the worker's empty fetches would count as failures.
        await load.stop('connections', 'REST', 'MQTT');
        await load.stop('publishers');
        load.report();
      }
      await load.verify();
    } finally {
      await load.close();
    }
    return load;
  }

  failures(...kinds: Kind[]): string[] {
    return kinds.flatMap((kind) => (this.loops.get(kind) ?? []).flatMap((loop) => loop.failures));
  }

  nodes(): Set<string | undefined> {
    return new Set(this.clients.map((client) => client.info?.server_name));
  }

  async goesOn(): Promise<void> {
    await Promise.all([...this.loops.values()].flat().map((loop) => loop.goesOn(3)));
  }

  /** Accepts the loss of what was acknowledged from that time until now. */
  mayLoseSince(from: number): void {
    this.expendable = { from, to: Date.now() };
  }

  private post<T>(path: string, body: object): Promise<T> {
    return this.who.call<T>('POST', `/accounts/${this.who.account}${path}`, body);
  }

  private async start(): Promise<void> {
    const creds = readFileSync(this.who.creds);
    await this.startConnector();
    // The balancer takes the nodes in turn, so each node gets two publishers.
    while (this.clients.length < 6) this.clients.push(await connectWith(creds));
    this.loops.set(
      'publishers',
      this.clients.map((client) => this.publisher(client)),
    );
    this.loops.set('worker', [await this.worker(await connectWith(creds))]);
    this.loops.set('MQTT', [await this.device()]);
    this.loops.set('REST', [await this.reader()]);
    this.loops.set('connections', [new Repeater(async () => (await connectWith(creds)).close(), 2000)]);
    await this.goesOn();
    await expect
      .poll(() => this.posted.size, { message: 'posts of the connector', timeout: 180_000 })
      .toBeGreaterThan(0);
  }

  /** Sends a message again, under the same id, until it is acknowledged. */
  private publisher(client: NatsConnection): Repeater {
    let text = crypto.randomUUID();
    return new Repeater(async () => {
      const { seq } = await jetstream(client).publish(`${this.stream}.new`, text, { msgID: text, timeout: 2000 });
      this.acknowledged.push({ seq, text, at: Date.now() });
      text = crypto.randomUUID();
    }, 1000);
  }

  private async worker(client: NatsConnection): Promise<Repeater> {
    this.clients.push(client);
    await this.post(`/streams/${this.stream}/consumers`, { name: 'worker' });
    const consumer = await jetstream(client).consumers.get(this.stream, 'worker');
    return new Repeater(async () => {
      const messages = await consumer.fetch({ max_messages: 6, expires: 2000 });
      for await (const message of messages) {
        this.worked.add(message.string());
        message.ack();
      }
      if (messages.getProcessed() === 0) throw new Error('the fetch brought no message');
    }, 50);
  }

  /** Connects for each message, and publishes with QoS 1. */
  private async device(): Promise<Repeater> {
    const body = { name: this.stream.toLowerCase(), publish: [`${this.stream}/#`] };
    const { publish_command: command } = await this.post<{ publish_command: string }>('/mqtt/devices', body);
    return new Repeater(async () => {
      const text = crypto.randomUUID();
      await promisify(execFile)('bash', ['-c', `timeout 20 ${command.replace(/-m hello$/, `-q 1 -m ${text}`)}`]).catch(
        ({ code, stderr }: { code: number; stderr: string }) => {
          throw new Error(`mosquitto_pub ended with ${code}: ${stderr.trim()}`);
        },
      );
      this.acknowledged.push({ text, at: Date.now() });
    }, 5000);
  }

  /** Reads the stream's state, each time on a new connection. */
  private async reader(): Promise<Repeater> {
    const account = `/accounts/${this.who.account}`;
    const { organization_id } = await this.who.call<{ organization_id: string }>('GET', account);
    const token = { organization_id, name: this.stream.toLowerCase(), scopes: ['*'] };
    const { secret } = await this.who.call<{ secret: string }>('POST', '/me/tokens', token);
    return new Repeater(async () => {
      const options = {
        agent: false,
        headers: { Authorization: `Bearer ${secret}` },
        signal: AbortSignal.timeout(20_000),
      };
      const response = await new Promise<IncomingMessage>((resolve, reject) => {
        get(`${addresses().api}${account}/streams/${this.stream}`, options, resolve).on('error', reject);
      });
      const body = await readText(response);
      if (response.statusCode !== 200) throw new Error(`${response.statusCode} ${body}`);
    }, 2000);
  }

  private async startConnector(): Promise<void> {
    await once(this.webhook.listen(0, WEBHOOK), 'listening');
    const { id } = await this.post<{ id: string }>('/connectors', {
      ...{ name: 'hook', type: 'webhook_out', stream: this.stream, filter_subjects: [`${this.stream}.test`] },
      webhook: { url: `http://${HOSTS.webhook}:${(this.webhook.address() as AddressInfo).port}/` },
    });
    this.connector = id;
  }

  private async stop(...kinds: Kind[]): Promise<void> {
    await Promise.all(kinds.flatMap((kind) => this.loops.get(kind) ?? []).map((loop) => loop.stop()));
  }

  private report(): void {
    for (const [kind, loops] of this.loops) {
      const failures = this.failures(kind);
      const tried = loops.reduce((sum, loop) => sum + loop.successes, failures.length);
      const pause = Math.max(...loops.map((loop) => loop.longestGapMillis)) / 1000;
      note(`${kind}: ${failures.length} of ${tried} failed; longest pause ${pause.toFixed(1)} s`);
      for (const failure of failures.slice(0, 5)) note(`  ${failure}`);
    }
  }

  /** Each acknowledged message is stored once, under its sequence, and has reached the worker and the webhook. */
  private async verify(): Promise<void> {
    const client = await connectWith(readFileSync(this.who.creds));
    this.clients.push(client);
    const stored = new Map<string, number>();
    const { state } = await (await jetstreamManager(client)).streams.info(this.stream);
    expect(state.messages, 'stored messages').toBeGreaterThan(0);
    for await (const message of await (await jetstream(client).consumers.get(this.stream)).consume()) {
      if (stored.has(message.string())) throw new Error(`message ${message.seq} is stored twice`);
      stored.set(message.string(), message.seq);
      if (message.seq >= state.last_seq) break;
    }
    const isLost = ({ text, seq }: Acknowledged) => (seq ? stored.get(text) !== seq : !stored.has(text));
    const due = this.acknowledged.filter(({ at }) => at < this.expendable.from || at > this.expendable.to);
    note(`${due.filter(isLost).length} of ${due.length} acknowledged messages lost`);
    expect(due.filter(isLost), 'lost messages').toEqual([]);
    const missing = () => ({
      worker: due.filter(({ text }) => !this.worked.has(text)).length,
      webhook: due.filter(({ text, seq }) => !seq && !this.posted.has(text)).length,
    });
    await expect
      .poll(missing, { message: 'undelivered messages', timeout: 180_000 })
      .toEqual({ worker: 0, webhook: 0 });
  }

  private async close(): Promise<void> {
    await Promise.all([this.stop('worker'), ...this.clients.map((client) => client.close())]);
    this.webhook.close().closeAllConnections();
    // The Free plan has one connector. The soft check keeps an earlier failure visible.
    if (this.connector)
      await expect
        .soft(this.who.delete(`/accounts/${this.who.account}/connectors/${this.connector}`))
        .resolves.toBeUndefined();
  }
}
