import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { expect, test } from '@playwright/test';
import { nats, outcome } from '../support/nats.ts';
import { addresses, home, node, penstock, status, up } from '../support/stack.ts';

test.describe.configure({ mode: 'serial' });

const drill = () => outcome(penstock, ['drill', '--home', home()], undefined, 360_000);
const unreadyNodes = () => status().services.filter(({ name, state }) => name.startsWith('node-') && state !== 'ready');

/** Starts a drill, and returns once it has killed the leader. */
async function untilFirstKill() {
  const child = spawn(penstock, ['drill', '--home', home()], { stdio: ['ignore', 'pipe', 'inherit'] });
  const exit = once(child, 'close');
  let output = '';
  await new Promise<void>((resolve) => {
    child.on('close', resolve);
    child.stdout.on('data', (chunk) => {
      output += String(chunk);
      if (output.includes('SIGKILL')) resolve();
    });
  });
  expect(output).toContain('SIGKILL');
  return { child, exit };
}

async function streams(): Promise<string> {
  const { code, output } = await nats(addresses().client, join(home(), 'drill.creds'), 'stream', 'ls', '--names');
  expect(code, output).toBe(0);
  return output;
}

test.afterAll(() => {
  if (unreadyNodes().length > 0) up();
});

test('a second drill is refused, and Ctrl-C restores the stack', async () => {
  const { child, exit } = await untilFirstKill();
  const second = await drill();
  child.kill('SIGINT');
  expect(await exit).toEqual([130, null]);
  expect(second.code).toBe(1);
  expect(second.output).toContain('another drill is running');
  expect(unreadyNodes()).toEqual([]);
  expect(await streams()).not.toContain('DRILL');
});

test('a drill cleans up after a killed one, and loses nothing', async () => {
  const { child, exit } = await untilFirstKill();
  child.kill('SIGKILL');
  await exit;
  expect(unreadyNodes()).toHaveLength(1);

  const { code, output } = await drill();
  expect(code, output).toBe(0);
  expect(output).toContain('The last drill did not finish');
  expect(output).not.toContain('Signing up');
  expect(output).toMatch(/^Acknowledged +([1-9][\d,]*) of \1\n +without quorum +0 of [1-9].*\nLost +0$/m);
  expect(output).toMatch(/^Zone paused +[\d,]+ failed publishes; longest wait [1-9]/m);
  expect(unreadyNodes()).toEqual([]);
  expect(await streams()).not.toContain('DRILL');
});

test('a node that the user stopped is named and stays stopped', async () => {
  node('kill', 'node-c');
  const { code, output } = await drill();
  const stopped = unreadyNodes().map(({ name }) => name);
  node('start', 'node-c');
  expect(code).toBe(1);
  expect(output).toContain('node-c does not run');
  expect(stopped).toEqual(['node-c']);
});
