import { describe, expect, it } from 'vitest';
import { GOOD_STANDING } from '../../../testing/billing-state';
import type { OrgLimit, Standing } from '../billing-types';
import { auditWords } from '../../audit/audit-words';
import { periodText } from './calendar';
import { leftText, limitText, overrideText, poolHelp } from './limits';
import { METERS, rawQuantity, roundedQuantity } from './meters';
import { countries } from './profile';
import { standingBanner } from './standing';
import { axisTop, slotCount, slotOf } from './usage-chart';
import { usageSearch, usageWindow } from './usage-search';

describe('the usage explorer', () => {
  const now = Date.parse('2028-03-01T09:30:00Z');
  const windowOf = (search: Record<string, unknown>) => usageWindow(usageSearch(search), now);

  it.each([
    [{}, '2028-03-01T00', 31],
    [{ range: 'last-month' }, '2028-02-01T00', 29],
    [{ range: '24h' }, '2028-02-29T10', 24],
    [{ range: '7d', granularity: 'hour' }, '2028-02-24T00', 168],
    [{ range: '12m' }, '2027-04-01T00', 12],
    [{ from: '2027-12-31', to: '2028-01-01', granularity: 'month' }, '2027-12-31T00', 2],
    [{ from: '2027-02-30', to: '2028-01-01', range: 'constructor', granularity: 'week' }, '2028-03-01T00', 31],
  ])('%j starts at %s with %d bars', (search, start, bars) => {
    const window = windowOf(search);
    expect([new Date(window.from).toISOString().slice(0, 13), slotCount(window)]).toEqual([start, bars]);
  });

  it('places a month by the calendar', () => {
    expect(slotOf(Date.parse('2028-02-01T00:00:00Z'), windowOf({ range: '12m' }))).toBe(10);
  });

  it('ends the axis at a round figure', () => {
    expect([0n, 7n, 2000n, 2001n].map((most) => axisTop(most))).toEqual([2n, 8n, 2000n, 3000n]);
  });

  it('keeps quantities exact beyond 64 bits, and small ones in sight', () => {
    expect(rawQuantity('36893488147419103233')).toBe(2n ** 65n + 1n);
    expect(METERS.storage_byte_seconds.rounded(86_400n * 10n ** 9n)).toBe('24 GB-hours');
    expect(['0', '0.0004', '1283.3339'].map(roundedQuantity)).toEqual(['0', 'under 0.001', '1,283.333']);
  });

  it('names the last day of a period, not its end', () => {
    expect(periodText('2026-12-01T00:00:00Z', '2027-01-01T00:00:00Z')).toBe('1 to 31 Dec 2026');
  });
});

describe('limits', () => {
  const limit = (change: Partial<OrgLimit>): OrgLimit => ({
    name: 'connections',
    scope: 'organization',
    allowed: 200,
    plan_allowed: 150,
    override_expires_at: null,
    used: 120,
    remaining: 80,
    parts: [],
    ...change,
  });

  it('shows plan + override − handed out = left', () => {
    const cases = [{}, { allowed: 100 }, { allowed: -1 }, { allowed: 150, used: -1 }].map(limit);
    expect(cases.map(overrideText)).toEqual(['+ 50', '− 50', 'no limit', null]);
    expect(cases.map(leftText)).toEqual(['80', '20 over', 'no limit', 'over']);
  });

  it("adds the account's own share to what it may take", () => {
    expect(poolHelp([limit({})], 'connections', 100)).toBe('80 left in the pool: up to 180 here.');
    expect(poolHelp([limit({ allowed: -1 })], 'connections', 100)).toBeNull();
  });

  it('keeps the unit that a size was given in', () => {
    const sizes = [15 * 2 ** 30, 2.5 * 2 ** 30, 384 * 2 ** 20, 200e9];
    expect(sizes.map((size) => limitText('storage_bytes', size))).toEqual(['15 GiB', '2.5 GiB', '384 MiB', '200 GB']);
    const storage = limit({ name: 'storage_bytes', allowed: 300 * 2 ** 30, plan_allowed: 300 * 2 ** 30, used: 200e9 });
    expect([limitText(storage.name, storage.used), leftText(storage)]).toEqual(['200 GB', '113 GiB']);
  });
});

describe('the banner', () => {
  const standing = (change: Partial<Standing>) => ({ ...GOOD_STANDING, ...change });
  const project = { name: 'production', restriction: 'stop_publish' } as const;

  it.each<[Partial<Standing>, string | undefined]>([
    [{ state: 'past_due', reason: 'payment_overdue' }, 'invoices'],
    [{ state: 'suspended', restriction: 'stop_all', reason: 'payment_overdue' }, 'invoices'],
    [{ state: 'past_due', restriction: 'stop_all', reason: 'budget_exceeded' }, 'budgets'],
    [{ restriction: 'stop_publish', reason: 'allowance_used' }, 'plan'],
    [{ restriction: 'stop_all', reason: 'first_payment_due' }, 'plan'],
    [{ state: 'suspended', restriction: 'stop_all', reason: 'abuse' }, undefined],
  ])('for %j leads to %s', (change, page) => {
    expect(standingBanner(standing(change))).toMatchObject({ remedy: page ? { page } : null });
  });

  it('is absent while all is well', () => {
    expect(standingBanner(standing({ state: 'trialing' }))).toBeNull();
  });

  it("shows a project's budget only where it restricts more", () => {
    const titleWith = (restriction: Standing['restriction']) =>
      standingBanner(standing({ state: 'restricted', restriction, reason: 'payment_overdue' }), project)?.title;
    expect(titleWith('block_growth')).toContain('budget of project production');
    expect(titleWith('stop_all')).toContain('overdue');
  });
});

it('offers the 249 countries of ISO 3166-1', () => {
  const codes = countries().map(({ value }) => value);
  expect(codes).toHaveLength(249);
  expect(codes.filter((code) => ['GB', 'UK', 'EU', 'SU'].includes(code))).toEqual(['GB']);
});

it.each([
  ['subscription.changed', 'subscription', { plan: 'pro' }, 'Subscription pro changed'],
  ['invoice.marked_paid', 'invoices/inv_1/actions/mark-paid', {}, 'Invoice inv_1 marked paid'],
  ['billing_profile.updated', 'billing-profile', {}, 'Billing profile changed'],
])('words the audit event %s', (action, path, details, sentence) => {
  const actor = { kind: 'user', id: 'usrp_1', name: 'Ines', token_id: null } as const;
  const { what, name, did } = auditWords({
    action,
    resource: `/v1/orgs/org_1/${path}`,
    result: 'success',
    details,
    actor,
  });
  expect([what, name, did].filter(Boolean).join(' ')).toBe(sentence);
});
