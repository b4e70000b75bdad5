import { expect, it } from 'vitest';
import { DAY, iso } from '../../testing/ids';
import { ACCOUNT_API, renderOrders } from '../../testing/render-app';
import { emptyState, IDS, makeUser } from '../../testing/seed';
import { confirm, expectBlocked, expectNeeds, expectSent, fill, press, see, submit } from '../../testing/steps';

it('revokes every key up to a time, and lifts only a revocation whose JWTs have ended', async () => {
  const state = emptyState();
  const at = iso(Date.now() - DAY);
  const row = { account_id: IDS.account, before: at, created_at: at, reason: '' };
  const [ended, living] = ['UA', 'UB'].map((start) => start.padEnd(56, 'Q')) as [string, string];
  state.access.revocations = [
    { ...row, public_key: ended, valid_until: at },
    { ...row, public_key: living, valid_until: iso(Date.now() + DAY) },
  ];
  const app = renderOrders('/credentials?tab=revocations', {}, state);
  const { api } = app;
  api.answer('POST', /revocations$/, { public_key: '*' });
  api.answer('DELETE', /revocations/);
  await expectNeeds(app, [
    ['Revoke key', 'credentials:write'],
    [/^Lift revocation of UA/, 'credentials:write'],
  ]);
  await expectBlocked(/^Lift revocation of UB/);
  await press('Revoke key');
  await fill('Reason', 'Leak');
  await expectBlocked('Revoke key');
  await submit('Every key of the account');
  await fill('Issued up to', '2026-11-30T09:00:00Z');
  await submit('Revoke key');
  await expectSent(api, `POST ${ACCOUNT_API}/revocations`, {
    public_key: '*',
    before: '2026-11-30T09:00:00Z',
    reason: 'Leak',
  });
  await press(/^Lift revocation of UA/);
  await confirm(ended.slice(0, 9));
  await expectSent(api, `DELETE ${ACCOUNT_API}/revocations/${ended}`);
});

it('keeps the limits of a group that the form does not show when a deny rule is added', async () => {
  const state = emptyState();
  const template = { publish: { allow: ['a.>'] }, subscriptions: 5 };
  state.groups = state.groups.map((group) => ({ ...group, template }));
  const app = renderOrders('/credentials?tab=groups', {}, state);
  app.api.answer('PATCH', /groups/);
  await expectNeeds(app, [
    ['Edit default', 'signing_keys:write'],
    ['Create group', 'signing_keys:write'],
  ]);
  await press('Edit default');
  await fill('May not publish', 'a.secret,');
  await submit('Save group');
  const after = { ...template, connections: -1, presets: [], publish: { allow: ['a.>'], deny: ['a.secret'] } };
  await expectSent(
    app.api,
    `PATCH /v1/signing-key-groups/${IDS.group}`,
    { name: 'default', description: 'Everything in the account', template: after },
    '"v1"',
  );
});

it('says of each user whether its credential works, and warns a week before its end', async () => {
  const state = emptyState();
  const inDays = (days: number) => ({ expires_at: iso(Date.now() + days * DAY) });
  const users = [
    [inDays(7.1), 'active'],
    [inDays(6.9), 'expires soon'],
    [inDays(-0.1), 'expired'],
    [{ issuance_count: 0 }, 'no credential'],
    [{ state: 'revoked' }, 'revoked'],
  ] as const;
  state.users = state.groups.flatMap((group) =>
    users.map(([fields], at) => ({ ...makeUser(`u${at}`, group, Date.now()), ...fields })),
  );
  renderOrders('/credentials', {}, state);
  await see('u4', 'tbody');
  const states = state.users.map(({ id }) => document.querySelector(`#row-${id} td:nth-child(3)`)?.textContent.trim());
  expect(states).toEqual(users.map(([, word]) => word));
});

it('blocks issuing to a user and revoking it without the permission', async () => {
  const state = emptyState();
  state.users = state.groups.map((group) => makeUser('worker', group, Date.now()));
  const app = renderOrders('/credentials', {}, state);
  await press('worker');
  await expectNeeds(app, [
    ['Issue another credential', 'credentials:write'],
    ['Revoke user', 'credentials:write'],
  ]);
});

it('blocks the dialog that a link opens without the permission', async () => {
  const app = renderOrders('/credentials?create=true', {}, emptyState());
  await fill('Name', 'worker');
  await expectNeeds(app, [['Create credential', 'credentials:write']]);
});
