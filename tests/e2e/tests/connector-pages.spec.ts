import { seriousFindings } from '../support/axe.ts';
import { type Kafka, startKafka } from '../support/kafka.ts';
import { confirmByName, expect, tenant, test } from '../support/tenants.ts';

const SCHEMA = JSON.stringify({ type: 'record', name: 'Parcel', fields: [{ name: 'city', type: 'string' }] });

/** An Avro record in Confluent's framing, for a small id and a short ASCII text. */
const parcel = (id: number, city: string): string => String.fromCharCode(0, 0, 0, 0, id, city.length * 2) + city;

let starting: Promise<Kafka> | undefined;
test.afterAll(async () => (await starting)?.stop());

test("an empty account gets a Kafka topic's records into the message viewer", async ({ browser }) => {
  starting = startKafka();
  const [kafka, who] = await Promise.all([starting, tenant(browser, 'bridge')]);
  const versions = `/accounts/${who.account}/schema-registry/subjects/parcels-value/versions`;
  const { id } = await who.call<{ id: number }>('POST', versions, { schema: SCHEMA });
  kafka.produce('parcels', ['plain text', parcel(id, 'Oslo'), parcel(id, 'Lisbon')]);

  const { page } = who;
  await page.getByRole('link', { name: 'Connectors', exact: true }).click();
  await page.getByRole('link', { name: 'Create connector' }).first().click();
  await page.getByLabel('Name', { exact: true }).fill('parcels');
  await page.getByLabel('Bootstrap servers').fill(` PLAINTEXT://${kafka.address} ,\n`);
  await page.getByLabel('Topic').fill('parcles');
  await page.getByLabel('Name of the new stream').fill('PARCELS');
  await page.getByLabel('Subject prefix').fill('parcels');
  await page.getByRole('button', { name: 'Test and start' }).click();
  await expect(page.getByRole('alert')).toContainText(/was not found.*parcles/);
  expect(await seriousFindings(page)).toEqual([]);

  await page.getByLabel('Topic').fill('parcels');
  await page.getByRole('button', { name: 'Test and start' }).click();
  await expect(page.getByRole('main')).toContainText(/Running.*Lag0 messagesCopied3 messages/);
  expect(await seriousFindings(page)).toEqual([]);
  const connector = page.url();

  await page.getByRole('link', { name: 'PARCELS', exact: true }).click();
  await expect(page.getByRole('cell', { name: 'plain text' })).toBeVisible();
  await expect(page.getByLabel('Payload as Decoded')).toContainText('"city": "Lisbon"');
  expect(await seriousFindings(page)).toEqual([]);
  await page.getByRole('button', { name: 'CEL', exact: true }).click();
  await page.getByLabel('Search messages').fill('json.city == "Oslo"');
  await page.keyboard.press('Enter');
  await expect(page.getByLabel('Payload as Decoded')).toContainText('"city": "Oslo"');

  await page.goto(`${connector}/edit`);
  await page.getByLabel('Name', { exact: true }).fill('renamed');
  await page.getByRole('button', { name: 'Save connector' }).click();
  await page.getByRole('button', { name: 'Pause' }).click();
  await expect(page.getByText('Paused', { exact: true })).toBeVisible();
  await page.getByRole('button', { name: /More actions/ }).click();
  await page.getByRole('menuitem', { name: 'Delete connector' }).click();
  await confirmByName(page, 'Delete connector', 'renamed');
  await expect(page.getByText('No connector yet')).toBeVisible();
  await who.context.close();
});
