import type { BilledHour, Usage, UsageSeries, UsageSummary } from '../src/billing/billing-types';
import { BILLING_NOW, type BillingState, planOf } from './billing-state';
import { IDS, iso } from './ids';

const HOUR = 3_600_000;
const FIRST_USE = Date.parse('2026-10-01T00:00:00Z');
const GAP = '2026-12-09T14';

const ACCOUNTS = [
  { id: IDS.account, name: 'freight-prod', project: IDS.project, projectName: 'production', weight: 17n },
  { id: 'acct_freight-staging', name: 'freight-staging', project: 'proj_staging', projectName: 'staging', weight: 3n },
];

const PER_HOUR: Record<UsageSeries['meter'], bigint> = {
  egress_bytes: 1_400_000n,
  ingress_bytes: 450_000n,
  messages_out: 2_100n,
  messages_in: 700n,
  storage_byte_seconds: 200_000_000_000n,
  connections_max: 1n,
};

/** Use that follows the day and the week. */
function quantity(meter: UsageSeries['meter'], hour: number, weight: bigint): bigint {
  const at = new Date(hour);
  const level =
    60 +
    (at.getUTCDay() % 6 === 0 ? 0 : 50) +
    4 * (12 - Math.abs(at.getUTCHours() - 12)) +
    ((at.getUTCDate() * 7) % 23);
  return (PER_HOUR[meter] * weight * BigInt(level)) / (meter === 'connections_max' ? 10n : 1n);
}

export function usageOf(state: BillingState, query: URLSearchParams): Usage {
  const [from, to] = [query.get('from') ?? '', query.get('to') ?? ''];
  const meter = query.get('meter') as UsageSeries['meter'];
  const granularity = query.get('granularity') as Usage['granularity'];
  const by = query.get('group_by');
  const fold = (a: bigint, b: bigint) => (meter !== 'connections_max' ? a + b : a > b ? a : b);
  const startOf = (hour: number) => {
    const kept = iso(hour).slice(0, { hour: 13, day: 10, month: 7 }[granularity]);
    return kept + '0000-00-01T00:00:00Z'.slice(kept.length);
  };
  const groups = by === 'none' ? [{ ...ACCOUNTS[0], weight: 20n }] : ACCOUNTS;
  const series = groups.map((group): UsageSeries => {
    const sums = new Map<string, bigint>();
    for (
      let hour = Math.max(FIRST_USE, Date.parse(from));
      hour < Math.min(Date.parse(to), Date.parse(BILLING_NOW));
      hour += HOUR
    ) {
      sums.set(startOf(hour), fold(sums.get(startOf(hour)) ?? 0n, quantity(meter, hour, group.weight)));
    }
    return {
      meter,
      project_id: by === 'none' ? null : (group.project ?? null),
      account_id: by === 'account' ? (group.id ?? null) : null,
      name: by === 'none' ? null : ((by === 'account' ? group.name : group.projectName) ?? null),
      total: String([...sums.values()].reduce(fold, 0n)),
      points: [...sums].map(([start, sum]) => ({
        start,
        quantity: String(sum),
        estimated: start === startOf(Date.parse(`${GAP}:00:00Z`)),
      })),
    };
  });
  return { from, to, granularity, series: state.busy ? series : [] };
}

export function billedHours(meter: UsageSeries['meter'], start: string): BilledHour[] {
  return Array.from({ length: 130 }, (_, i) => {
    const hour = Date.parse(start) + i * HOUR;
    return {
      hour: iso(hour),
      account_id: IDS.account,
      account_name: 'freight-prod',
      quantity: String(quantity(meter, hour, 17n)),
      estimated: i === 2,
    };
  });
}

export function summaryOf(state: BillingState): UsageSummary {
  const { busy, currency } = state;
  const plan = planOf(state, state.plan);
  const used = [
    { quantity: '1283.333517', amount: 2550, description: 'Egress' },
    { quantity: '80.0021', amount: 1000, description: 'Storage' },
    { quantity: '318', amount: 0, description: 'Connections' },
  ];
  const meters = (plan?.meters ?? []).map(({ meter, unit, included }, i) => ({
    meter,
    unit,
    included,
    quantity: '0',
    amount: 0,
    description: '',
    ...(busy ? used[i] : {}),
  }));
  const flat = { description: `${plan?.name} plan`, meter: null, amount: plan?.price ?? 0 };
  const lines = [flat, ...meters].filter((line) => line.amount > 0);
  const total = lines.reduce((sum, line) => sum + line.amount, 0);
  return {
    now: BILLING_NOW,
    period: '2026-12',
    period_start: '2026-12-01T00:00:00Z',
    period_end: '2027-01-01T00:00:00Z',
    currency,
    month_to_date: total,
    forecast: busy ? 11_820 : total,
    forecast_low: busy ? 10_460 : total,
    forecast_high: busy ? 13_175 : total,
    next_invoice_at: '2027-01-04T00:00:00Z',
    balance_due: state.invoices.reduce((sum, invoice) => sum + invoice.amount_due, 0),
    credit_balance: state.credits.reduce((sum, credit) => sum + credit.remaining, 0),
    updated_at: busy ? BILLING_NOW : null,
    lines,
    meters,
    projects: busy
      ? ACCOUNTS.map(({ project, projectName }, i) => ({
          project_id: project,
          name: projectName,
          amount: i === 0 ? 3020 : 530,
        }))
      : [],
  };
}
