import { CHANNEL } from '../../testing/responses/advisor';
import { A, opens, type Shot } from './shot';

/** The advisor and alerts. */
export const ADVISOR: readonly Shot[] = [
  { name: 'advisor', path: `${A}/advisor` },
  { name: 'advisor-thresholds', path: `${A}/advisor`, state: 'fresh', act: opens('Thresholds') },
  {
    name: 'stream-findings',
    path: `${A}/streams/ORDERS`,
    act: async (page) => {
      await page.getByRole('button', { name: 'Fix' }).click();
      await page.getByRole('article').waitFor();
    },
  },
  { name: 'alerts', path: `${A}/alerts` },
  { name: 'alert-rules', path: `${A}/alerts?tab=rules` },
  { name: 'alert-rule-create', path: `${A}/alerts?tab=rules`, act: opens('Create rule') },
  { name: 'alert-channels', path: `${A}/alerts?tab=channels&channel=${CHANNEL.id}` },
];
