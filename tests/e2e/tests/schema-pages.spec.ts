import { seriousFindings } from '../support/axe.ts';
import { confirmByName, expect, test } from '../support/tenants.ts';

const NAME = 'depot/pallet.json';
const FIRST = { type: 'object', properties: { weight: { type: 'number' } } };
const SECOND = { ...FIRST, properties: { ...FIRST.properties, depot: { type: 'string' } } };

test('a schema is registered, changed, tried on a stream and enforced', async ({ owner }) => {
  await owner.call('POST', `/accounts/${owner.account}/streams`, { name: 'PALLETS', subjects: ['pallets.>'] });
  await owner.store('pallets.in', '{"weight":12}');
  await owner.store('pallets.in', '{"weight":"heavy"}');
  const page = await owner.goto('/schemas/~new');
  const press = (name: string | RegExp) => page.getByRole('button', { name }).click();

  await page.getByLabel('Name', { exact: true }).fill(NAME);
  await page.getByLabel('Schema text').fill('{\n  "type" "object"\n}');
  await press('Register schema');
  await expect(page.getByRole('alert')).toContainText('mistake in line 2');
  const buffer = Buffer.from(`\uFEFF${JSON.stringify(FIRST)}\r\n`);
  await page.locator('input[type=file]').setInputFiles({ name: 'pallet.json', mimeType: 'application/json', buffer });
  await expect(page.getByLabel('Schema text')).toHaveValue(/weight/);
  await press('Register schema');

  await page.getByRole('link', { name: 'New version' }).click();
  await page.getByLabel('Schema text').fill(JSON.stringify(SECOND));
  await press('Register version');
  await expect(page.getByRole('alert')).toContainText(/not compatible.*depot/);
  expect(await seriousFindings(page)).toEqual([]);
  await press('Schema settings');
  await page.getByLabel('Lenient policy').check();
  await press('Save settings');
  await press('Check only');
  await expect(page.getByText('The schema is valid and compatible')).toBeVisible();
  await press('Register version');
  await expect(page.getByLabel('Changes from version 1 to 2')).toContainText(/\+ +"depot"/);
  expect(await seriousFindings(page)).toEqual([]);

  await owner.goto('/streams/PALLETS?tab=schemas');
  await press('Add binding');
  await page.getByLabel('Schema name').fill(NAME);
  await press('Try on stored messages');
  await expect(page.getByRole('dialog')).toContainText(/1 of 2 messages failed.*Sequence 2.*weight/);
  expect(await seriousFindings(page)).toEqual([]);
  await press('Save binding');
  await expect(page.getByText('Nothing checked yet')).toBeVisible();
  expect(await owner.must('req', 'pallets.in', '{"depot":7}')).toContain('schema violation');
  await expect(page.getByRole('row', { name: /Rejected/ })).toContainText(/depot:.*pallets\.in/);
  expect(await seriousFindings(page)).toEqual([]);

  await press(/^Remove the binding/);
  await press('Remove binding');
  await expect(page.getByText('No binding yet')).toBeVisible();
  await owner.goto(`/schemas/${encodeURIComponent(NAME)}`);
  await press(/More actions/);
  await page.getByRole('menuitem', { name: 'Delete schema' }).click();
  await page.getByLabel('Delete permanently').check();
  await confirmByName(page, 'Delete schema', NAME);
  expect(await owner.call('GET', `/accounts/${owner.account}/schema-registry/subjects?deleted=true`)).not.toContain(
    NAME,
  );
  await owner.must('stream', 'rm', 'PALLETS', '--force');
});
