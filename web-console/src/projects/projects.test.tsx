import { expect, it } from 'vitest';
import { idOf } from '../../testing/ids';
import { ORG_API, renderApp } from '../../testing/render-app';
import { emptyState, IDS, region } from '../../testing/seed';
import { confirm, expectBlocked, expectNeeds, expectSent, fill, press, see, submit } from '../../testing/steps';

const PAGE = `/orgs/${IDS.org}/projects`;

it('creates and edits a project, and creates an account in the chosen region', async () => {
  const state = emptyState();
  state.regions.all.push(region('west', 4223));
  const app = renderApp(PAGE, state);
  const { api, router } = app;
  for (const method of ['POST', 'PATCH'])
    api.answer(method, /projects/, { id: method === 'POST' ? IDS.project : idOf('proj', 'x') });
  api.answer('POST', /accounts$/, { id: IDS.account });
  await expectNeeds(app, [
    ['Create project', 'projects:write'],
    ['Edit default', 'projects:write'],
    ['Create account in default', 'accounts:write'],
    ['Rename organisation', 'organization:write'],
    ['Close organisation', 'organization:write'],
  ]);
  await press('Create project');
  await fill('Name', 'Shop');
  await expectBlocked('Create project');
  await fill('Name', 'shop');
  await submit('Production');
  await submit('Create project');
  await expectSent(api, `POST ${ORG_API}/projects`, { name: 'shop', description: '', environment: 'production' });
  await see('Project shop created.');
  await press('Edit default');
  await fill('Description', 'Ours');
  await submit('Save project');
  await expectSent(
    api,
    `PATCH /v1/projects/${IDS.project}`,
    { name: 'default', description: 'Ours', environment: 'development' },
    '"v1"',
  );
  await see('Project default changed.');
  await press('Create account in default');
  await fill('Name', 'orders');
  await fill('Home region', 'west');
  await submit('Create account');
  await expectSent(api, `POST /v1/projects/${IDS.project}/accounts`, { name: 'orders', home_region: 'west' });
  await expect.poll(() => router.state.location.pathname).toBe(`/accounts/${IDS.account}/get-started`);
});

it('renames the organisation, and closes it after listing its accounts', async () => {
  const { api } = renderApp(PAGE);
  for (const method of ['POST', 'PATCH']) api.answer(method, /orgs/);
  await press('Rename organisation');
  await fill('Name', ' Freight ');
  await submit('Save name');
  await expectSent(api, `PATCH ${ORG_API}`, { name: 'Freight' });
  await press('Close organisation');
  await see('Account default/defaultwill be deleted');
  await confirm('Meridian Freight');
  await expectSent(api, `POST ${ORG_API}/actions/close`, { name: 'Meridian Freight' });
});

it('starts an organisation whose name has 80 characters at most', async () => {
  const { api } = renderApp('/new-organisation');
  api.answer('POST', /orgs$/, { id: IDS.org });
  await fill('Name of the organisation', 'x'.repeat(81));
  await expectBlocked('Start organisation');
  await fill('Name of the organisation', ` ${'x'.repeat(80)} `);
  await press('Start organisation');
  await expectSent(api, 'POST /v1/orgs', { name: 'x'.repeat(80) });
});
