import { it } from 'vitest';
import { freightAccess } from '../../testing/access-state';
import { ORG_API, renderApp } from '../../testing/render-app';
import { emptyState, IDS } from '../../testing/seed';
import { confirm, expectNeeds, expectSent, fill, press, see, submit } from '../../testing/steps';

it('creates a service account within a project, and disables and deletes another', async () => {
  const state = emptyState();
  state.access = freightAccess(Date.now(), state.person);
  const app = renderApp(`/orgs/${IDS.org}/service-accounts`, state);
  const { api } = app;
  for (const method of ['POST', 'PATCH', 'DELETE']) api.answer(method, /service-accounts/);
  await press('grafana');
  await expectNeeds(
    app,
    ['Create service account', 'Create token', 'Disable', 'Delete service account'].map((button) => [
      button,
      'service_accounts:write',
    ]),
  );
  await press('Create service account');
  await fill('Name', 'ci');
  await see('ci exists already.');
  await fill('Name', 'deploy');
  await fill('Description', 'Ours');
  await fill('Scope', IDS.project);
  await submit('Create service account');
  await expectSent(api, `POST ${ORG_API}/service-accounts`, {
    name: 'deploy',
    description: 'Ours',
    project_id: IDS.project,
  });
  const grafana = `/v1/service-accounts/${state.access.serviceAccounts[1]?.id}`;
  await press('Disable');
  await expectSent(api, `PATCH ${grafana}`, { disabled: true }, '"v1"');
  await press('Delete service account');
  await confirm('grafana');
  await expectSent(api, `DELETE ${grafana}`, undefined, '"v1"');
});
