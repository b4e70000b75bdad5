import { consumerStatus } from '../../testing/troubled';
import { A, type Shot } from './shot';

/** The consumers of all streams, and the charts of the account. */
export const HISTORY: readonly Shot[] = [
  { name: 'consumers-all', path: `${A}/consumers` },
  { name: 'consumers-all-empty', path: `${A}/consumers`, state: 'fresh' },
  {
    name: 'job-queue',
    path: `${A}/consumers/~job-queue`,
    state: 'fresh',
    act: (page) => page.getByLabel('Attempts').waitFor(),
  },
  {
    name: 'job-queue-ready',
    path: `${A}/consumers/~job-queue`,
    state: 'fresh',
    act: async (page) => {
      await page.getByRole('button', { name: 'Create job queue' }).click();
      await page.getByText('Work it').waitFor();
    },
  },
  {
    name: 'consumer-keys',
    path: `${A}/streams/ORDERS/consumers/billing-worker`,
    before: (api) => {
      const keys = [
        { key: 'acme', waiting: 199_412, running: 3, retrying: 41 },
        { key: 'cus_01JB8Z4Q7M2X9V5K3T6R0WYHND-northern-food-safety-authority', waiting: 980, running: 3, retrying: 0 },
        { key: '', waiting: 2, running: 1, retrying: 0 },
      ];
      const fair = { key_token: 2, key_limit: 3, rate: '600/m', hold: '15m', nak_delay: ['10s', '1m', '5m', '15m'] };
      api.amend('GET', /consumers\/billing-worker$/, { ...fair, status: consumerStatus({ keys }) });
    },
    act: (page) => page.getByText('Busiest keys').first().waitFor(),
  },
  { name: 'metrics', path: `${A}/metrics`, act: (page) => page.getByRole('application').first().waitFor() },
  { name: 'metrics-empty', path: `${A}/metrics`, state: 'fresh' },
];
