import { expect, it } from 'vitest';
import { ACCOUNT_API, renderOrders } from '../../testing/render-app';
import { CONNECTION } from '../../testing/responses/links';
import { emptyState, IDS, makeIssuance, makeUser } from '../../testing/seed';
import { closed, confirm, expectNeeds, expectSent, press, see, submit } from '../../testing/steps';

function connected() {
  const state = { ...emptyState(), connections: 1 };
  state.users = state.groups.map((group) => makeUser('app', group, Date.now()));
  state.issuances = state.users.map((user) => makeIssuance(user));
  return state;
}

it('kicks a client, and revokes only the credential that it uses', async () => {
  const app = renderOrders(`/connections?connection=${CONNECTION}`, {}, connected());
  const { api, state, router } = app;
  api.answer('DELETE', /connections/);
  api.answer('POST', /revoke$/);
  await expectNeeds(app, [
    ['Kick', 'credentials:write'],
    ['Revoke credential', 'credentials:write'],
  ]);
  await submit('Kick');
  await expectSent(api, `DELETE ${ACCOUNT_API}/connections/${CONNECTION}`);
  await closed();
  await router.navigate({
    to: '/accounts/$account/connections',
    params: { account: IDS.account },
    search: { connection: CONNECTION },
  });
  await press('Revoke credential');
  await confirm('app');
  await expectSent(api, `POST /v1/issuances/${state.issuances[0]?.id}/actions/revoke`, {});
});

it('asks whether a user may subscribe in a queue group, and says why not', async () => {
  const state = connected();
  const user = state.users[0]?.id;
  const question = 'action=subscribe&subject=billing.a&queue=q';
  const { api } = renderOrders(`/connections?tab=check&user=${user}&${question}`, {}, state);
  api.amend('GET', /access$/, { credential: 'disabled' });
  await see('May not subscribe to billing.a');
  await see('The user is disabled, so it cannot connect.');
  expect(api.calls).toContain(`GET /v1/users/${user}/access?${question}`);
});
