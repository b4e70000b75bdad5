import type { Consumer, DeadLetter, DiscardRequest, Redrive, RedriveRequest } from '../src/api/types';
import { streamTaking } from '../src/lib/stream-words';
import { type Answer, type Call, page, pageOf, Refusal } from './call';
import { iso, makeStream, type TestingState } from './seed';

/** The most dead letters that one call of discard looks at. */
const DISCARDED_A_CALL = 10;

/** Dead letters and their redrive. A redrive with a rate stays running; one without ends at once. */
export class DeadLetterRoutes {
  constructor(private readonly state: TestingState) {}

  private target(subject: string): string | null {
    const streams = [...this.state.streams.values()].map((entry) => entry.stream);
    return streamTaking(subject, streams)?.name ?? null;
  }

  private remove(letters: readonly DeadLetter[]): void {
    this.state.deadLetters = this.state.deadLetters.filter((letter) => !letters.includes(letter));
  }

  consumers(): Answer {
    const all = [...this.state.streams.values()].flatMap((entry) => [...entry.consumers.values()]);
    return page(
      all.flatMap(({ stream_name, name, dead_letter_subject: subject, max_deliver, status = null }) => {
        if (!subject) return [];
        const stored = this.state.deadLetters.filter((letter) => letter.dead_letter_subject === subject);
        const target = this.target(subject);
        return {
          stream: stream_name,
          consumer: name,
          subject,
          dead_letter_stream: target,
          messages: target && String(stored.length),
          max_deliver,
          status,
        };
      }),
    );
  }

  letters(call: Call): Answer {
    if (call.method === 'POST') return this.discard(call);
    const matches = (letter: DeadLetter) =>
      (['stream', 'consumer', 'reason'] as const).every(
        (field) => (call.query.get(field) ?? letter[field]) === letter[field],
      );
    return pageOf(call, this.state.deadLetters.filter(matches).reverse());
  }

  private discard(call: Call): Answer {
    const request = call.body as unknown as DiscardRequest;
    const found = this.state.deadLetters.filter(
      (letter) =>
        letter.dead_letter_stream === request.dead_letter_stream &&
        (request.consumer ?? letter.consumer) === letter.consumer &&
        (request.sequences?.includes(letter.seq) ?? Number(letter.seq) >= Number(request.start_seq ?? 0)),
    );
    const taken = request.all ? found.slice(0, DISCARDED_A_CALL) : found;
    if (call.query.get('dry_run') !== 'true') this.remove(taken);
    return [200, { discarded: String(taken.length), next_seq: found[taken.length]?.seq ?? null }];
  }

  /** Null for the actions of a consumer that are not about dead letters. */
  action(call: Call, consumer: Consumer, act: string): Answer | null {
    if (act === 'redrive') return this.redrive(call, consumer);
    if (act === 'set-up-dead-letters') return this.setUp(consumer);
    if (act !== 'cancel-redrive') return null;
    if (consumer.status?.redrive) consumer.status.redrive.state = 'cancelled';
    return [200, consumer.status];
  }

  private setUp(consumer: Consumer): Answer {
    const subject = consumer.dead_letter_subject ?? '';
    const found = this.target(subject);
    if (!found) {
      const entry = this.state.streams.get('DEAD_LETTERS') ?? makeStream('DEAD_LETTERS', []);
      entry.stream.subjects.push(subject);
      this.state.streams.set('DEAD_LETTERS', entry);
    }
    return [200, { subject, dead_letter_stream: found ?? 'DEAD_LETTERS', stream_created: !found, consumer }];
  }

  private redrive(call: Call, consumer: Consumer): Answer {
    const { sequences, rate = null, subject = null } = call.body as RedriveRequest;
    if (subject && !this.target(subject)) throw new Refusal(422, 'broker_rejected', `No stream takes ${subject}.`);
    const found = this.state.deadLetters.filter(
      (letter) =>
        letter.stream === consumer.stream_name &&
        letter.consumer === consumer.name &&
        (sequences?.includes(letter.seq) ?? true),
    );
    const total = String(found.length);
    if (call.query.get('dry_run') === 'true') {
      return [200, { valid: true, changes: [], affected: { messages: total }, warnings: [], restorable_until: null }];
    }
    const taken = found.slice(0, rate ?? found.length);
    this.remove(taken);
    const state = taken.length < found.length ? 'running' : 'done';
    const redrive: Redrive = {
      state,
      total,
      done: String(taken.length),
      skipped: '0',
      subject,
      rate,
      started_at: iso(this.state.now()),
      error: null,
    };
    if (consumer.status) consumer.status.redrive = redrive;
    return [200, redrive];
  }
}
