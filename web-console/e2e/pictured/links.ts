import { CONNECTION, SITE } from '../../testing/responses/links';
import { DEVICE } from '../../testing/responses/mqtt';
import { A, opens, type Shot } from './shot';

const tableShown: NonNullable<Shot['act']> = (page) => page.getByRole('tabpanel').locator('caption').first().waitFor();

/** Connections, edge sites and MQTT. */
export const LINKS: readonly Shot[] = [
  { name: 'connections', path: `${A}/connections` },
  { name: 'connections-empty', path: `${A}/connections`, state: 'fresh' },
  { name: 'connection', path: `${A}/connections?connection=${CONNECTION}` },
  { name: 'connection-events', path: `${A}/connections?tab=events` },
  { name: 'connection-check', path: `${A}/connections?tab=check&user=usr_1&subject=billing.refund` },
  { name: 'edge-sites', path: `${A}/edge-sites` },
  { name: 'edge-site-add', path: `${A}/edge-sites`, state: 'fresh', act: opens('Add edge site') },
  { name: 'edge-site', path: `${A}/edge-sites/${SITE}` },
  { name: 'mqtt', path: `${A}/mqtt`, act: tableShown },
  { name: 'mqtt-add', path: `${A}/mqtt`, state: 'fresh', act: opens('Add device') },
  {
    name: 'mqtt-password',
    path: `${A}/mqtt`,
    act: async (page) => {
      await opens('Add device')(page);
      await page.getByLabel('Name', { exact: true }).fill('oven');
      await page.keyboard.press('Enter');
      await page.getByText('I have stored it').first().waitFor();
    },
  },
  { name: 'mqtt-device', path: `${A}/mqtt/devices/${DEVICE.id}` },
  { name: 'mqtt-sessions', path: `${A}/mqtt?tab=sessions`, act: tableShown },
  { name: 'mqtt-retained', path: `${A}/mqtt?tab=retained`, act: tableShown },
  { name: 'mqtt-queue', path: `${A}/mqtt?tab=queue`, act: tableShown },
];
