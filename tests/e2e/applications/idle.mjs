// Prints what a consumer, an ordered consumer and a bucket's watcher receive, until each has the last letter.
import { AckPolicy, jetstreamManager } from '@nats-io/jetstream';
import { Kvm } from '@nats-io/kv';
import { connect } from './connect.mjs';

// An ordered consumer starts again if its last message came within a second before the kill.
const ROUTINE = ['next', 'heartbeat', 'discard', 'reset', 'ordered_consumer_recreated'];
const PULL_EXPIRED = 408;

const nc = await connect();
const manager = await jetstreamManager(nc);
const js = manager.jetstream();

/** @type {(way: string, items: AsyncIterable<{ string(): string, ackAck?(): Promise<boolean> }>) => Promise<void>} */
async function read(way, items) {
  for await (const item of items) {
    if (way === 'consume') await item.ackAck?.();
    process.stdout.write(`${way}: ${item.string()}\n`);
    if (item.string() === 'c') return;
  }
}

/** @type {(way: string, consumer: import('@nats-io/jetstream').Consumer) => Promise<void>} */
async function consume(way, consumer) {
  const messages = await consumer.consume();
  void (async () => {
    for await (const status of messages.status()) {
      const routine = status.type === 'debug' ? status.code === PULL_EXPIRED : ROUTINE.includes(status.type);
      if (!routine) process.stderr.write(`${way}: ${JSON.stringify(status)}\n`);
    }
  })();
  await read(way, messages);
}

await manager.consumers.add('orders', { durable_name: 'javascript', ack_policy: AckPolicy.Explicit });
await Promise.all([
  consume('consume', await js.consumers.get('orders', 'javascript')),
  consume('ordered', await js.consumers.get('orders')),
  read('watch', await (await new Kvm(nc).open('settings')).watch()),
]);
await nc.close();
