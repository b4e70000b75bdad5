import { statSync } from 'node:fs';
import { expect, test } from '@playwright/test';
import { openDemo, startDemo } from '../support/demo.ts';
import { nats } from '../support/nats.ts';
import { addresses, status } from '../support/stack.ts';

const demoPid = () => status().services.find((service) => service.name === 'demo')?.pid;

async function stopTraffic(): Promise<void> {
  const pid = demoPid();
  if (pid) process.kill(pid);
  await expect.poll(demoPid).toBeUndefined();
}

test.afterAll(stopTraffic);

test('up --demo prints a login and credentials that work, and resumes the same tenant', async ({ page }) => {
  const demo = startDemo();
  const stored = async (stream: string) => {
    const { output } = await nats(addresses().client, demo.creds, 'stream', 'info', stream, '--json');
    return (JSON.parse(output) as { state: { messages: number } }).state.messages;
  };
  expect(statSync(demo.creds).mode & 0o777).toBe(0o600);
  await expect.poll(() => stored('DEAD_LETTERS')).toBeGreaterThan(0);
  await expect.poll(() => stored('PARCELS')).toBeGreaterThan(0);
  const invalid = await nats(addresses().client, demo.creds, 'request', 'orders.eu.paid', '{}');
  expect(invalid.output).toContain('schema violation');
  const account = await openDemo(page, demo);
  await page.goto(`${account}/streams/ORDERS/consumers/invoicing`);
  await expect(page.getByText('Client shop takes messages and has never acknowledged one.')).toBeVisible();
  await page.goto(`${account}/streams`);
  await expect(page.getByRole('link', { name: 'PAYMENTS', exact: true })).toBeVisible();

  await stopTraffic();
  expect(startDemo()).toEqual(demo);
  const before = await stored('ORDERS');
  await expect.poll(() => stored('ORDERS')).toBeGreaterThan(before);
});
