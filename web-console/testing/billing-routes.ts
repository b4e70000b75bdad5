import type {
  Budget,
  BudgetWrite,
  Invoice,
  LimitName,
  Limits,
  Plan,
  Subscription,
  SubscriptionPreview,
} from '../src/billing/billing-types';
import type { Account } from '../src/api/types';
import { BILLING_NOW, type BillingState, GOOD_STANDING, planOf, PLANS } from './billing-state';
import { billedHours, summaryOf, usageOf } from './billing-usage';
import { type Answer, type Call, page, Refusal } from './call';
import { newId } from './ids';

const NEXT_MONTH = '2027-01-01T00:00:00Z';

const SHARES: Partial<Record<LimitName, (limits: Account['limits']) => number | undefined>> = {
  connections: (limits) => limits.connections,
  storage_bytes: (limits) => limits.jetstream?.storage_bytes,
  memory_bytes: (limits) => limits.jetstream?.memory_bytes,
  streams: (limits) => limits.jetstream?.streams,
  consumers: (limits) => limits.jetstream?.consumers,
};
const COUNTS: Partial<Record<LimitName, number>> = { accounts: 1, projects: 1, members: 3 };

export function found<T>(thing: T | undefined): T {
  if (thing === undefined) throw new Refusal(404, 'not_found', 'There is no such thing in billing.');
  return thing;
}

export function checkPresent(state: BillingState): void {
  if (state.away) throw new Refusal(503, 'unavailable', 'The billing service does not answer.');
}

export function settle(state: BillingState, invoice: Invoice, amount: number): void {
  invoice.amount_paid += amount;
  invoice.amount_due = Math.max(0, invoice.amount_due - amount);
  if (invoice.amount_due > 0) return;
  Object.assign(invoice, { status: 'paid', paid_at: BILLING_NOW });
  if (state.standing.reason === 'payment_overdue') state.standing = GOOD_STANDING;
}

function checkVersion(call: Call, etag: string): void {
  if (call.headers.get('if-match') !== etag) throw new Refusal(412, 'version_mismatch', 'It was changed meanwhile.');
}

const nextVersion = (etag: string) => `"v${Number(etag.slice(2, -1)) + 1}"`;

/** Limits, plans, usage, budgets, invoices and billing details of the organisation. */
export class BillingRoutes {
  constructor(
    private readonly state: BillingState,
    private readonly account: () => Account,
  ) {}

  plans(): Answer {
    checkPresent(this.state);
    return [200, { data: PLANS.map(({ key }) => planOf(this.state, key)) }];
  }

  /** Under /v1/orgs/{org}; undefined where another part answers. */
  org(call: Call): Answer | undefined {
    if (call.parts[3] === 'limits') return [200, this.limits()];
    const routes: Record<string, () => Answer> = {
      subscription: () => this.subscription(call),
      usage: () => this.usage(call),
      budgets: () => this.budgets(call),
      invoices: () => this.invoices(call),
      credits: () => page(this.state.credits.filter((credit) => credit.state === 'granted')),
      'billing-profile': () => this.profile(call),
      'payment-method': () => this.paymentMethod(call),
    };
    const route = routes[call.parts[3] ?? ''];
    if (route) checkPresent(this.state);
    return route?.();
  }

  limits(): Limits {
    const { key, version, name: planName, limits } = this.plan();
    const account = this.account();
    const rows = (Object.entries(limits) as [LimitName, number][]).map(([name, planned]): Limits['limits'][number] => {
      const override = this.state.overrides.find((entry) => entry.limit === name);
      const allowed = override?.value ?? planned;
      const amount = SHARES[name]?.(account.limits);
      const used = amount ?? COUNTS[name];
      return {
        name,
        scope: used === undefined ? 'account' : 'organization',
        allowed,
        plan_allowed: planned,
        override_expires_at: override?.expires_at ?? null,
        used: used ?? 0,
        remaining: allowed < 0 ? -1 : Math.max(0, allowed - (used ?? 0)),
        parts: amount === undefined ? [] : [{ id: account.id, name: account.name, amount }],
      };
    });
    const { standing, projectRestrictions } = this.state;
    return {
      plan: { key, version, name: planName },
      standing,
      project_restrictions: projectRestrictions,
      throttles: this.state.budgets
        .filter(({ action, enforced }) => action === 'throttle' && enforced)
        .map(({ project_id }) => ({ project_id, messages_per_second: 100, bytes_per_second: 102_400 })),
      enforcing: false,
      limits: rows.filter(({ name }) => !name.endsWith('_per_second')),
      rate_limits: rows.filter(({ name }) => name.endsWith('_per_second')),
    };
  }

  private plan(key: unknown = this.state.plan): Plan {
    return found(planOf(this.state, key));
  }

  private preview(target: Plan): SubscriptionPreview {
    const own = this.plan();
    const upgrade = target.price > own.price;
    const lines = [
      { description: `Unused time on ${own.name}`, amount: -Math.trunc((own.price * 14) / 31) },
      { description: `${target.name} for the rest of the month`, amount: Math.trunc((target.price * 14) / 31) },
    ].filter((line) => upgrade && line.amount !== 0);
    const subtotal = lines.reduce((sum, line) => sum + line.amount, 0);
    const tax = Math.trunc((subtotal * 23) / 100);
    const excess = this.limits()
      .limits.map(({ name, used }) => ({ limit: name, used, allowed: target.limits[name] ?? -1 }))
      .filter(({ used, allowed }) => !upgrade && allowed >= 0 && used > allowed);
    const blockers =
      target.price > 0 && !this.state.profile.complete ? ['A paid plan needs complete billing details.'] : [];
    if (excess.length > 0)
      blockers.push(`Over these limits: ${excess.map(({ limit, used }) => `${limit} (${used} in use)`).join(', ')}.`);
    const when = { kind: upgrade ? 'upgrade' : 'downgrade', effective_at: upgrade ? BILLING_NOW : NEXT_MONTH } as const;
    return {
      plan: target.key,
      ...when,
      currency: own.currency,
      lines,
      subtotal,
      tax,
      credits_applied: 0,
      total: subtotal + tax,
      feasible: excess.length === 0,
      excess,
      blockers,
    };
  }

  private subscription(call: Call): Answer {
    const { state } = this;
    if (call.parts[4] === 'preview') return [200, this.preview(this.plan(call.query.get('plan')))];
    const etag = () => `"${state.plan}-${state.scheduled?.plan}"`;
    if (call.method === 'PUT') {
      checkVersion(call, etag());
      const { key, version, name, price } = this.plan(call.body.plan);
      const later = price < this.plan().price;
      state.scheduled = later ? { plan: key, version, name, effective_at: NEXT_MONTH, excess: [] } : null;
      if (!later) state.plan = key;
    }
    const period = { period_start: '2026-12-01T00:00:00Z', period_end: NEXT_MONTH, trial_ends_at: null };
    return [
      200,
      {
        plan: this.plan(),
        status: 'active',
        ...period,
        scheduled: state.scheduled,
        standing: state.standing,
        etag: etag(),
      } satisfies Subscription,
    ];
  }

  private usage(call: Call): Answer {
    if (call.parts[4] === 'summary') return [200, summaryOf(this.state)];
    if (call.parts[4] !== 'estimate') return [200, usageOf(this.state, call.query)];
    const gb = Math.round(Number(call.query.get('storage_bytes')) / 1e9);
    const amounts = { amount: Math.max(0, gb - 40) * 25, amount_without_allowance: gb * 25 };
    return [
      200,
      {
        currency: this.state.currency,
        gb_months: String(gb),
        included_gb_months: '40',
        ...amounts,
        priced: this.plan().price > 0,
      },
    ];
  }

  private budgets(call: Call): Answer {
    const { state } = this;
    const written = call.body as Pick<Budget, keyof BudgetWrite>;
    if (!call.parts[4]) {
      if (call.method === 'GET') return page(state.budgets);
      const { month_to_date: spent, forecast, currency } = summaryOf(state);
      state.budgets.push({
        ...written,
        id: newId('bud'),
        currency,
        spent,
        forecast,
        fired: [],
        enforced: false,
        lifted_until: null,
        created_at: BILLING_NOW,
        etag: '"v1"',
      });
      return [201, state.budgets.at(-1)];
    }
    const budget = found(state.budgets.find((entry) => entry.id === call.parts[4]));
    if (call.parts[6] === 'lift') {
      state.projectRestrictions = [];
      return [200, Object.assign(budget, { enforced: false, lifted_until: '2026-12-19T09:30:00Z' })];
    }
    checkVersion(call, budget.etag);
    if (call.method === 'PUT') return [200, Object.assign(budget, written, { etag: nextVersion(budget.etag) })];
    state.budgets = state.budgets.filter((entry) => entry !== budget);
    return [204, null];
  }

  private invoices(call: Call): Answer {
    const [, , , , id, part, lineId] = call.parts;
    if (!id) return page(this.state.invoices);
    const invoice = found(this.state.invoices.find((entry) => entry.id === id));
    if (part === 'pdf' || part === 'csv') return [200, new Blob([`${part} of ${invoice.number}`])];
    if (part === 'actions') {
      settle(this.state, invoice, invoice.amount_due);
      return [200, { status: 'paid', url: null }];
    }
    if (part !== 'lines') return [200, invoice];
    const hours = billedHours(
      found(invoice.lines.find((line) => line.id === lineId)?.meter ?? undefined),
      invoice.period_start,
    );
    const start = Number(call.query.get('page[after]'));
    const end = start + Number(call.query.get('page[size]'));
    return page(hours.slice(start, end), end < hours.length ? String(end) : null);
  }

  private profile(call: Call): Answer {
    const { profile } = this.state;
    if (call.method === 'PUT') {
      checkVersion(call, profile.etag);
      Object.assign(profile, call.body, { etag: nextVersion(profile.etag) });
      profile.complete = Boolean(profile.legal_name && profile.address_line1 && profile.city && profile.country);
    }
    return [200, profile];
  }

  private paymentMethod(call: Call): Answer {
    const { method } = this.state;
    if (call.method === 'GET') return [200, method];
    if (call.method === 'DELETE') {
      Object.assign(method, { method: 'bank_transfer', card: null });
      return [204, null];
    }
    // There is no provider's page: the card is on file at once, and the browser comes straight back.
    Object.assign(method, { method: 'card', card: { brand: 'visa', last4: '4242', exp_month: 4, exp_year: 2030 } });
    return [200, { url: `${call.headers.get('origin')}/orgs/${call.parts[2]}/billing/details` }];
  }
}
