import { it } from 'vitest';
import { ACCOUNT_API, renderOrders } from '../../testing/render-app';
import { emptyState } from '../../testing/seed';
import { expectBlocked, expectNeeds, expectSent, fill, press, see, submit } from '../../testing/steps';

const mapping = (subject: string) => ({ subject, destinations: [{ subject: `to.${subject}`, weight: 100 }] });

it('adds, edits and removes one mapping, and keeps the others', async () => {
  const state = emptyState();
  state.access.account.mappings = [mapping('a'), mapping('b')];
  const app = renderOrders('/settings', {}, state);
  const { api } = app;
  api.answer('PATCH', /accounts/);
  const saved = (...mappings: object[]) => expectSent(api, `PATCH ${ACCOUNT_API}`, { mappings }, '"v1"');
  await expectNeeds(app, [
    ['Add mapping', 'accounts:write'],
    ['Remove mapping of a', 'accounts:write'],
    ['Change permissions', 'accounts:write'],
  ]);
  await press('Add mapping');
  await fill('Published on', 'a');
  await fill('Arrives on', 'x');
  await see('a is mapped already.');
  await fill('Published on', 'c');
  await fill('Percent', '70');
  await submit('Add destination');
  await fill('Arrives on', 'y');
  await fill('Only in cluster', 'eu');
  await submit('Save mapping');
  await saved(mapping('a'), mapping('b'), {
    subject: 'c',
    destinations: [
      { subject: 'x', weight: 70 },
      { subject: 'y', weight: 30, cluster: 'eu' },
    ],
  });
  await see('Mapping of c saved.');
  await press('Edit mapping of b');
  await fill('Arrives on', 'z');
  await submit('Save mapping');
  await saved(mapping('a'), { subject: 'b', destinations: [{ subject: 'z', weight: 100 }] });
  await press('Remove mapping of a');
  await saved(mapping('b'));
});

it('puts each default permission in its list, and keeps the right to respond', async () => {
  const state = emptyState();
  const responses = { max: 1, ttl: '1m' };
  state.access.account.default_permissions = { responses };
  const { api } = renderOrders('/settings', {}, state);
  await press('Change permissions');
  await fill('May publish', '');
  await expectBlocked('Change permissions');
  for (const [label, subject] of Object.entries({
    'May publish': 'a',
    'May not publish': 'b',
    'May subscribe': 'c',
    'May not subscribe': 'd',
  }))
    await fill(label, `${subject},`);
  await submit('Change permissions');
  const default_permissions = {
    publish: { allow: ['a'], deny: ['b'] },
    subscribe: { allow: ['c'], deny: ['d'] },
    responses,
  };
  await expectSent(api, `PATCH ${ACCOUNT_API}`, { default_permissions }, '"v1"');
});
