// Stores each line of standard input as a task, once, and retries if it must.
import { readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { setTimeout } from 'node:timers/promises';
import { jetstream, JetStreamApiError } from '@nats-io/jetstream';
import { connect, credsAuthenticator } from '@nats-io/transport-node';

// Retries must end within the stream's duplicate window, which is two minutes by default.
const MAX_RETRY_MILLIS = 60_000;

/**
 * @param {import('@nats-io/jetstream').JetStreamClient} js
 * @param {string} task
 * @returns {Promise<import('@nats-io/jetstream').PubAck>}
 */
async function publish(js, task) {
  const deadline = performance.now() + MAX_RETRY_MILLIS;
  for (;;) {
    try {
      // Every attempt has the same id, so the stream drops repeats.
      return await js.publish('tasks.new', task, { msgID: `task-${task}`, timeout: 2000 });
    } catch (error) {
      const final = error instanceof JetStreamApiError && error.status < 500 && error.status !== 429;
      if (final || performance.now() > deadline) throw error;
      console.error(`retrying ${task}: ${error}`);
      await setTimeout(500);
    }
  }
}

const { NATS_URL, NATS_CREDS } = process.env;
if (!NATS_URL || !NATS_CREDS) throw new Error('set NATS_URL and NATS_CREDS');
const connection = await connect({
  servers: NATS_URL.split(','),
  authenticator: credsAuthenticator(() => readFileSync(NATS_CREDS)),
  maxReconnectAttempts: -1,
});
const js = jetstream(connection);
for await (const task of createInterface({ input: process.stdin })) {
  const ack = await publish(js, task);
  console.log(`stored ${task} at sequence ${ack.seq}`);
}
await connection.close();
