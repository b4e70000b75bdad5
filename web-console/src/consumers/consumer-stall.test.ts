import { expect, it } from 'vitest';
import { makeConsumer } from '../../testing/seed';
import { consumerStatus } from '../../testing/troubled';
import type { Consumer } from '../api/types';
import { addsToStallNote, stallOf, type Worker } from './consumer-stall';

const at = (time: string) => `2030-01-10T${time}:00Z`;
const position = (last_active: string | null) => ({ consumer_seq: '0', stream_seq: '0', last_active });
const SHOP = { name: 'shop', connectedAt: at('08:00') };
const FIXED = { name: 'fixed', connectedAt: at('09:30') };
const ACKED = { ack_floor: position(at('08:30')) };

function stall(verdict: string, fields: Partial<Consumer>, workers?: Worker[]) {
  const [state, reason] = verdict.split(' ');
  const consumer = makeConsumer('A', 'w', {
    health: { state, reason, message: '' } as Consumer['health'],
    status: consumerStatus({ acks: '0', naks: '0' }),
    delivered: position(at('09:00')),
    ack_floor: position(null),
    max_ack_pending: 20,
    num_ack_pending: 20,
    num_redelivered: 0,
    ...fields,
  });
  return stallOf(consumer, workers);
}

it.each<[string, Partial<Consumer>, Worker[] | undefined, string]>([
  ['fault ack_window_full', {}, [SHOP, FIXED], 'Client shop takes messages and has never acknowledged one.'],
  ['watch behind', { max_ack_pending: 1000 }, [SHOP], 'Client shop takes messages and has never acknowledged one.'],
  ['fault ack_window_full', {}, undefined, 'Its workers take messages and have never acknowledged one.'],
  ['fault ack_window_full', {}, [FIXED], '20 messages went unacknowledged to a client that is no longer connected.'],
  ['watch ack_window_full', ACKED, [SHOP], 'Client shop holds 20 unacknowledged messages, and the limit is 20.'],
  ['watch ack_window_full', ACKED, [SHOP, { ...SHOP, name: 'till' }], 'Clients shop and till hold 20'],
  ['watch ack_window_full', { ...ACKED, max_ack_pending: -1 }, [SHOP], 'or the account’s limit allows no more'],
  ['watch nobody_pulling', {}, [SHOP], 'Client shop is connected but asks for no more.'],
])('names the client and what it does for %s with %j', (verdict, fields, workers, title) => {
  expect(stall(verdict, fields, workers)?.title).toContain(title);
});

it('advises a higher limit only while acks come, and dead letters only for messages that fail', () => {
  const advised = (verdict: string, fields: Partial<Consumer>) =>
    stall(verdict, fields, [SHOP])?.advice.match(/raise the limit|turn on dead letters/g) ?? [];
  const rejected = { num_redelivered: 20, status: consumerStatus({ acks: '0', naks: '40' }) };
  expect(advised('watch ack_window_full', {})).toEqual([]);
  expect(advised('fault ack_window_full', { num_redelivered: 20 })).toEqual([]);
  expect(advised('fault ack_window_full', ACKED)).toEqual([]);
  expect(advised('watch ack_window_full', ACKED)).toEqual(['raise the limit']);
  expect(advised('fault ack_window_full', rejected)).toEqual(['turn on dead letters']);
});

it('leaves a finding on lag to the stall note, unless it names a key', () => {
  expect(addsToStallNote({ kind: 'consumer_behind', evidence: [{ label: 'Lag' }] })).toBe(false);
  expect(addsToStallNote({ kind: 'consumer_behind', evidence: [{ label: 'Waiting in the key' }] })).toBe(true);
  expect(addsToStallNote({ kind: 'no_dead_letters', evidence: [] })).toBe(true);
});
