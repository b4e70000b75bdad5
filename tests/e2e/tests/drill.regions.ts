import { expect, test } from '@playwright/test';
import { nodesMayLog } from '../support/faults.ts';
import { outcome } from '../support/nats.ts';
import { home, penstock } from '../support/stack.ts';

test('the drill switches and returns an account three times, and loses no job', async () => {
  nodesMayLog(/Error connecting to gateway/);
  const { code, output } = await outcome(
    penstock,
    ['drill', '--only', 'regions', '--home', home()],
    undefined,
    360_000,
  );
  expect(code, output).toBe(0);
  expect(output).toMatch(/^Passed: no job was lost/m);
});
