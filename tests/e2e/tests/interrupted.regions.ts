import { nodesMayLog } from '../support/faults.ts';
import { BusyAccount, onStack } from '../support/rounds.ts';
import { status, up } from '../support/stack.ts';
import { apiTenant, expect, test } from '../support/tenants.ts';

test.describe.configure({ mode: 'serial' });

let account: BusyAccount;

const regions = async () => [...new Set((await account.status()).streams.map(({ region }) => region))];

// A node logs this while the other region is down.
test.beforeEach(() => nodesMayLog(/Error connecting to gateway/));

test.beforeAll(async ({ browser }) => {
  account = new BusyAccount(await apiTenant(browser, 'interrupted'));
  await account.start(4, 200);
  await account.act('mirror', { region: 'west' });
});

test.afterAll(async () => {
  account.stop();
  await account.who.context.close();
  up();
});

test('a switch goes on after the control plane was killed', async () => {
  await onStack('region', 'kill', 'east');
  const controlPlane = status().services.find(({ name }) => name === 'control-plane');
  const operation = await account.begin('switch');
  process.kill(controlPlane?.pid ?? NaN, 'SIGKILL');
  const killed = Date.now();
  await onStack('up');

  await account.expectSuccess(operation);
  expect(Date.parse((await account.operation(operation)).updated_at)).toBeGreaterThan(killed);
  await account.untilMissing();
  expect(await regions()).toEqual(['west']);
  await account.untilAllWork();
});

test('a mirrored switched account survives the loss of the region that serves it', async () => {
  await account.act('mirror', { region: 'west' });
  await onStack('region', 'kill', 'west');

  await account.act('switch', { region: 'east' });
  await account.untilAllWork();
  await onStack('region', 'start', 'west');
  await account.untilMissing();
  await account.act('return', { republish: true });
  await account.untilProtected();
  await account.expectNoneLost();
});

for (const lost of ['east', 'west'])
  test(`a return goes on after ${lost} was killed and started`, async () => {
    const began = Date.now();
    await account.act('switch', { planned: true });
    const operation = await account.begin('return');
    await onStack('region', 'kill', lost);
    expect((await account.operation(operation)).state).toBe('waiting');
    await onStack('region', 'start', lost);

    await account.expectSuccess(operation);
    await account.untilProtected();
    await account.untilAllWork();
    await account.expectNoneLost();
    expect(account.repeats(began)).toEqual([]);
  });
