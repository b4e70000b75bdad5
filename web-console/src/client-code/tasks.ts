import type { Consumer, Stream } from '../api/types';
import { parseDuration } from '../lib/duration';
import { exampleSubject } from '../lib/subject';
import type { Task } from './snippets';

/** The task whose program fits, or the reason why none does. */
export type Offer = Task | { heading: null; reason: string };

/** How long a pull of the manual's workers waits. */
const PULL_MILLIS = 5_000;

const none = (reason: string): Offer => ({ heading: null, reason });

export function publishing(stream: Stream | undefined): Offer {
  if (!stream) return { heading: 'Publish', subject: exampleSubject(undefined) };
  const [filter] = stream.mirror ? [] : stream.subjects;
  if (!filter) return none(`${stream.name} only copies other streams. Publish to one of those.`);
  if (stream.sealed) return none(`${stream.name} is sealed and takes no more messages.`);
  if (stream.allow_msg_counter) return none(`${stream.name} keeps counters, so each message needs a Nats-Incr header.`);
  return { heading: stream.no_ack ? 'Publish' : 'Publish to a stream', subject: exampleSubject(filter) };
}

export function working(consumer: Consumer): Offer {
  const { name, stream_name: stream } = consumer;
  if (consumer.type !== 'pull')
    return none(`${name} is a push consumer. Its clients subscribe to ${consumer.deliver_subject}.`);
  if (consumer.priority_groups?.length) return none(`${name} has a priority group, which each pull has to name.`);
  const longest = parseDuration(consumer.max_expires ?? '');
  if (longest && longest < PULL_MILLIS)
    return none(`${name} refuses pulls that wait 5 s, as those of these workers do.`);
  return { heading: 'Consume', stream, consumer: name, create: false };
}

/** The name for a consumer of all subjects. Null for a work queue that has a consumer, because the two would overlap. */
export function newConsumerName(stream: Stream, consumers: readonly Consumer[]): string | null {
  if (stream.retention === 'workqueue' && consumers.length > 0) return null;
  let name = 'worker';
  for (let n = 2; consumers.some((consumer) => consumer.name === name); n++) name = `worker-${n}`;
  return name;
}

/** The consumer to offer first, or undefined for a new one. Code that was run once finds its own `worker` again. */
export function firstConsumer(stream: Stream, consumers: readonly Consumer[]): Consumer | undefined {
  const pulled = consumers.filter(({ type }) => type === 'pull');
  const worker = pulled.find(({ name }) => name === 'worker');
  return newConsumerName(stream, consumers) === null ? (worker ?? pulled[0] ?? consumers[0]) : worker;
}
