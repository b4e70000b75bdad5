import { Link } from '@tanstack/react-router';
import { useBudgets, useLimits, useSubscription, useSummary } from './api';
import type { UsageSummary } from './billing-types';
import { dayText, hourText, periodText } from './model/calendar';
import { capEffect, decimalText, meterName, roundedQuantity } from './model/meters';
import { money, percentOf } from '../lib/money';
import { LevelRow } from '../ui/LevelRow';
import { LevelTube } from '../ui/LevelTube';
import { Section } from '../ui/Page';
import { BudgetBar } from './BudgetBar';
import { FirstPaymentNote } from './FirstPaymentNote';
import { MonthFigures } from './MonthFigures';
import { BillingHead, BillingRead, Figure, SumRow } from './parts';
import { useOrg } from './use-org';

interface Props {
  org: string;
  summary: UsageSummary;
}

function Figures({ org, summary }: Props) {
  const { balance_due: due, credit_balance: credit, currency } = summary;
  return (
    <dl className="figures lead">
      <MonthFigures summary={summary} />
      <Figure label="Balance due" value={money(due, currency)}>
        {due > 0 ? (
          <Link to="/orgs/$org/billing/invoices" params={{ org }}>
            See unpaid invoices
          </Link>
        ) : (
          'nothing to pay'
        )}
      </Figure>
      <Figure
        label="Next invoice"
        value={summary.invoice_expected === false ? 'None' : dayText(summary.next_invoice_at)}
      >
        {credit > 0 ? `${money(credit, currency)} of credit to use` : null}
      </Figure>
    </dl>
  );
}

function Charges({ summary: { lines, currency, month_to_date: total } }: { summary: UsageSummary }) {
  if (lines.length === 0) return <p className="ink2">Nothing is charged this month.</p>;
  return (
    <table className="amounts">
      <caption className="vh">Charges of this month so far</caption>
      <tbody>
        {lines.map((line, i) => (
          <SumRow key={i} label={line.description} value={money(line.amount, currency)} />
        ))}
        <SumRow label="Total before tax" value={money(total, currency)} strong />
      </tbody>
    </table>
  );
}

function Projects({ summary: { projects, currency } }: { summary: UsageSummary }) {
  const total = projects.reduce((sum, project) => sum + project.amount, 0);
  if (total === 0) return <p className="ink2">No use beyond the allowances, so no project has a cost.</p>;
  return (
    <table className="amounts">
      <caption className="vh">Usage charges by project</caption>
      <tbody>
        {projects
          .toSorted((a, b) => b.amount - a.amount)
          .map((project) => (
            <tr key={project.project_id ?? project.name}>
              <td className="mono">{project.name}</td>
              <td style={{ width: '30%' }}>
                <LevelTube thin percent={percentOf(project.amount, total)} />
              </td>
              <td className="num">{money(project.amount, currency)}</td>
            </tr>
          ))}
      </tbody>
    </table>
  );
}

function Allowances({ org, summary }: Props) {
  const planned = useSubscription(org).data?.plan.meters ?? [];
  if (summary.meters.length === 0) return <p className="ink2">This plan has no allowances.</p>;
  return (
    <div className="stack" style={{ gap: 16 }}>
      {summary.meters.map(({ meter, unit, amount, ...use }) => {
        const quantity = use.plan_quantity ?? use.quantity;
        const included = use.plan_included ?? use.included;
        const all =
          quantity === use.quantity ? '' : `, ${roundedQuantity(use.quantity)} ${unit} counting earlier plans`;
        const ofPlan = planned.find((entry) => entry.meter === meter);
        const capped = ofPlan?.capped ?? false;
        const prorated = ofPlan && Number(ofPlan.included) !== Number(included) ? ' (prorated)' : '';
        const name = (
          <Link to="/orgs/$org/billing/usage" params={{ org }} search={{ meter }}>
            {meterName(meter)}
          </Link>
        );
        const cost = amount > 0 ? `, ${money(amount, summary.currency)} so far` : '';
        if (Number(included) <= 0) {
          return (
            <p key={meter}>
              {name} <span className="small ink3">{`${roundedQuantity(quantity)} ${unit}${all}${cost}`}</span>
            </p>
          );
        }
        return (
          <LevelRow key={meter} name={name} percent={(Number(quantity) / Number(included)) * 100} warns={capped}>
            {roundedQuantity(quantity)} of {decimalText(included, 3)} {unit} included{prorated}
            {all}
            {cost}
            {capped ? `; ${capEffect(meter)} when it is used up` : ''}
          </LevelRow>
        );
      })}
    </div>
  );
}

function Budgets({ org }: { org: string }) {
  const link = (
    <Link to="/orgs/$org/billing/budgets" params={{ org }}>
      Manage budgets
    </Link>
  );
  return (
    <Section title="Budgets" end={link}>
      <BillingRead query={useBudgets(org)} what="budgets" rows={1} empty={<p className="ink2">No budget is set.</p>}>
        {(budgets) => (
          <div className="stack" style={{ gap: 16 }}>
            {budgets.map((budget) => (
              <BudgetBar key={budget.id} budget={budget} name={budget.name} />
            ))}
          </div>
        )}
      </BillingRead>
    </Section>
  );
}

export function MonthPage() {
  const { org } = useOrg();
  const query = useSummary(org);
  const plan = useLimits(org).data?.plan;
  const { data } = query;
  const facts = data && [
    plan && `${plan.name} plan, `,
    `${periodText(data.period_start, data.period_end)}. `,
    data.updated_at ? `Usage up to ${hourText(data.updated_at)} UTC.` : 'No usage is reported yet.',
  ];
  return (
    <>
      <BillingHead title="This month" facts={facts?.join('')} />
      <BillingRead query={query} what="this month's costs" columns={['Charge', 'Amount']}>
        {(summary) => (
          <>
            <FirstPaymentNote />
            <Figures org={org} summary={summary} />
            <div className="columns">
              <div>
                <Section title="Charges so far">
                  <Charges summary={summary} />
                </Section>
                <Section title="Cost by project" aside="shares of the usage charges">
                  <Projects summary={summary} />
                </Section>
              </div>
              <div>
                <Section title="Included usage">
                  <Allowances org={org} summary={summary} />
                </Section>
                <Budgets org={org} />
              </div>
            </div>
          </>
        )}
      </BillingRead>
    </>
  );
}
