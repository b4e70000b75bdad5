// Publishes until its connection is closed for good. For each acknowledgement it prints how often it has reconnected.
import { setTimeout } from 'node:timers/promises';
import { jetstream } from '@nats-io/jetstream';
import { connect } from './connect.mjs';

const nc = await connect();
const js = jetstream(nc);
let reconnects = 0;
void (async () => {
  for await (const { type } of nc.status()) if (type === 'reconnect') reconnects++;
})();

while (!nc.isClosed()) {
  await js.publish('orders').then(
    () => process.stdout.write(`${reconnects}\n`),
    (/** @type {unknown} */ error) => process.stderr.write(`${String(error)}\n`),
  );
  await setTimeout(50);
}
