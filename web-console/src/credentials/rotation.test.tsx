import { it } from 'vitest';
import { renderOrders } from '../../testing/render-app';
import { emptyState, makeUser } from '../../testing/seed';
import { expectBlocked, expectSent, press, see, submit } from '../../testing/steps';

const REASONS = [
  ['Routine', '72h'],
  ['It may have leaked', '0s'],
] as const;

it.each(REASONS)('rotates a user only once it knows why: %s', async (reason, overlap) => {
  const state = emptyState();
  state.users = state.groups.map((group) => makeUser('worker', group, Date.now()));
  const { api } = renderOrders('/credentials', {}, state);
  api.answer('POST', /rotate$/, { jwt: 'a.b.c', password: 'psw_new' });
  await press('worker');
  await press('Rotate');
  await expectBlocked('Rotate credential');
  await submit(reason);
  await submit('Rotate credential');
  await expectSent(api, `POST /v1/users/${state.users[0]?.id}/actions/rotate`, { overlap });
  await submit('Show');
  await see('psw_new');
});

it.each(REASONS)('rotates a signing key only once it knows why: %s', async (reason, overlap) => {
  const state = emptyState();
  const { api } = renderOrders('/credentials?tab=groups', {}, state);
  api.answer('POST', /rotate$/, {});
  await press('Rotate the key of default');
  await expectBlocked('Rotate key');
  await submit(reason);
  await submit('Rotate key');
  await expectSent(api, `POST /v1/signing-key-groups/${state.groups[0]?.id}/actions/rotate`, { overlap });
});
