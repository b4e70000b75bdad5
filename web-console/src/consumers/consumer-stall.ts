import type { Consumer } from '../api/types';
import { count } from '../lib/format';
import { lagTime } from '../lib/lag';

/** Why a consumer delivers nothing. The reason and the state are the server's. */
export interface Stall {
  reason: string;
  state: 'fault' | 'watch' | 'held';
  title: string;
  advice: string;
}

/** The kinds of finding that the stall note already tells, from live figures. */
export const STALL_FINDINGS = ['consumer_stuck', 'consumer_behind', 'dead_letters_refused'];

/** True when as many messages are unacknowledged as may be. */
function atAckLimit(consumer: Consumer): boolean {
  const most = consumer.max_ack_pending ?? -1;
  return most > 0 && consumer.num_ack_pending >= most;
}

function describe(reason: string, consumer: Consumer): Pick<Stall, 'title' | 'advice'> {
  const out = count(consumer.num_ack_pending);
  switch (reason) {
    case 'paused':
      return {
        title: 'Paused.',
        advice: 'Clients stay connected and get nothing. The stream goes on filling.',
      };
    case 'ack_window_full':
      return {
        title: atAckLimit(consumer)
          ? `It may hold ${count(consumer.max_ack_pending ?? 0)} unacknowledged messages, and it has ${out}.`
          : `It has ${out} unacknowledged messages, and its own limit or the account’s allows no more.`,
        advice: `Nothing new is delivered until one is acknowledged. If the oldest pending ones fail again and again, look at them${consumer.dead_letter_subject ? '' : ' and turn on dead letters'}. If the workers are only slow, raise the limit.`,
      };
    case 'nobody_pulling':
      return consumer.type === 'pull'
        ? {
            title: 'Messages wait and no worker asks for them.',
            advice: 'Start a worker, or check that it uses this consumer’s name and may pull from it.',
          }
        : {
            title: `Messages wait and nobody subscribes to ${consumer.deliver_subject}.`,
            advice: 'Start a subscriber, or check its subject and queue group.',
          };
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
        advice: 'Look at the oldest pending messages. With dead letters, one that keeps failing frees its key.',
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

export function stallOf(consumer: Consumer): Stall | null {
  const { state, reason } = consumer.health ?? {};
  if (!state || !reason || state === 'steady' || reason === 'redelivering') return null;
  return { reason, state, ...describe(reason, consumer) };
}
