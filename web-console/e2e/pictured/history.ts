import { A, type Shot } from './shot';

/** The consumers of all streams, and the charts of the account. */
export const HISTORY: readonly Shot[] = [
  { name: 'consumers-all', path: `${A}/consumers` },
  { name: 'consumers-all-empty', path: `${A}/consumers`, state: 'fresh' },
  { name: 'metrics', path: `${A}/metrics`, act: (page) => page.getByRole('application').first().waitFor() },
  { name: 'metrics-empty', path: `${A}/metrics`, state: 'fresh' },
];
