import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { jetstream } from '@nats-io/jetstream';
import { seriousFindings } from '../support/axe.ts';
import { expect, order, ORDER_COUNT, test } from '../support/questions.ts';
import { addresses, root } from '../support/stack.ts';

const folder = join(root, 'local-stack', 'target', 'shots');
const SIZES = [
  { width: 1440, height: 900 },
  { width: 390, height: 844 },
];

/** Pictures of every page on the real stack, in both themes and at both widths, and no serious finding of axe. */
test('pictures of every page', async ({ shop }) => {
  test.setTimeout(1_200_000);
  mkdirSync(folder, { recursive: true });
  const { page, account } = shop;
  const org = `/orgs/${(await shop.call<{ organization_id: string }>('GET', `/accounts/${account}`)).organization_id}`;
  const post = (path: string, data: object) => shop.call<{ id: string }>('POST', `/accounts/${account}/${path}`, data);
  await post('streams/ORDERS/consumers', { name: 'fulfilment', ack_policy: 'explicit', max_deliver: 5 });
  await post('streams/ORDERS/consumers', { name: 'invoicing', ack_policy: 'explicit', max_ack_pending: 20, filter_subject: 'orders.*.paid' });
  await post('kv', { name: 'settings', history: 5, num_replicas: 3, description: 'What the services read at start' });
  await post('objects', { name: 'labels' });
  await post('exports', { name: 'order-events', type: 'stream', subject: 'orders.eu.>' });
  await post('signing-key-groups', { name: 'packers', template: { presets: [{ kind: 'consume', stream: 'ORDERS', consumer: 'fulfilment' }] } });
  const site = await post('edge-sites', { name: 'cologne', edge_streams: [{ name: 'TILL', subjects: ['till.>'] }] });
  for (const value of ['{"vat":19}', '{"vat":7}']) await shop.must('kv', 'put', 'settings', 'tax.de', value);
  await shop.must('object', 'put', 'labels', join(root, 'LICENSE'), '--name=terms.txt', '--no-progress');

  // Orders keep coming, one worker keeps up and one never acknowledges.
  const client = await shop.connect();
  const js = jetstream(client);
  await (await js.consumers.get('ORDERS', 'fulfilment')).consume({ callback: (message) => message.ack() });
  await (await js.consumers.get('ORDERS', 'invoicing')).consume({ callback: () => undefined });
  let sequence = ORDER_COUNT;
  const orders = setInterval(() => client.publish(order(++sequence).subject, order(sequence).json), 100);
  const pages: Record<string, string> = {
    signup: '/signup',
    'get-started': `/accounts/${account}/get-started`,
    connect: `/accounts/${account}/connect`,
    credentials: `/accounts/${account}/credentials`,
    streams: `/accounts/${account}/streams`,
    'stream-create': `/accounts/${account}/streams/~new`,
    stream: `/accounts/${account}/streams/ORDERS`,
    search: `/accounts/${account}/streams/ORDERS?cel=true&q=${encodeURIComponent('json.total > 480 && subject == "orders.eu.paid"')}`,
    watch: `/accounts/${account}/messages?subject=orders.eu.>`,
    'stream-edit': `/accounts/${account}/streams/ORDERS/edit`,
    consumer: `/accounts/${account}/streams/ORDERS/consumers/fulfilment`,
    'consumer-edit': `/accounts/${account}/streams/ORDERS/consumers/fulfilment/edit`,
    kv: `/accounts/${account}/kv`,
    'kv-bucket': `/accounts/${account}/kv/settings?key=tax.de`,
    objects: `/accounts/${account}/objects`,
    'object-bucket': `/accounts/${account}/objects/labels`,
    groups: `/accounts/${account}/credentials?tab=groups`,
    'auth-callout': `/accounts/${account}/auth-callout`,
    map: `/accounts/${account}/map`,
    snapshots: `/accounts/${account}/streams/~snapshots`,
    schemas: `/accounts/${account}/schemas`,
    connectors: `/accounts/${account}/connectors`,
    mqtt: `/accounts/${account}/mqtt`,
    connections: `/accounts/${account}/connections`,
    'connection-events': `/accounts/${account}/connections?tab=events`,
    'permission-check': `/accounts/${account}/connections?tab=check`,
    'edge-sites': `/accounts/${account}/edge-sites`,
    'edge-site': `/accounts/${account}/edge-sites/${site.id}`,
    'dead-letters': `/accounts/${account}/dead-letters`,
    alerts: `/accounts/${account}/alerts`,
    'alert-channels': `/accounts/${account}/alerts?tab=channels`,
    projects: `${org}/projects`,
    revocations: `/accounts/${account}/credentials?tab=revocations`,
    sharing: `/accounts/${account}/sharing`,
    'sharing-offers': `/accounts/${account}/sharing?tab=offers`,
    members: `${org}/members`,
    'members-roles': `${org}/members?tab=roles`,
    'service-accounts': `${org}/service-accounts`,
    cluster: `/accounts/${account}/cluster`,
    audit: `${org}/audit`,
    settings: `/accounts/${account}/settings`,
    limits: `${org}/limits`,
    billing: `${org}/billing`,
    'billing-usage': `${org}/billing/usage`,
    'billing-plan': `${org}/billing/plan`,
    'billing-budgets': `${org}/billing/budgets`,
    'billing-invoices': `${org}/billing/invoices`,
    'billing-details': `${org}/billing/details`,
    // These come last, when there are samples to show.
    consumers: `/accounts/${account}/consumers`,
    advisor: `/accounts/${account}/advisor`,
    metrics: `/accounts/${account}/metrics?range=1h`,
    overview: `/accounts/${account}?range=1h`,
  };
  const only = process.env.SHOTS?.split(',');
  for (const [name, path] of Object.entries(pages).filter(([name]) => only?.includes(name) ?? true)) {
    await page.goto(addresses().console + path);
    await expect(page.getByRole('heading', { level: 1 })).toBeVisible();
    await expect(page.locator('[aria-busy="true"]')).toHaveCount(0);
    for (const size of SIZES) {
      for (const scheme of ['light', 'dark'] as const) {
        await page.setViewportSize(size);
        await page.emulateMedia({ colorScheme: scheme, reducedMotion: 'reduce' });
        await expect(page.locator('html')).toHaveAttribute('data-mantine-color-scheme', scheme);
        expect.soft(await seriousFindings(page), `${name} ${size.width} ${scheme}`).toEqual([]);
        await page.screenshot({ path: join(folder, `${name}-${size.width}-${scheme}.png`), fullPage: true });
        const wide = await page.evaluate(() => document.documentElement.scrollWidth - document.documentElement.clientWidth);
        expect.soft(wide, `${name} scrolls sideways at ${size.width}`).toBeLessThanOrEqual(0);
      }
    }
  }
  clearInterval(orders);
  await client.close();
});
