import type { Consumer } from '../api/types';
import { count } from './format';

/** Why a consumer delivers nothing. `word` is for lists, and `title` and `advice` are for its page. */
export interface Stall {
  reason: string;
  state: 'fault' | 'watch' | 'held';
  word: string;
  title: string;
  advice: string;
}

/** True when as many messages are out for ack as may be. */
export function atAckLimit(consumer: Consumer): boolean {
  const most = consumer.max_ack_pending ?? -1;
  return most > 0 && consumer.num_ack_pending >= most;
}

/** The broker's reason; when it gave no status, what the consumer's own figures show. */
function reasonOf(consumer: Consumer): string | null {
  if (consumer.status) return consumer.status.stall_reason;
  return consumer.paused ? 'paused' : atAckLimit(consumer) ? 'ack_window_full' : null;
}

function describe(reason: string, consumer: Consumer): Omit<Stall, 'reason'> {
  const out = count(consumer.num_ack_pending);
  switch (reason) {
    case 'paused':
      return {
        state: 'held',
        word: 'Paused',
        title: 'Paused.',
        advice: 'Clients stay connected and get nothing. The stream goes on filling.',
      };
    case 'ack_window_full':
      return {
        state: 'watch',
        word: `All ${out} messages it may hold are out for ack`,
        title: `It may hold ${count(consumer.max_ack_pending ?? 0)} messages out for ack, and all ${out} are out.`,
        advice: `Nothing new is delivered until one is acknowledged. If the oldest pending ones fail again and again, look at them${consumer.dead_letter_subject ? '' : ' and turn on dead letters'}. If the workers are only slow, raise the limit.`,
      };
    case 'nobody_pulling':
      return consumer.type === 'pull'
        ? {
            state: 'watch',
            word: 'Nobody is pulling',
            title: 'Messages wait and no worker asks for them.',
            advice: 'Start a worker, or check that it uses this consumer’s name and may pull from it.',
          }
        : {
            state: 'watch',
            word: 'Nobody subscribes',
            title: `Messages wait and nobody subscribes to ${consumer.deliver_subject}.`,
            advice: 'Start a subscriber, or check its subject and queue group.',
          };
    case 'filter_matches_nothing':
      return {
        state: 'watch',
        word: 'Its filter matches nothing',
        title: 'Its filter matches nothing in the stream.',
        advice:
          'Compare the filter with the subjects that the stream holds. Subjects tell capitals from small letters.',
      };
    case 'dead_letter_refused':
      return {
        state: 'fault',
        word: 'Dead letters are refused',
        title: 'Its dead letters cannot be stored.',
        advice: 'They wait in their own stream, and are stored once a stream takes their subject and has room.',
      };
    case 'keys_blocked':
      return {
        state: 'watch',
        word: 'Messages wait behind their keys',
        title: 'Too many messages wait behind an earlier one of their key.',
        advice: 'Look at the oldest pending messages. With dead letters, one that keeps failing frees its key.',
      };
    default:
      return {
        state: 'watch',
        word: `Stuck: ${reason.replaceAll('_', ' ')}`,
        title: 'It delivers nothing.',
        advice: '',
      };
  }
}

export function stallOf(consumer: Consumer): Stall | null {
  const reason = reasonOf(consumer);
  return reason ? { reason, ...describe(reason, consumer) } : null;
}
