import { expect, it } from 'vitest';
import type { Principal } from '../api/types';
import { denied } from './permissions';

const PRINCIPAL = {
  organizations: [
    { id: 'a', role: 'viewer', permissions: ['streams:read'], project_permissions: { shop: ['streams:write'] } },
    { id: 'b', role: null, permissions: [], project_permissions: {} },
  ],
} as unknown as Principal;

it('lets a right in a project count only there, and one in an organisation only in that one', () => {
  expect(denied(PRINCIPAL, 'a', 'any', 'streams:read')).toBeNull();
  expect(denied(PRINCIPAL, 'a', 'shop', 'streams:write')).toBeNull();
  expect(denied(PRINCIPAL, 'a', 'other', 'streams:write')).toMatch(
    /^Your role, viewer, does not include streams:write/,
  );
  expect(denied(PRINCIPAL, 'b', 'shop', 'streams:read')).toMatch(/^Your role does not include streams:read/);
});

it('blocks nothing before the rights are known', () => {
  expect(denied(undefined, 'a', 'shop', 'streams:write')).toBeNull();
});
