import type { Consumer } from '../api/types';
import { durationShort } from '../lib/duration';
import { count, plural } from '../lib/format';
import { lagTime } from '../lib/lag';

/** Why a consumer delivers nothing. The reason and the state are the server's. */
export interface Stall {
  reason: string;
  state: 'fault' | 'watch' | 'held';
  title: string;
  advice: string;
  /** Set when the remedy lies in a worker's code, after which the held messages should come again. */
  redeliver?: boolean;
}

/** A connected client that has pulled from the consumer, or subscribes to its deliver subject. */
export interface Worker {
  name: string;
  connectedAt: string;
}

type Words = Omit<Stall, 'reason' | 'state'>;

/** The kinds of finding that the stall note already tells, from live figures. */
const STALL_FINDINGS = ['consumer_stuck', 'consumer_behind', 'dead_letters_refused'];

/** A finding that names a key says more than the stall note. The advisor gives it this figure. */
const KEY_FIGURE = 'Waiting in the key';

export function addsToStallNote({ kind, evidence }: { kind: string; evidence: readonly { label: string }[] }): boolean {
  return !STALL_FINDINGS.includes(kind) || evidence.some(({ label }) => label === KEY_FIGURE);
}

/** True when as many messages are unacknowledged as may be. */
function atAckLimit(consumer: Consumer): boolean {
  const most = consumer.max_ack_pending ?? -1;
  return most > 0 && consumer.num_ack_pending >= most;
}

/** "Client shop", or "Clients shop, till and others", followed by the form of the verb that fits. */
function clientsThat(workers: readonly Worker[], one: string, many: string): string {
  const names = [...new Set(workers.map(({ name }) => name))];
  if (names.length === 0) return `Its workers ${many}`;
  if (names.length === 1) return `Client ${names[0]} ${one}`;
  return `Clients ${names.length === 2 ? names.join(' and ') : `${names.slice(0, 2).join(', ')} and others`} ${many}`;
}

/** The same test as the control plane's health makes. */
function neverAnswered({ num_ack_pending: held, ack_floor: floor, status }: Consumer): boolean {
  return held > 0 && !floor.last_active && (status?.acks ?? '0') === '0' && (status?.naks ?? '0') === '0';
}

function comesAgain(consumer: Consumer): string {
  return consumer.hold
    ? 'What it holds comes again when it disconnects.'
    : `Unacknowledged messages come again after ${durationShort(consumer.backoff?.[0] ?? consumer.ack_wait)}.`;
}

function silent(consumer: Consumer, takers: readonly Worker[]): Words {
  const held = plural(consumer.num_ack_pending, 'message');
  return {
    title: `${clientsThat(takers, 'takes messages and has', 'take messages and have')} never acknowledged one.`,
    advice: `Unless the work on the ${held} is still going on, the worker’s code lacks the ack. Add it; a higher limit or dead letters would not help. ${comesAgain(consumer)}`,
    redeliver: true,
  };
}

function fullWindow(consumer: Consumer, takers: readonly Worker[], state: Stall['state']): Words {
  const held = plural(consumer.num_ack_pending, 'unacknowledged message');
  const limit = atAckLimit(consumer)
    ? `the limit is ${count(consumer.max_ack_pending ?? 0)}`
    : 'the consumer’s or the account’s limit allows no more';
  const failing = consumer.num_redelivered > 0;
  const remedy = failing
    ? `Messages fail and come again: look at the oldest pending ones${consumer.dead_letter_subject ? '' : ', and turn on dead letters'}.`
    : state === 'fault'
      ? 'No ack has come for minutes, so check whether the worker hangs. A higher limit would only hand it more.'
      : 'If the work is only slow, add workers and raise the limit.';
  return {
    title: `${clientsThat(takers, 'holds', 'hold')} ${held}, and ${limit}.`,
    advice: `Nothing new is delivered until one is acknowledged. ${remedy}`,
    redeliver: !failing && state === 'fault',
  };
}

function unattended(consumer: Consumer, workers: readonly Worker[]): Words {
  if (consumer.type !== 'pull') {
    return {
      title: `Messages wait and nobody subscribes to ${consumer.deliver_subject}.`,
      advice: 'Start a subscriber, or check its subject and queue group.',
    };
  }
  if (workers.length === 0) {
    return {
      title: 'Messages wait and no worker asks for them.',
      advice: 'Start a worker, or check that it uses this consumer’s name and may pull from it.',
    };
  }
  return {
    title: `Messages wait. ${clientsThat(workers, 'is connected but asks', 'are connected but ask')} for no more.`,
    advice: 'The worker may be busy with its last batch. If this lasts, check whether its loop hangs or has ended.',
  };
}

/** What the workers do with the messages that they took. A client that connected after the last delivery took none. */
function ofTakers(consumer: Consumer, workers: readonly Worker[] | undefined, state: Stall['state']): Words {
  const lastDelivery = Date.parse(consumer.delivered.last_active ?? '');
  const takers = workers?.filter(({ connectedAt }) => !(Date.parse(connectedAt) > lastDelivery));
  if (takers?.length === 0) {
    return {
      title: `${plural(consumer.num_ack_pending, 'message')} went unacknowledged to a client that is no longer connected.`,
      advice: `Check that the worker runs, and acknowledges each message when its work is done. ${consumer.hold ? '' : comesAgain(consumer)}`,
      redeliver: true,
    };
  }
  return neverAnswered(consumer) ? silent(consumer, takers ?? []) : fullWindow(consumer, takers ?? [], state);
}

function describe(reason: string, state: Stall['state'], consumer: Consumer, workers?: readonly Worker[]): Words {
  if (reason === 'ack_window_full' || (reason === 'behind' && neverAnswered(consumer))) {
    return ofTakers(consumer, workers, state);
  }
  switch (reason) {
    case 'paused':
      return {
        title: 'Paused.',
        advice: 'Clients stay connected and get nothing. The stream goes on filling.',
      };
    case 'nobody_pulling':
      return unattended(consumer, workers ?? []);
    case 'filter_matches_nothing':
      return {
        title: 'Its filter matches nothing in the stream.',
        advice:
          'Compare the filter with the subjects that the stream holds. Subjects tell capitals from small letters.',
      };
    case 'dead_letter_refused':
      return {
        title: 'Its dead letters cannot be stored.',
        advice: 'They wait in their own stream, and are stored once a stream takes their subject and has room.',
      };
    case 'archive_unavailable':
      return {
        title: 'Its next message is in the archive, which cannot be read.',
        advice: 'Delivery resumes when the archive is back. Tell the operator if this lasts.',
      };
    case 'keys_blocked':
      return {
        title: 'Too many messages wait behind an earlier one of their key.',
        advice: 'Look at the busiest keys. With dead letters, a message that keeps failing frees its key.',
      };
    case 'rate_limited':
      return {
        title: 'Messages arrive faster than its delivery rate allows.',
        advice: 'More workers do not help. Raise the rate, or let the backlog drain.',
      };
    case 'behind':
      return {
        title: `Its oldest unacknowledged message is ${lagTime(consumer)} old.`,
        advice:
          'Messages are delivered, but too slowly, or one of them keeps failing. Look at the oldest pending ones, or add workers.',
      };
    default:
      return {
        title: 'It delivers nothing.',
        advice: '',
      };
  }
}

/** `workers` is undefined while they are not all known. */
export function stallOf(consumer: Consumer, workers?: readonly Worker[]): Stall | null {
  const { state, reason } = consumer.health ?? {};
  if (!state || !reason || state === 'steady' || reason === 'redelivering') return null;
  return { reason, state, ...describe(reason, state, consumer, workers) };
}
