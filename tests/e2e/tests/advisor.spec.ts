import { createHmac } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingHttpHeaders } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { Kvm } from '@nats-io/kv';
import { Objm } from '@nats-io/obj';
import { connect, credsAuthenticator, type NatsConnection } from '@nats-io/transport-node';
import { expect, type Page, test } from '@playwright/test';
import { seriousFindings } from '../support/axe.ts';
import { mailTo } from '../support/mail.ts';
import { provoke, safely } from '../support/risks.ts';
import { addresses } from '../support/stack.ts';
import { apiTenant, confirmByName, type Tenant } from '../support/tenants.ts';

let who: Tenant;
let page: Page;
let client: NatsConnection;

const notices: { headers: IncomingHttpHeaders; body: string }[] = [];
const receiver = createServer((request, answer) => {
  void text(request).then((body) => {
    notices.push({ headers: request.headers, body });
    answer.end();
  });
});

const account = (path: string) => `/accounts/${who.account}${path}`;
const card = (title: string, name: string) => page.getByRole('article', { name: new RegExp(`${title}.*${name}$`) });
const connectWith = (creds: string) =>
  connect({ servers: addresses().client, authenticator: credsAuthenticator(Buffer.from(creds)), timeout: 10_000 });

async function check(): Promise<string[]> {
  await who.call('POST', account('/advisor/actions/check'));
  const { data } = await who.call<{ data: { kind: string; target: { name: string } }[] }>('GET', account('/findings'));
  return data.map(({ kind, target }) => `${kind} ${target.name}`).sort();
}

async function fix(title: string, name: string, evidence: RegExp, button: string): Promise<void> {
  const finding = card(title, name);
  await expect(finding).toContainText(evidence);
  await finding.getByRole('button', { name: button }).click();
  if (/^(Delete|Revoke)/.test(button)) await confirmByName(page, button, name);
  if (!button.startsWith('Issue')) await expect(finding).toBeHidden();
}

async function storeSecret(what: string): Promise<string> {
  const dialog = page.getByRole('dialog');
  await dialog.getByRole('button', { name: 'Show' }).click();
  const secret = await dialog.getByRole('region', { name: `The ${what}` }).innerText();
  await dialog.getByLabel('I have stored it').check();
  await dialog.getByRole('button', { name: 'Done' }).click();
  return secret;
}

test.beforeAll(async ({ browser }) => {
  test.setTimeout(300_000);
  who = await apiTenant(browser, 'advised');
  page = who.page;
  const { project_id: project } = await who.call<{ project_id: string }>('GET', account(''));
  await who.call('PATCH', `/projects/${project}`, { environment: 'production', min_replicas: 1 });
  client = await who.connect();
  // The local stack lets webhooks go to this one loopback address.
  await once(receiver.listen(0, '127.0.0.2'), 'listening');
});

test.afterAll(async () => {
  receiver.close();
  await client.close();
  await who.context.close();
});

test('a healthy production account has no finding, and an alert fires and recovers once by mail and webhook', async () => {
  await who.call('POST', account('/streams'), { name: 'HELLO', subjects: ['hello.>'], max_bytes: 50_000_000 });
  const make = safely(client);
  const worker = await make.consumer('HELLO', 'worker');
  const bucket = await new Kvm(make.js).create('settings', { replicas: 3, timeout: 60_000 });
  const watch = await bucket.watch();
  for (const value of ['a', 'b', 'c']) await bucket.put('mode', value);
  await (await new Objm(make.js).create('files', { replicas: 3 })).putBlob({ name: 'a' }, Buffer.from('a'));
  await make.publish('hello.world', 20);
  await (await make.js.consumers.get('HELLO')).next();
  expect(await check()).toEqual([]);
  await who.goto('/advisor');
  await expect(page.getByText('No findings')).toBeVisible();
  watch.stop();

  await who.goto('/alerts?tab=channels');
  const dialog = page.getByRole('dialog');
  await page.getByRole('button', { name: 'Add channel' }).click();
  await dialog.getByLabel('Name').fill('mail');
  await dialog.getByLabel('E-mail address').fill(who.who.email);
  await dialog.getByRole('button', { name: 'Add channel' }).click();
  await expect(dialog).toBeHidden();
  await page.getByRole('button', { name: 'Add channel' }).click();
  await dialog.getByLabel('Name').fill('hook');
  await dialog.getByRole('radio', { name: 'Webhook' }).click();
  await dialog.getByLabel('URL').fill(`http://127.0.0.2:${(receiver.address() as AddressInfo).port}/alerts`);
  await dialog.getByRole('button', { name: 'Add channel' }).click();
  const key = Buffer.from((await storeSecret('secret')).replace('whsec_', ''), 'base64');
  await page.getByRole('row', { name: /^hook/ }).getByRole('button', { name: 'Send test' }).click();
  await expect(page.getByRole('row', { name: /Test of the channel hook/ })).toContainText('Delivered');

  await page.getByRole('button', { name: 'Create rule' }).click();
  await dialog.getByLabel('Name').fill('lag');
  await dialog.getByLabel('Watch').selectOption('consumer_lag');
  await dialog.getByLabel('Threshold').fill('10');
  await dialog.getByLabel(/^Fire after/).fill('1 s');
  for (const channel of [/^mail/, /^hook/]) await dialog.getByRole('checkbox', { name: channel }).check();
  expect(await seriousFindings(page)).toEqual([]);
  await dialog.getByRole('button', { name: 'Create rule' }).click();

  await mailTo(who.who.email, /consumer worker of HELLO is 20/);
  await page.getByRole('tab', { name: 'Open' }).click();
  await expect(page.getByRole('row', { name: /Firing/ })).toContainText('HELLO / worker');
  expect(await seriousFindings(page)).toEqual([]);
  for await (const message of await worker.fetch({ max_messages: 20 })) await message.ackAck({ timeout: 60_000 });
  await check();
  await mailTo(who.who.email, /no longer holds/);
  await page.getByRole('tab', { name: 'Resolved' }).click();
  await expect(page.getByRole('row', { name: /Recovered/ })).toBeVisible();

  await expect
    .poll(() => notices.map(({ body }) => (JSON.parse(body) as { type: string }).type))
    .toEqual(['test', 'alert.firing', 'alert.resolved']);
  for (const { headers, body } of notices) {
    const signed = `${String(headers['webhook-id'])}.${String(headers['webhook-timestamp'])}.${body}`;
    expect(headers['webhook-signature']).toBe(`v1,${createHmac('sha256', key).update(signed).digest('base64')}`);
  }
});

test('each finding is shown with its evidence, fixed by its button and gone', async () => {
  await who.call('PATCH', account('/advisor/settings'), {
    abandoned_after: '2s',
    expiring_within: '59m58s',
    outage_after: '1h',
  });
  await who.call('POST', account('/credentials'), { name: 'spare' });
  const ending = await connectWith(
    (await who.call<{ creds: string }>('POST', account('/credentials'), { name: 'ending', ttl: '1h' })).creds,
  );
  await provoke(who, client);

  await who.goto('/advisor');
  await page.getByRole('button', { name: 'Thresholds' }).click();
  await page.getByLabel('A credential is unused after').fill('2 s');
  await page.getByRole('button', { name: 'Save thresholds' }).click();
  await expect
    .poll(check)
    .toEqual([
      'abandoned_consumer gone',
      'ack_wait_too_short slow',
      'credential_expiring ending',
      'credential_unused spare',
      'dropping_unread RING',
      'edge_site_flapping kiosk',
      'memory_in_production CACHED',
      'no_byte_limit BOUNDLESS',
      'no_dead_letters forgetful',
      'no_max_deliver endless',
      'no_replica_to_spare PAIR',
      'one_replica_in_production ALONE',
      'redelivery_storm failing',
      'refused_publishes FULL',
    ]);
  await who.goto('');
  await page.getByRole('link', { name: 'Review 14 findings' }).click();
  await expect(page.getByRole('article')).toHaveCount(14);
  expect(await seriousFindings(page)).toEqual([]);

  await card('no byte limit', 'BOUNDLESS').getByRole('button', { name: 'Dismiss' }).click();
  await page.getByRole('button', { name: 'Dismiss finding' }).click();
  await expect(page.getByRole('article')).toHaveCount(13);
  await page.getByRole('tab', { name: /Dismissed/ }).click();
  await page.getByRole('button', { name: 'Show again' }).click();
  await page.getByRole('tab', { name: /Open/ }).click();

  await fix('being dropped', 'RING', /dropped 15 messages that reader had not read/, 'Raise max_msgs to 20');
  await fix('without knowing', 'FULL', /refused 3 messages/, 'Raise max_msgs to 10');
  await fix('ack_wait', 'slow', /ack_wait500 ms.*Timeouts in 15 min10/, 'Raise ack_wait');
  await fix('coming back', 'failing', /came again 120 times/, 'Keep dead letters after 5 attempts');
  await fix('for ever', 'endless', /max_deliver: unlimited → 5/, 'Keep dead letters');
  await fix('without a trace', 'forgetful', /After 3 attempts/, 'Keep dead letters after 3 attempts');
  await fix('abandoned', 'gone', /Messages held7/, 'Delete the consumer');
  await expect(card('no byte limit', 'BOUNDLESS')).toContainText('max_bytes: unlimited → 50 MiB');
  await card('no byte limit', 'BOUNDLESS').getByRole('button', { name: 'Other size' }).click();
  await page.getByRole('textbox', { name: 'Size of BOUNDLESS' }).fill('20 MiB');
  await page.getByRole('button', { name: 'Set limit' }).click();
  await expect(page.getByText('Done for BOUNDLESS: Limit it to 20 MiB.')).toBeVisible();
  await fix('only in memory', 'CACHED', /Replicas3/, 'Keep a copy on disk');
  await fix('one replica', 'ALONE', /num_replicas: 1 → 3/, 'Keep 3 replicas');
  await fix('stops writes', 'PAIR', /2 of 2 replicas are up/, 'Keep 3 replicas');
  await fix('reconnecting', 'kiosk', /reconnected 3 times/, 'count again');
  await fix('not in use', 'spare', /has never connected/, 'Revoke the credential');
  await who.call('PATCH', account('/advisor/settings'), { unused_after: null });
  await fix('about to expire', 'ending', /Issued for60 min/, 'Issue a new credential');
  await (await connectWith(await storeSecret('credentials file'))).close();
  await ending.close();

  await expect(page.getByText('No findings')).toBeVisible();
  expect(await check()).toEqual([]);
  const messages = async (stream: string) =>
    (await who.call<{ state: { messages: string } }>('GET', account(`/streams/${stream}`))).state.messages;
  await expect.poll(() => Promise.all([messages('HELD'), messages('CACHED_FILE')])).toEqual(['0', '3']);
});

test('dead letters, a stalled mirror and a dead site reach Slack and PagerDuty, and advice does not', async () => {
  const url = `http://127.0.0.2:${(receiver.address() as AddressInfo).port}/`;
  const dialog = page.getByRole('dialog');
  await who.goto('/alerts?tab=channels');
  for (const type of ['Slack', 'PagerDuty']) {
    await page.getByRole('button', { name: 'Add channel' }).click();
    await dialog.getByLabel('Name').fill(type.toLowerCase());
    await dialog.getByRole('radio', { name: type }).click();
    await dialog.getByLabel('URL').fill(url);
    if (type === 'PagerDuty') await dialog.getByLabel('Integration key').fill('k'.repeat(32));
    await dialog.getByRole('button', { name: 'Add channel' }).click();
    await expect(dialog).toBeHidden();
  }
  await page.getByRole('button', { name: 'Create rule' }).click();
  await dialog.getByLabel('Name').fill('trouble');
  for (const channel of [/^slack/, /^pagerduty/]) await dialog.getByRole('checkbox', { name: channel }).check();
  await dialog.getByRole('button', { name: 'Create rule' }).click();
  await expect(dialog).toBeHidden();

  await who.call('PATCH', account('/advisor/settings'), { outage_after: '1s', expiring_within: null });
  const make = safely(client);
  await make.stream('ORPHAN', { subjects: [], mirror: { name: 'NOWHERE' }, max_bytes: -1 });
  (await (await make.js.consumers.get('JOBS', 'forgetful')).next())?.term();
  await expect.poll(check).toEqual([
    // Nobody pulls from these, which is only advice until they are five minutes behind.
    ...['endless', 'failing', 'forgetful', 'reader'].map((name) => `consumer_behind ${name}`),
    'dead_letters_waiting forgetful',
    'edge_site_disconnected kiosk',
    'no_byte_limit ORPHAN',
    'origin_stalled ORPHAN',
  ]);
  const sent = (part: string) => notices.filter(({ body }) => body.includes(part)).length;
  await expect.poll(() => [sent('"blocks"'), sent('"trigger"')]).toEqual([3, 3]);

  await client.request('$JS.API.CONSUMER.REDRIVE.JOBS.forgetful', '{"all": true}', { timeout: 60_000 });
  await expect.poll(check).not.toContain('dead_letters_waiting forgetful');
  await expect.poll(() => sent('"resolve"')).toBe(1);
});
