import { expect, it } from 'vitest';
import { auditWords } from './audit-words';

function sentence(action: string, resource: string, details = {}, result: 'success' | 'failure' = 'success') {
  const actor = { kind: 'user', id: 'usrp_1', name: 'owner@example.com', token_id: null } as const;
  const { what, name, did } = auditWords({ action, resource, details, result, actor });
  return `${what} ${name} ${did}`;
}

it('names people and roles, not ids', () => {
  expect(sentence('member.joined', '/v1/orgs/org_1/members/usrp_2', { email: 'new@example.com' })).toBe(
    'Member new@example.com joined',
  );
  expect(sentence('member.password_reset', '/v1/orgs/org_1/members/usrp_1')).toBe(
    'Member owner@example.com password reset',
  );
  expect(
    sentence('role.given', '/v1/role-assignments/ra_1', {
      role: 'viewer',
      principal_id: 'usrp_2',
      principal_name: 'new@example.com',
    }),
  ).toBe('Role viewer given to new@example.com');
  expect(sentence('role.taken', '/v1/role-assignments/ra_1', { role: 'owner', principal_id: 'usrp_1' })).toBe(
    'Role owner taken from owner@example.com',
  );
});

it('does not report a failed change as made', () => {
  expect(sentence('stream.created', '/v1/accounts/a/streams/ORDERS', {}, 'failure')).toBe('Stream ORDERS not created');
  expect(sentence('stream.updated', '/v1/accounts/a/streams/ORDERS')).toBe('Stream ORDERS changed');
});

it('names a renamed object by its new name', () => {
  const details = { name: { from: 'Old', to: 'New' } };
  expect(sentence('organization.updated', '/v1/orgs/org_1', details)).toBe('Organisation New changed');
});

it('shows names with and without escapes', () => {
  expect(sentence('stream.deleted', '/v1/accounts/a/streams/Auftr%C3%A4ge')).toBe('Stream Aufträge deleted');
  expect(sentence('stream.deleted', '/v1/accounts/a/streams/50%')).toBe('Stream 50% deleted');
});

it('says whose dead letters were redriven, and where they were discarded', () => {
  const consumer = '/v1/accounts/acct_1/streams/JOBS/consumers/worker';
  expect(sentence('dead_letters.redriven', consumer)).toBe('Dead letters of worker redriven');
  expect(sentence('dead_letters.redrive_cancelled', consumer, {}, 'failure')).toBe('Redrive of worker not cancelled');
  expect(sentence('dead_letters.discarded', '/v1/accounts/acct_1/streams/DEAD')).toBe('Dead letters in DEAD discarded');
});
