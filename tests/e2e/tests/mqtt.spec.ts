import { execFile, spawn } from 'node:child_process';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { seriousFindings } from '../support/axe.ts';
import { takesEffect } from '../support/faults.ts';
import { store } from '../support/nats.ts';
import { addresses } from '../support/stack.ts';
import { apiTenant, confirmByName, expect, listen, type Tenant, test } from '../support/tenants.ts';

/** Returns what a command line printed, also when it failed. */
async function shell(line: string): Promise<string> {
  return (await promisify(execFile)('bash', ['-c', `timeout 60 ${line} 2>&1 || echo "exit $?"`])).stdout;
}

interface Device {
  password: string;
  short_password: string;
}

function addDevice(owner: Tenant, name: string, publish: string[], subscribe: string[]): Promise<Device> {
  return owner.call<Device>('POST', `/accounts/${owner.account}/mqtt/devices`, { name, publish, subscribe });
}

function login(password: string): string[] {
  const { hostname, port } = new URL(addresses().mqtt);
  return ['-h', hostname, '-p', port, '-u', 'device', '-P', password, '-V', '5'];
}

const running: (() => void)[] = [];
test.afterEach(() => running.splice(0).forEach((stop) => stop()));

/** Runs a program until the test ends, and returns a reader of its output. */
function start(program: string, args: string[]): () => string {
  // Packages put the Mosquitto broker into sbin.
  const child = spawn('stdbuf', ['-oL', program, ...args], {
    env: { ...process.env, PATH: `${process.env.PATH}:/usr/sbin:/usr/local/sbin` },
  });
  running.push(() => child.kill());
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (text: Buffer) => (output += text.toString()));
  return () => output;
}

/** Subscribes at QoS 1. `received` returns the messages so far as "topic=payload". */
async function subscriber(options: string[], ...filters: string[]) {
  const topics = filters.flatMap((filter) => ['-t', filter]);
  const log = start('mosquitto_sub', [...options, ...topics, '-q', '1', '-d', '-F', 'message %t=%p']);
  await expect.poll(log).toContain('received SUBACK');
  return { log, received: () => [...log().matchAll(/^message (.*)$/gm)].map((match) => match[1]) };
}

test('a device made in the console publishes, gets a command sent while it was offline, and is locked out', async ({
  browser,
}) => {
  const owner = await apiTenant(browser, 'plant');
  const streams = `/accounts/${owner.account}/streams`;
  await owner.call('POST', streams, { name: 'DEVICES', subjects: ['devices.>'] });
  const page = await owner.goto('/mqtt');
  await expect(page.getByText(addresses().mqtt)).toBeVisible();
  await page.getByRole('button', { name: 'Add device' }).first().click();
  await page.getByLabel('Name', { exact: true }).fill('Press-7');
  await page.keyboard.press('Enter');
  await page.getByRole('button', { name: 'Show', exact: true }).click();
  const publish = await page.getByText(/^mosquitto_pub /).innerText();
  const subscribe = `${await page.getByText(/^mosquitto_sub /).innerText()} -c -i press-7`;
  await page.getByLabel('I have stored it').check();
  await page.getByRole('button', { name: 'Done' }).click();

  expect(await shell(`${publish} -r`)).toBe('');
  expect(await shell(publish.replace('devices/Press-7', 'devices/other'))).toMatch(/not authori[sz]ed/i);
  expect(await owner.call('GET', `${streams}/DEVICES`)).toMatchObject({ state: { messages: '1' } });
  expect(await shell(`${subscribe} -E`)).toBe('');
  await store(addresses().client, owner.creds, '$MQTT.send.commands.Press-7.stop', 'now');
  await page.getByRole('link', { name: 'Press-7' }).click();
  await expect(page.getByText('Queued messages: 1')).toBeVisible();
  await expect(page.getByRole('link', { name: /DEVICES/ })).toBeVisible();
  await expect(page.getByRole('table', { name: 'Recent refusals' })).toContainText('devices/other/test');
  expect(await seriousFindings(page)).toEqual([]);
  await page.goBack();
  expect(await shell(`${subscribe} -C 1`)).toBe('commands/Press-7/stop now\n');

  await page.getByRole('tab', { name: 'Queue' }).click();
  await expect(page.getByRole('table', { name: 'Dropped' })).toContainText('publish_denied');
  await expect(page.getByRole('row', { name: 'devices/other/test' })).toContainText('Press-7');
  await page.getByRole('tab', { name: 'Sessions' }).click();
  await expect(page.getByRole('row', { name: /press-7/ })).toContainText('Offline');
  expect(await seriousFindings(page)).toEqual([]);
  await page.getByRole('button', { name: 'Remove session press-7' }).click();
  await confirmByName(page, 'Remove session', 'press-7');
  await expect(page.getByText('No session yet')).toBeVisible();
  await page.getByRole('tab', { name: 'Retained' }).click();
  await page.getByRole('button', { name: 'Remove devices/Press-7/test' }).click();
  await confirmByName(page, 'Remove message', 'devices/Press-7/test');
  await expect(page.getByText('No retained message yet')).toBeVisible();

  await page.getByRole('tab', { name: 'Devices' }).click();
  await page.getByRole('link', { name: 'Press-7' }).click();
  await expect(page.getByRole('heading', { name: 'Press-7' })).toBeVisible();
  await page.getByRole('button', { name: 'More actions: Press-7' }).click();
  await page.getByRole('menuitem', { name: 'Delete device' }).click();
  await confirmByName(page, 'Delete device', 'Press-7');
  await expect(page.getByText('No device yet')).toBeVisible();
  await takesEffect(() => shell(publish), /^$/, /not authori[sz]ed|bad user name/i);
  await owner.context.close();
});

test('a Mosquitto bridge with default settings uses a short password, in both directions', async ({ browser }) => {
  const owner = await apiTenant(browser, 'bridge');
  await owner.call('POST', `/accounts/${owner.account}/streams`, { name: 'SITE', subjects: ['site.up.>'] });
  const device = await addDevice(owner, 'bridge', ['site/#'], ['site/#']);
  expect(device.short_password).toMatch(/^[a-z0-9]{26}$/);
  const folder = mkdtempSync(join(tmpdir(), 'bridge-'));
  const socket = join(folder, 'socket');
  const configuration = [
    `user ${userInfo().username}`,
    `listener 0 ${socket}`,
    'allow_anonymous true',
    'log_type all',
    'connection penstock',
    `address ${new URL(addresses().mqtt).host}`,
    'remote_username bridge',
    `remote_password ${device.short_password}`,
    'topic site/# both 1',
  ];
  writeFileSync(join(folder, 'mosquitto.conf'), `${configuration.join('\n')}\n`);
  const log = start('mosquitto', ['-c', join(folder, 'mosquitto.conf')]);
  await expect.poll(log, { timeout: 60_000 }).toContain('Received SUBACK from');
  const local = await subscriber(['--unix', socket], 'site/#');
  const client = await owner.connect();
  const inCloud = await listen(client, 'site.up.>');

  expect(await shell(`mosquitto_pub --unix ${socket} -q 1 -t site/up/heat -m 71.5`)).toBe('');
  await expect.poll(() => inCloud).toEqual(['site.up.heat 71.5']);
  await expect.poll(log).toContain('Received PUBACK from local.');
  expect(await owner.call('GET', `/accounts/${owner.account}/streams/SITE`)).toMatchObject({
    state: { messages: '1' },
  });
  await owner.store('$MQTT.send.site.down.valve', 'open');

  // An echo of the first message would come before the second.
  await expect.poll(local.received).toEqual(['site/up/heat=71.5', 'site/down/valve=open']);
  await client.close();
  await owner.context.close();
});

test('a device with every topic reads no replies, and its topics change under its connections', async ({ browser }) => {
  const owner = await apiTenant(browser, 'monitor');
  const device = await addDevice(owner, 'monitor', [], ['#']);
  const passwords = [device.short_password, device.password];
  const connections = await Promise.all(passwords.map((password) => subscriber(login(password), '#', 'z2m/+')));
  const expectReceived = async (...messages: string[]) => {
    for (const { received } of connections) await expect.poll(received).toEqual(messages);
  };

  for (const command of ['add SECRETS', 'put SECRETS key hidden', 'get SECRETS key'])
    expect(await owner.nats('kv', ...command.split(' '))).toMatchObject({ code: 0 });
  expect(await owner.nats('--inbox-prefix', '_app', 'kv', 'get', 'SECRETS', 'key')).toMatchObject({ code: 0 });
  await owner.store('$MQTT.send.plant.heat', 'before');
  await expectReceived('plant/heat=before');
  const pub = `mosquitto_pub ${login(device.short_password).join(' ')} -q 1 -t 'z2m/Living Room' -m on`;
  expect(await shell(pub)).toMatch(/not authori[sz]ed/i);

  const page = await owner.goto('/mqtt');
  await page.getByRole('button', { name: 'More actions: monitor' }).click();
  await page.getByRole('menuitem', { name: 'Edit topics' }).click();
  await page.getByLabel(/^May publish to/).fill('z2m/Living Room');
  await page.getByLabel(/^May subscribe to/).fill('z2m/+');
  await page.getByRole('button', { name: 'Save topics' }).click();
  await expect(page.getByText('Topics of monitor saved.')).toBeVisible();

  // The answer to the change waits for the nodes.
  await owner.store('$MQTT.send.plant.heat', 'after');
  expect(await shell(pub)).toBe('');
  await expectReceived('plant/heat=before', 'z2m/Living Room=on');
  for (const { log } of connections) expect(log().match(/received CONNACK/g)).toHaveLength(1);
  await owner.context.close();
});
