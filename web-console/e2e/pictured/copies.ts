import type { TestingApi } from '../../testing/api';
import { addCopies, addDeadLetters } from '../../testing/troubled';
import { A, opens, type Shot } from './shot';

const failures = (api: TestingApi) => addDeadLetters(api.state);
const copies = (api: TestingApi) => addCopies(api.state);
const endedShare = (api: TestingApi): void => {
  copies(api);
  for (const share of api.state.streamShares) share.state = 'ended';
};
const CONSUMERS = `${A}/streams/ORDERS/consumers`;

/** Dead letters, stuck consumers, mirrors, sources, schedules and counters. */
export const COPIES: readonly Shot[] = [
  {
    name: 'dead-letters',
    path: `${A}/dead-letters`,
    before: failures,
    act: (page) => page.getByLabel('Select dead letter 14 in').check(),
  },
  { name: 'dead-letters-empty', path: `${A}/dead-letters`, state: 'fresh' },
  {
    name: 'dead-letters-redrive',
    path: `${A}/dead-letters`,
    before: failures,
    act: async (page) => {
      await opens('Redrive all')(page);
      await page.getByLabel('Messages per second').fill('5');
      await page.getByText('2 s or more').waitFor();
    },
  },
  {
    name: 'dead-letters-running',
    path: `${A}/dead-letters?stream=ORDERS&consumer=billing-worker`,
    before: failures,
    act: async (page) => {
      await opens('Redrive all')(page);
      await page.getByLabel('Messages per second').fill('8');
      await page.getByRole('button', { name: 'Redrive 12 messages' }).click();
      await page.getByRole('progressbar').waitFor();
    },
  },
  { name: 'dead-letters-discard', path: `${A}/dead-letters`, before: failures, act: opens('Discard all') },
  { name: 'consumer-stuck', path: `${CONSUMERS}/billing-worker`, before: failures },
  { name: 'consumer-no-target', path: `${CONSUMERS}/fraud-score`, before: failures },
  {
    name: 'consumer-pinned',
    path: `${CONSUMERS}/ledger`,
    before: failures,
    act: (page) => page.getByText('Pinned client').waitFor(),
  },
  {
    name: 'consumer-dead-letters',
    path: `${CONSUMERS}/~new`,
    act: async (page) => {
      await page.getByLabel('Name').fill('invoices');
      await page.getByRole('switch').check();
      await page.getByRole('radio', { name: 'One pinned client' }).click();
    },
  },
  { name: 'stream-mirror', path: `${A}/streams/ORDERS_COPY`, before: copies },
  { name: 'stream-promote', path: `${A}/streams/ORDERS_COPY`, before: copies, act: opens('Promote mirror') },
  { name: 'stream-sources', path: `${A}/streams/EVERYTHING`, before: copies },
  { name: 'stream-sources-edit', path: `${A}/streams/EVERYTHING/edit`, before: copies },
  { name: 'stream-schedules', path: `${A}/streams/REMINDERS?tab=schedules`, before: copies },
  {
    name: 'stream-schedule-create',
    path: `${A}/streams/REMINDERS?tab=schedules`,
    before: copies,
    act: opens('Create schedule'),
  },
  { name: 'stream-counters', path: `${A}/streams/HITS?tab=counters`, before: copies },
  {
    name: 'stream-share',
    path: `${A}/streams/SHIPMENTS?tab=sharing`,
    before: copies,
    act: opens('Share for mirroring'),
  },
  { name: 'sharing-streams', path: `${A}/sharing?tab=streams`, before: copies },
  { name: 'share-ended', path: `${A}/sharing?tab=streams`, before: endedShare },
  {
    name: 'share-carry-over',
    path: `${A}/sharing?tab=streams`,
    before: endedShare,
    act: (page) => page.getByRole('button', { name: /^Carry over/ }).click(),
  },
  { name: 'kv-mirror', path: `${A}/kv/settings-copy`, before: copies },
  {
    name: 'kv-mirror-create',
    path: `${A}/kv/~new`,
    act: (page) => page.getByRole('radio', { name: /As a mirror/ }).click(),
  },
];
