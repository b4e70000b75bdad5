// Processes tasks until it is stopped, and acknowledges each one after its work is done.
import { readFileSync } from 'node:fs';
import { jetstream } from '@nats-io/jetstream';
import { connect, credsAuthenticator } from '@nats-io/transport-node';

/**
 * Must be safe to repeat: a task whose acknowledgement is lost is delivered again.
 * @param {string} task
 * @returns {Promise<void>}
 */
async function work(task) {
  console.log(`processed ${BigInt(task)}`);
}

const { NATS_URL, NATS_CREDS } = process.env;
if (!NATS_URL || !NATS_CREDS) throw new Error('set NATS_URL and NATS_CREDS');
const connection = await connect({
  servers: NATS_URL.split(','),
  authenticator: credsAuthenticator(() => readFileSync(NATS_CREDS)),
  maxReconnectAttempts: -1,
});
const consumer = await jetstream(connection).consumers.get('TASKS', 'workers');
// The ack wait also runs for buffered messages, so the buffer is small.
for await (const message of await consumer.consume({ max_messages: 10, expires: 5000 })) {
  if (!/^-?\d+$/.test(message.string())) {
    console.error(`invalid ${message.string()}: not a number`);
    message.term();
    continue;
  }
  try {
    await work(message.string());
    message.ack();
  } catch (error) {
    console.error(`failed ${message.string()}: ${error}`);
    message.nak(1000);
  }
}
