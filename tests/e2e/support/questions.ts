import { jetstream } from '@nats-io/jetstream';
import { headers } from '@nats-io/transport-node';
import type { Page } from '@playwright/test';
import { seriousFindings } from './axe.ts';
import { countClicks } from './clicks.ts';
import { apiTenant, expect, type Tenant, test as base } from './tenants.ts';

const MAX_CLICKS = 5;
export const ORDER_COUNT = 5000;
const REGIONS = ['eu', 'us', 'apac'];
const STEPS = ['new', 'paid', 'packed', 'shipped'];

/** The order that has this sequence in the shop's stream ORDERS. */
export function order(sequence: number): { id: string; subject: string; json: string } {
  const id = `ord-${(sequence * 7919).toString(36).padStart(6, '0')}`;
  const items = [{ sku: `SKU-${1000 + (sequence % 370)}`, quantity: 1 + (sequence % 4) }];
  return {
    id,
    subject: `orders.${REGIONS[sequence % REGIONS.length]}.${STEPS[sequence % STEPS.length]}`,
    json: JSON.stringify({ id, customer: `c-${sequence % 611}`, total: ((sequence * 37) % 50_000) / 100, items }),
  };
}

async function stock(shop: Tenant): Promise<void> {
  // With one replica the leader stays, and so do its counts of acknowledgements.
  const stream = {
    name: 'ORDERS',
    subjects: ['orders.>'],
    description: 'Orders of the shop',
    max_bytes: 50_000_000,
    num_replicas: 1,
  };
  await shop.call('POST', `/accounts/${shop.account}/streams`, stream);
  const client = await shop.connect();
  const js = jetstream(client, { timeout: 60_000 });
  const publish = (sequence: number): Promise<unknown> => {
    const { id, subject, json } = order(sequence);
    const marked = headers();
    marked.set('Channel', sequence % 5 ? 'web' : 'app');
    return js.publish(subject, json, { msgID: id, headers: marked });
  };
  for (let first = 1; first <= ORDER_COUNT; first += 250) {
    await Promise.all(Array.from({ length: 250 }, (_, at) => publish(first + at)));
  }
  await client.close();
}

/** `shop` has the stream ORDERS with ORDER_COUNT orders. All files share it, so tests only add to it. */
export const test = base.extend<object, { shop: Tenant }>({
  shop: [
    async ({ browser }, use) => {
      const shop = await apiTenant(browser, 'shop');
      await stock(shop);
      await use(shop);
      await shop.context.close();
    },
    { scope: 'worker', timeout: 300_000 },
  ],
});

export interface Question {
  page: Page;
  /** Call it when the page shows the answer: it took at most five clicks, and axe finds nothing serious there. */
  answered: () => Promise<void>;
}

/** Opens the account's overview and counts the clicks from there. */
export async function ask(who: Tenant): Promise<Question> {
  const clicks = await countClicks(who.page);
  const page = await who.goto('');
  return {
    page,
    answered: async () => {
      expect(await seriousFindings(page)).toEqual([]);
      expect(clicks(), 'clicks from the overview').toBeLessThanOrEqual(MAX_CLICKS);
    },
  };
}

export { expect };
