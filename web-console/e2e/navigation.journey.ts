import { freightState } from '../testing/freight';
import { addConnectors } from '../testing/responses/connectors';
import { expect, test } from './console';
import { A } from './pictured/shot';

test.use({ state: async ({}, use) => use(freightState()), viewport: { width: 1366, height: 680 } });

/** The heading of each place, with at most three links that lead there from the overview. */
const WAYS: Record<string, [string] | [string, string] | [string, string, string]> = {
  Snapshots: ['Streams', 'Snapshots'],
  Schemas: ['Streams', 'Schemas'],
  'Dead letters': ['Consumers', 'Dead letters'],
  'Object buckets': ['Buckets', 'Object buckets'],
  Connectors: ['Connectors'],
  MQTT: ['MQTT'],
  'Edge sites': ['Clients', 'Edge sites'],
  'Users and keys': ['Access'],
  Alerts: ['Monitoring', 'Alerts'],
  Members: ['Organisation', 'Members'],
  'Service accounts and tokens': ['Organisation', 'Service accounts'],
  'Audit log': ['Organisation', 'Audit log'],
  Invoices: ['Organisation', 'Billing', 'Invoices'],
};

test('usual places are within three clicks of the overview, without scrolling', async ({ page, url }) => {
  for (const [heading, links] of Object.entries(WAYS)) {
    await page.goto(url + A);
    for (const name of links) {
      const link = page.getByRole('navigation').getByRole('link', { name });
      await expect(link).toBeInViewport({ ratio: 0.9 });
      await link.click();
    }
    await expect(page.getByRole('heading', { level: 1 })).toContainText(heading);
  }
});

test('the breadcrumb names a connector', async ({ page, url, state }) => {
  addConnectors(state);
  await page.goto(`${url}${A}/connectors`);
  const connector = page.getByRole('table').getByRole('link').first();
  const name = await connector.innerText();
  await connector.click();
  await expect(page.getByRole('navigation', { name: 'Breadcrumb' }).getByRole('listitem').last()).toHaveText(name);
});
