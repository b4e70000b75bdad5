import type { Capacity, Credit, LimitOverride, Standing, Tenant, TenantDetail } from '../src/billing/billing-types';
import type { BalancerRoutes } from './balancer-routes';
import { type BillingRoutes, checkPresent, found, settle } from './billing-routes';
import { BILLING_NOW, type BillingState, GOOD_STANDING } from './billing-state';
import { summaryOf } from './billing-usage';
import { type Answer, type Call, page, Refusal } from './call';
import { IDS, newId } from './ids';

const APPROVAL_ABOVE = 50_000;

const CAPACITY: Capacity = {
  nodes: ['a', 'b', 'c'].map((zone, i) => ({
    name: `eu-${zone}-1`,
    zone,
    storage_bytes: 500e9,
    storage_reserved_bytes: [310e9, 420e9, 295e9][i] ?? 0,
    storage_used_bytes: 188e9,
    memory_bytes: 8e9,
    memory_reserved_bytes: 1e9,
    memory_used_bytes: 640e6,
    connections: 104 + i,
  })),
  allocated: {
    accounts: 41,
    connections: 5200,
    storage_bytes: 1840e9,
    memory_bytes: 9e9,
    streams: 2100,
    consumers: 20_500,
  },
  unlimited_tenants: 1,
};

const CHECKS = [
  { name: 'ledger_balanced', ok: true, detail: 'Every transaction sums to zero.' },
  { name: 'usage_gaps', ok: false, detail: 'Node eu-b-1 has not reported for 14 minutes.' },
];

/** /v1/staff. The testing organisation is the one tenant that can be opened. */
export class StaffRoutes {
  constructor(
    private readonly state: BillingState,
    private readonly billing: BillingRoutes,
    private readonly balancer: BalancerRoutes,
  ) {}

  answer(call: Call): Answer {
    const [, , kind, org] = call.parts;
    if (!this.state.staff) throw new Refusal(403, 'permission_denied', 'This is for staff.');
    if (kind === 'clusters') return this.balancer.answer(call);
    if (kind === 'audit') return page(this.state.staffAudit);
    checkPresent(this.state);
    if (kind === 'plans') return this.billing.plans();
    if (kind === 'capacity') return [200, CAPACITY];
    if (kind === 'reconciliation') return [200, { checked_at: BILLING_NOW, checks: CHECKS }];
    if (!org) return page(this.tenants(call.query));
    if (org !== IDS.org) throw new Refusal(404, 'not_found', 'No such tenant.');
    if (call.method === 'GET') return [200, this.detail()];
    const answer = this.change(call);
    const action = `staff.${call.parts.at(-1)}`;
    this.state.staffAudit.unshift({
      id: newId('evt'),
      time: BILLING_NOW,
      actor: 'staff@penstock.example',
      action,
      org_id: org,
      result: 'success',
      details: call.body,
    });
    return answer;
  }

  private detail(): TenantDetail {
    const { standing, overrides, credits, invoices, profile } = this.state;
    const { plan, limits } = this.billing.limits();
    const { currency, month_to_date, balance_due } = summaryOf(this.state);
    const byName = (field: 'used' | 'allowed') => Object.fromEntries(limits.map((limit) => [limit.name, limit[field]]));
    const tenant: Tenant = {
      id: IDS.org,
      name: 'Meridian Freight',
      owner_emails: ['ines@meridian-freight.example'],
      plan: found(plan ?? undefined),
      standing,
      currency,
      month_to_date,
      balance_due,
      used: byName('used'),
      created_at: '2026-09-14T10:00:00Z',
    };
    return {
      tenant,
      limits: byName('allowed'),
      overrides,
      credits,
      invoices,
      tax_id: profile.tax_id,
      tax_status: profile.tax_status,
    };
  }

  private tenants(query: URLSearchParams): Tenant[] {
    const { tenant } = this.detail();
    const overdue: Standing = {
      ...GOOD_STANDING,
      state: 'restricted',
      restriction: 'block_growth',
      reason: 'payment_overdue',
    };
    const other: Tenant = {
      ...tenant,
      id: 'org_kanda',
      name: 'Kanda Robotics',
      owner_emails: ['ops@kanda.example'],
      standing: overdue,
      currency: 'JPY',
      month_to_date: 4350,
      balance_due: 12_900,
    };
    const wanted = (query.get('query') ?? '').toLowerCase();
    return [tenant, other].filter(
      ({ name, standing }) =>
        name.toLowerCase().includes(wanted) && (query.get('state') ?? standing.state) === standing.state,
    );
  }

  private change(call: Call): Answer {
    const { state } = this;
    const [, , , , part, name, , act] = call.parts;
    if (part === 'credits') return this.credit(call);
    if (part === 'overrides') {
      state.overrides = state.overrides.filter((entry) => entry.limit !== name);
      if (call.method === 'DELETE') return [204, null];
      state.overrides.push({ limit: name, ...call.body } as LimitOverride);
      return [200, state.overrides.at(-1)];
    }
    if (part === 'invoices') {
      const invoice = found(state.invoices.find((entry) => entry.id === name));
      const amount = Number(call.body.amount);
      if (act === 'mark-paid') settle(state, invoice, amount);
      if (act === 'void') Object.assign(invoice, { status: 'void', amount_due: 0 });
      if (act === 'refund' && amount > invoice.amount_paid)
        throw new Refusal(422, 'validation_failed', 'A refund cannot be more than was paid.');
      return [200, invoice];
    }
    if (part === 'plan') state.plan = String(call.body.plan);
    if (name === 'verify-tax-id') state.profile.tax_status = 'valid';
    if (name === 'restore') state.standing = GOOD_STANDING;
    if (name === 'suspend')
      state.standing = {
        ...GOOD_STANDING,
        state: 'suspended',
        restriction: 'stop_all',
        reason: call.body.reason as Standing['reason'],
        since: BILLING_NOW,
      };
    return [200, this.detail().tenant];
  }

  private credit(call: Call): Answer {
    const { credits, currency } = this.state;
    if (call.parts[5])
      return [200, Object.assign(found(credits.find((entry) => entry.id === call.parts[5])), { state: 'granted' })];
    const written = call.body as Pick<Credit, 'amount' | 'reason' | 'expires_at'>;
    const state = written.amount > APPROVAL_ABOVE ? 'pending_approval' : 'granted';
    credits.unshift({
      ...written,
      id: newId('crd'),
      state,
      currency,
      remaining: written.amount,
      created_at: BILLING_NOW,
    });
    return [201, credits[0]];
  }
}
