import { BILLING_NOW, type BillingState, GOOD_STANDING, PLANS } from '../billing-state';
import { added, type Call, found, ORG, page, pageOf, routes } from '../call';
import { DAY, idOf, IDS, iso, newId } from '../ids';

const HOUR = 3_600_000;
const PERIOD = { period_start: '2026-12-01T00:00:00Z', period_end: '2027-01-01T00:00:00Z' };
const SHARES: Record<string, number> = {
  connections: 400,
  storage_bytes: 200e9,
  memory_bytes: 1e9,
  archive_bytes: 100e9,
  streams: 100,
  consumers: 500,
};
export const USED: Record<string, number> = { ...SHARES, accounts: 1, projects: 1, members: 3, connectors: 1 };
const ACCOUNTS = [
  { account_id: IDS.account, project_id: IDS.project, name: 'freight-prod' },
  { account_id: idOf('acct', 'freight-staging'), project_id: idOf('proj', 'staging'), name: 'freight-staging' },
];
const UPGRADE = {
  kind: 'upgrade',
  effective_at: BILLING_NOW,
  currency: 'USD',
  lines: [{ description: 'The new plan for the rest of the month', amount: 1309 }],
  subtotal: 1309,
  tax: 301,
  credits_applied: 0,
  total: 1610,
  feasible: true,
  excess: [],
  blockers: [],
};
const BUSY_MONTH = {
  month_to_date: 6450,
  forecast: 11_820,
  forecast_low: 10_460,
  forecast_high: 13_175,
  balance_due: 10_209,
  credit_balance: 2500,
  updated_at: BILLING_NOW,
  lines: [
    { description: 'Developer plan', meter: null, amount: 2900 },
    { description: 'Egress', meter: 'egress_bytes', amount: 2550 },
    { description: 'Storage', meter: 'storage_byte_seconds', amount: 1000 },
  ],
  meters: [
    { meter: 'egress_bytes', unit: 'GB', included: '1000', quantity: '1283.333517', amount: 2550 },
    { meter: 'storage_byte_seconds', unit: 'GB-month', included: '40', quantity: '80.0021', amount: 1000 },
  ],
  projects: [{ project_id: IDS.project, name: 'production', amount: 3550 }],
};
const IDLE_MONTH = {
  month_to_date: 0,
  forecast: 0,
  forecast_low: 0,
  forecast_high: 0,
  balance_due: 0,
  credit_balance: 0,
  updated_at: null,
  lines: [],
  meters: [{ meter: 'egress_bytes', unit: 'GB', included: '50', quantity: '0', amount: 0 }],
  projects: [],
};

export const planOf = (key: unknown) => found(PLANS.find((plan) => plan.key === key));
export const invoice = ({ state, id }: Call) => found(state.billing.invoices.find((row) => row.id === id));
const budget = ({ state, id }: Call) => found(state.billing.budgets.find((row) => row.id === id));
const point = (i: number) => ({ quantity: String((60 + ((i * 7) % 23)) * 1e9), estimated: i === 2 });

const subscription = ({ plan, scheduled, standing }: BillingState) => ({
  plan: planOf(plan),
  status: 'active',
  ...PERIOD,
  trial_ends_at: null,
  scheduled,
  standing,
  etag: `"${plan}-${scheduled?.plan}"`,
});

function limits({ state: { billing, accountName } }: Call) {
  const plan = planOf(billing.plan);
  const rows = Object.entries(plan.limits).map(([name, planned]) => {
    const override = billing.overrides.find(({ limit }) => limit === name);
    const allowed = override?.value ?? planned;
    const used = USED[name] ?? 0;
    return {
      name,
      scope: used ? 'organization' : 'account',
      allowed,
      plan_allowed: planned,
      override_expires_at: override?.expires_at ?? null,
      used,
      remaining: allowed < 0 ? -1 : Math.max(0, allowed - used),
      parts: name in SHARES ? [{ id: IDS.account, name: accountName, amount: used }] : [],
    };
  });
  return {
    plan,
    standing: billing.standing,
    held: false,
    project_restrictions: billing.projectRestrictions,
    throttles: [],
    enforcing: false,
    limits: rows.filter(({ name }) => !name.endsWith('_per_second')),
    rate_limits: rows.filter(({ name }) => name.endsWith('_per_second')),
  };
}

function usage({ query: { from = '', to = '', granularity, meter, group_by } }: Call) {
  const step = granularity === 'hour' ? HOUR : DAY;
  const length = (Math.min(Date.parse(to), Date.parse(BILLING_NOW)) - Date.parse(from)) / step;
  const points = Array.from({ length }, (_, i) => ({ start: iso(Date.parse(from) + i * step), ...point(i) }));
  const groups = group_by === 'none' ? [{ account_id: null, project_id: null, name: null }] : ACCOUNTS;
  return {
    from,
    to,
    granularity,
    series: groups.map((group) => ({ ...group, meter, total: '1283333517000', points })),
  };
}

export const billingRoutes = [
  routes('/v1', {
    'GET /plans': () => ({ data: PLANS }),
    'GET /plans/estimates': () => ({
      data: PLANS.map(({ key, currency, price }) => ({ plan: key, currency, total: price, lines: [] })),
      usage: {
        egress_bytes: 10_695_960_000,
        ingress_bytes: 5_308_560_000,
        write_bytes: 5_413_680_000,
        protocol_bytes: 1_461_168_000,
        rest_bytes: 0,
        cross_region_bytes: 0,
        storage_bytes: 3_810_240_000,
        archive_bytes: 0,
        connections: 100,
      },
    }),
  }),
  routes(ORG, {
    'GET /limits': limits,
    'GET /subscription': ({ state }) => subscription(state.billing),
    'GET /subscription/preview': ({ query }) => ({ plan: query.plan, ...UPGRADE }),
    'PUT /subscription': ({ state: { billing }, body }) => {
      const { key, version, name, price } = planOf(body.plan);
      const scheduled = { plan: key, version, name, effective_at: PERIOD.period_end, excess: [] };
      const change = price < planOf(billing.plan).price ? { scheduled } : { plan: key, scheduled: null };
      return subscription(Object.assign(billing, change));
    },
    'POST /subscription/actions/invoice-first-payment': ({ state }) =>
      found(state.billing.invoices.find((row) => row.amount_due > 0)),
    'GET /usage': usage,
    'GET /usage/summary': ({ state: { billing } }) => ({
      now: BILLING_NOW,
      period: '2026-12',
      ...PERIOD,
      currency: billing.currency,
      next_invoice_at: '2027-01-04T00:00:00Z',
      ...(billing.busy ? BUSY_MONTH : IDLE_MONTH),
    }),
    'GET /usage/estimate': ({ state }) => ({
      currency: 'USD',
      gb_months: '200',
      included_gb_months: '40',
      amount: 4000,
      amount_without_allowance: 5000,
      priced: state.billing.busy,
    }),
    'GET /credits': ({ state }) => page(state.billing.credits),
    'GET /billing-profile': ({ state }) => state.billing.profile,
    'PUT /billing-profile': ({ state, body }) =>
      Object.assign(state.billing.profile, body, { complete: true, etag: '"v2"' }),
    'GET /payment-method': ({ state }) => state.billing.method,
    'POST /payment-method/actions/set-up-card': ({ state }) => {
      const card = { brand: 'visa', last4: '4242', exp_month: 4, exp_year: 2030 };
      Object.assign(state.billing.method, { method: 'card', card });
      return { url: `/orgs/${IDS.org}/billing/details` };
    },
  }),
  routes(`${ORG}/budgets`, {
    GET: ({ state }) => page(state.billing.budgets),
    POST: ({ state, body }) => {
      const use = { currency: 'USD', spent: 2900, forecast: 2900, fired: [], enforced: false, lifted_until: null };
      return added(state.billing.budgets, { ...body, id: newId('bud'), ...use, created_at: BILLING_NOW, etag: '"v1"' });
    },
    'GET /{budget}': budget,
    'PUT /{budget}': (call) => Object.assign(budget(call), call.body),
    'POST /{budget}/actions/lift': (call) => {
      call.state.billing.projectRestrictions = [];
      return Object.assign(budget(call), { enforced: false, lifted_until: '2026-12-19T09:30:00Z' });
    },
  }),
  routes(`${ORG}/invoices`, {
    GET: ({ state }) => page(state.billing.invoices),
    'GET /{invoice}': invoice,
    'GET /{invoice}/pdf': (call) => `pdf of ${invoice(call).number}`,
    'GET /{invoice}/lines/{line}/hours': (call) => {
      const account = { account_id: IDS.account, account_name: 'freight-prod' };
      const hours = Array.from({ length: 130 }, (_, i) => ({
        hour: iso(Date.UTC(2026, 10, 1, i)),
        ...account,
        ...point(i),
      }));
      return pageOf(call, hours);
    },
    'POST /{invoice}/actions/pay': (call) => {
      Object.assign(invoice(call), { status: 'paid', amount_due: 0 });
      call.state.billing.standing = GOOD_STANDING;
      return { status: 'paid', url: null };
    },
  }),
];
