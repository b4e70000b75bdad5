import { jetstream } from '@nats-io/jetstream';
import { headers } from '@nats-io/transport-node';
import { ask } from '../support/questions.ts';
import { confirmByName, expect, test } from '../support/tenants.ts';
import { goThrough } from '../support/navigation.ts';

test('a poison message fails three times, is found, redriven and acknowledged', async ({ owner }) => {
  // A new leader counts acknowledgements from zero, and the balancer moves the leaders of replicated streams.
  await owner.call('POST', `/accounts/${owner.account}/streams`, {
    name: 'IMAGES',
    subjects: ['images.>'],
    num_replicas: 1,
  });
  await owner.call('POST', `/accounts/${owner.account}/streams/IMAGES/consumers`, {
    name: 'audit',
    ack_policy: 'explicit',
  });
  const page = await owner.goto('/streams/IMAGES/consumers/~new');
  await page.getByLabel('Name').fill('resize');
  await page.getByLabel('Maximum deliveries').fill('3');
  await page.getByRole('switch', { name: /Keep dead letters/ }).check();
  await page.getByRole('button', { name: 'Create consumer' }).click();
  await expect(page.getByText('Its dead letters are kept in DEAD_LETTERS.')).toBeVisible();

  const client = await owner.connect();
  const js = jetstream(client);
  const marked = headers();
  marked.set('Camera', 'front door');
  await js.publish('images.new', '{"file":"<b>cat</b>.png"}', { headers: marked });
  await js.publish('images.new', 'not an image');
  await page.reload();
  await expect(page.getByText('Messages wait and no worker asks for them.')).toBeVisible();

  const worker = await js.consumers.get('IMAGES', 'resize');
  const next = async () => {
    const message = await worker.next({ expires: 60_000 });
    if (!message) throw new Error('The consumer delivered nothing.');
    return message;
  };
  for (const attempt of [1, 2, 3]) {
    const poison = await next();
    expect([poison.seq, poison.info.deliveryCount]).toEqual([1, attempt]);
    poison.nak();
    // With its reply the nak has arrived, so the next pull gets this message and not the second.
    await worker.info();
  }
  (await next()).term('unknown format');
  await expect.poll(async () => (await (await js.streams.get('DEAD_LETTERS')).info()).state.messages).toBe(2);

  const { answered } = await ask(owner);
  await goThrough(page, 'Consumers', 'Dead letters');
  const list = page.getByRole('table', { name: 'Dead letters', exact: true });
  await expect(list.getByRole('row', { name: /Terminated/ })).toContainText('unknown format');
  await list.getByText('Out of deliveries').click();
  const viewer = page.getByRole('region', { name: /^Message \d/ });
  for (const fact of ['Attempts3', 'IMAGES, sequence 1', 'front door', '<b>cat</b>.png'])
    await expect(viewer).toContainText(fact);
  await answered();
  await viewer.getByRole('button', { name: 'Redrive' }).click();
  await page.getByRole('dialog').getByRole('button', { name: 'Redrive 1 message' }).click();

  const again = await next();
  expect([again.subject, again.string(), again.headers?.get('Camera')]).toEqual([
    'images.new',
    '{"file":"<b>cat</b>.png"}',
    'front door',
  ]);
  expect(await again.ackAck()).toBe(true);
  await expect(list.getByText('Out of deliveries')).toBeHidden();
  await expect(page.getByText('finished, 1 of 1')).toBeVisible();
  await answered();
  expect((await (await js.consumers.get('IMAGES', 'audit')).info()).num_pending).toBe(2);

  await viewer.getByRole('button', { name: 'Discard' }).click();
  await confirmByName(page, 'Discard dead letters', 'resize');
  await expect(page.getByText('No dead letters', { exact: true })).toBeVisible();
  await page.getByRole('link', { name: 'IMAGES / resize' }).click();
  await expect(page.getByText('Acks1Naks3Terms1')).toBeVisible();
  await expect(page.getByText('No message waits for an acknowledgement.')).toBeVisible();
  await client.close();
});
