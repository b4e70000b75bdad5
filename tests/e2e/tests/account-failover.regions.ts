import { mkdirSync, writeFileSync } from 'node:fs';
import { seriousFindings } from '../support/axe.ts';
import { nodesMayLog } from '../support/faults.ts';
import { examples, readerEnvironment, readerFolder, runExample } from '../support/guide.ts';
import { outcome } from '../support/nats.ts';
import { addresses, home, penstock, region, up } from '../support/stack.ts';
import { apiTenant, confirmByName, expect, test } from '../support/tenants.ts';

// A node logs this while the other region is down.
test.beforeEach(() => nodesMayLog(/Error connecting to gateway/));

// A failed test may leave a region down.
test.afterEach(() => {
  if (test.info().status !== 'passed') up();
});

test("the commands of the guide's regions page work", async ({ browser }) => {
  const reader = await apiTenant(browser, 'reader');
  const steps = examples('regions.md');
  expect(steps).not.toEqual([]);
  await runExample(steps.join('\n'), readerFolder(), await readerEnvironment(reader));
  await reader.context.close();
});

test("the commands of the guide's failover page work", async ({ browser }) => {
  const reader = await apiTenant(browser, 'reader');
  const NATS_URL = addresses()
    .regions.map(({ client }) => client)
    .join(',');
  const env = { ...(await readerEnvironment(reader)), NATS_URL };
  const folder = readerFolder();
  const [functions = '', ...steps] = examples('failover.md');
  expect(steps).not.toEqual([]);
  for (const step of steps) await runExample(`${functions}\n${step}`, folder, env);
  await reader.context.close();
});

test('the console mirrors an account, switches it while its home is down, and returns', async ({ browser }) => {
  const who = await apiTenant(browser, 'operator');
  const account = `/accounts/${who.account}`;
  await who.call('PATCH', account, { regions: ['east', 'west'] });
  await expect.poll(() => who.call('GET', account)).toMatchObject({ sync: { state: 'synced' }, pending_regions: [] });
  await who.call('POST', `${account}/streams`, { name: 'ORDERS' });
  const page = await who.goto('/failover');
  const row = page.locator('#row-ORDERS');
  const press = (name: string) => page.getByRole('button', { name, exact: true }).click();

  await press('Mirror');
  await expect(page.getByRole('dialog')).toContainText('ORDERS_WEST in west');
  await press('Mirror to west');
  await expect(page.getByText('Mirroring has finished')).toBeVisible();
  await expect(row).toContainText('Ready');

  region('kill', 'east');
  await who.goto('/streams');
  await page.getByRole('link', { name: 'Fail over' }).click();
  await expect(row).toContainText('Unreachable');
  await press('Switch');
  await expect(page.getByRole('dialog')).toContainText('Age of the oldest copy');
  expect(await seriousFindings(page)).toEqual([]);
  await confirmByName(page, 'Switch to west', 'west');
  await expect(row).toContainText('Switched');

  region('start', 'east');
  await press('Return');
  await press('Return to east');
  await expect(page.getByText('Returning has finished')).toBeVisible();
  await expect(row).toContainText('Ready');

  await page.getByRole('button', { name: /More actions/ }).click();
  await page.getByRole('menuitem', { name: 'Stop mirroring' }).click();
  await press('Stop mirroring');
  await expect
    .poll(() => who.call('GET', `${account}/failover`))
    .toMatchObject({ standby_region: null, streams: [{ state: 'protected' }] });
  await who.context.close();
});

const CONFIGURATION = `
  terraform {
    required_providers { penstock = { source = "penstock/penstock" } }
  }
  variable "dry_run" { default = false }
  resource "penstock_project" "p" { name = "failover" }
  resource "penstock_account" "a" {
    project = penstock_project.p.id
    name    = "switched"
    regions = ["east", "west"]
  }
  resource "penstock_stream" "jobs" {
    account   = penstock_account.a.id
    name      = "JOBS"
    subjects  = ["jobs.>"]
    retention = "workqueue"
    max_bytes = "1MiB"
  }
  resource "penstock_stream" "dead" {
    account   = penstock_account.a.id
    name      = "DEAD"
    subjects  = ["dead.>"]
    discard   = "new"
    max_bytes = "1MiB"
  }
  resource "penstock_consumer" "worker" {
    account             = penstock_account.a.id
    stream              = penstock_stream.jobs.name
    name                = "worker"
    max_deliver         = 3
    dead_letter_subject = "dead.jobs"
    depends_on          = [penstock_stream.dead]
  }
  resource "penstock_kv_bucket" "settings" {
    account   = penstock_account.a.id
    name      = "settings"
    history   = 5
    max_bytes = "1MiB"
  }
  action "penstock_mirror_account" "a" {
    config {
      account = penstock_account.a.id
      region  = "west"
    }
  }
  action "penstock_switch_account" "a" {
    config {
      account = penstock_account.a.id
      dry_run = var.dry_run
    }
  }
  action "penstock_return_account" "a" {
    config { account = penstock_account.a.id }
  }`;

test('Terraform switches an account whose home is down, and plans nothing after the return', async () => {
  const folder = test.info().outputPath('terraform');
  mkdirSync(folder, { recursive: true });
  writeFileSync(`${folder}/main.tf`, CONFIGURATION);
  const terraform = async (...args: string[]) => {
    const command = ['terraform', '--home', home(), `-chdir=${folder}`, ...args, '-no-color'];
    const { code, output } = await outcome(penstock, command);
    expect(code, output).toBe(0);
    return output;
  };
  const invoke = (action: string, ...more: string[]) =>
    terraform('apply', '-auto-approve', `-invoke=action.penstock_${action}_account.a`, ...more);

  await terraform('apply', '-auto-approve');
  expect(await invoke('mirror')).toContain('(3 of 3 done)');
  expect(await invoke('switch', '-var', 'dry_run=true')).toContain('JOBS: promote, JOBS_WEST in west');
  region('kill', 'east');
  expect(await invoke('switch')).toContain('Switched the account; streams and buckets changed: 3.');
  region('start', 'east');
  expect(await invoke('return')).toContain('Returned the account; streams and buckets changed: 3.');
  expect(await terraform('plan', '-detailed-exitcode')).toContain('No changes.');
});
