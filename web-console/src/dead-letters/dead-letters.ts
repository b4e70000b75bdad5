import type { DeadLetter, DeadLetterConsumer, DiscardRequest, Redrive } from '../api/types';
import { count } from '../lib/format';

export interface DeadLetterFilter {
  stream?: string;
  consumer?: string;
  reason?: 'max_deliver' | 'terminated';
}

/** Dead letters of one consumer: those with these sequences, or all. */
export interface RedriveTarget {
  stream: string;
  consumer: string;
  sequences?: string[];
}

/** The most sequences that one call takes. */
export const MOST_SELECTED = 1_000;

export const letterId = (letter: DeadLetter) => `${letter.dead_letter_stream}.${letter.seq}`;

/** Names hold no dots, so this tells consumers apart. */
export const consumerId = (of: { stream: string; consumer: string }) => `${of.stream}.${of.consumer}`;

export function reasonWords(reason: string): string {
  if (reason === 'max_deliver') return 'Out of deliveries';
  return reason === 'terminated' ? 'Terminated' : reason;
}

/** "40 of 100", "stopped after 40 of 100". */
export function redriveWords({ state, done, total, skipped }: Redrive): string {
  const figures = `${count(done)} of ${count(total)}${skipped === '0' ? '' : `, ${count(skipped)} skipped`}`;
  return (
    {
      running: '',
      cancelling: 'stopping after ',
      done: 'finished, ',
      cancelled: 'stopped after ',
      failed: 'failed after ',
    }[state] + figures
  );
}

export const isRunning = (redrive: Redrive | null | undefined) =>
  redrive?.state === 'running' || redrive?.state === 'cancelling';

function groups(letters: readonly DeadLetter[], key: (letter: DeadLetter) => string) {
  const found = new Map<string, { first: DeadLetter; sequences: string[] }>();
  for (const letter of letters) {
    const group = found.get(key(letter)) ?? { first: letter, sequences: [] };
    group.sequences.push(letter.seq);
    found.set(key(letter), group);
  }
  return [...found.values()];
}

export function redriveTargets(letters: readonly DeadLetter[]): RedriveTarget[] {
  return groups(letters, consumerId).map(({ first: { stream, consumer }, sequences }) => ({
    stream,
    consumer,
    sequences,
  }));
}

export function discardRequests(letters: readonly DeadLetter[]): DiscardRequest[] {
  return groups(letters, (letter) => letter.dead_letter_stream).map(({ first, sequences }) => ({
    dead_letter_stream: first.dead_letter_stream,
    sequences,
  }));
}

export function consumersIn(filter: DeadLetterFilter, consumers: readonly DeadLetterConsumer[]) {
  return consumers.filter(
    (row) => (filter.stream ?? row.stream) === row.stream && (filter.consumer ?? row.consumer) === row.consumer,
  );
}

/** One request for each stream that is known to hold dead letters of the filter's consumers. */
export function discardAllRequests(
  filter: DeadLetterFilter,
  consumers: readonly DeadLetterConsumer[],
  letters: readonly DeadLetter[],
): DiscardRequest[] {
  const streams = new Set([...letters, ...consumersIn(filter, consumers)].map((row) => row.dead_letter_stream));
  const only = {
    ...(filter.stream ? { stream: filter.stream } : {}),
    ...(filter.consumer ? { consumer: filter.consumer } : {}),
  };
  return [...streams].filter((name) => name !== null).map((name) => ({ dead_letter_stream: name, all: true, ...only }));
}

/** The consumer runs the redrive, and looks for the sequences in the stream that takes its present subject. */
export function redriveProblem(letters: readonly DeadLetter[], consumers: readonly DeadLetterConsumer[]) {
  const byId = new Map(consumers.map((row) => [consumerId(row), row]));
  for (const letter of letters) {
    const row = byId.get(consumerId(letter));
    if (row?.dead_letter_stream !== letter.dead_letter_stream) {
      return `A redrive needs consumer ${letter.consumer} on ${letter.stream}, with its dead letters in ${letter.dead_letter_stream}.`;
    }
    if (isRunning(row.status?.redrive)) return `A redrive of ${row.consumer} is running.`;
  }
  return null;
}
