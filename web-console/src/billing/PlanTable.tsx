import { plural } from '../lib/format';
import type { ReactNode } from 'react';
import { money } from '../lib/money';
import type { Plan } from './billing-types';
import { limitText, PLAN_LIMITS } from './model/limits';
import { decimalText, meterName, priceLines } from './model/meters';
import './plan-table.css';

const PRICED_METERS = {
  egress_bytes: 'Delivered to your clients',
  ingress_bytes: 'Published by your clients',
  write_bytes: 'Copies too; once for all replicas',
  protocol_bytes: 'Subjects and protocol lines',
  rest_bytes: 'Payloads through the console and REST',
  cross_region_bytes: 'Sent to another region',
  storage_byte_seconds: 'Counts every replica',
  archive_byte_seconds: 'Counts one copy',
  connections_max: 'Connected at once, in all accounts',
};

type Cell = (plan: Plan) => ReactNode;

function allowance(plan: Plan, name: string): ReactNode {
  const meter = plan.meters.find((entry) => entry.meter === name);
  if (!meter) return name.endsWith('_bytes') ? 'Not charged' : 'Up to the limit';
  return (
    <>
      {decimalText(meter.included)} {meter.unit === 'connections' ? '' : meter.unit} included
      {priceLines(meter, plan.currency).map((line) => (
        <div key={line} className="tiny ink3">
          {line}
        </div>
      ))}
    </>
  );
}

/** The plans side by side, with a row for each price and limit. */
export function PlanTable({ plans, action, estimate }: { plans: readonly Plan[]; action: Cell; estimate?: Cell }) {
  const cells = (cell: Cell) => plans.map((plan) => <td key={plan.key}>{cell(plan)}</td>);
  const row = (label: string, cell: Cell, help?: string) => (
    <tr key={label}>
      <th scope="row">
        {label} {help ? <div className="tiny ink3">{help}</div> : null}
      </th>
      {cells(cell)}
    </tr>
  );
  const group = (title: string, rows: ReactNode) => (
    <tbody>
      <tr>
        <th scope="rowgroup" colSpan={plans.length + 1}>
          {title}
        </th>
      </tr>
      {rows}
    </tbody>
  );
  return (
    <table className="plan-table">
      <caption className="vh">Plans compared</caption>
      <thead>
        <tr>
          <td />
          {plans.map((plan) => (
            <th key={plan.key} scope="col">
              <div className="h2">{plan.name}</div>
              <span className="reading">{money(plan.price, plan.currency)}</span>
              <div className="ink3">per month</div>
            </th>
          ))}
        </tr>
        <tr>
          <td />
          {cells((plan) => (
            <span className="ink2">
              {plan.description} {plan.trial_days > 0 ? `A first trial lasts ${plural(plan.trial_days, 'day')}.` : null}
            </span>
          ))}
        </tr>
        <tr>
          <td />
          {cells((plan) => (
            <div className="line wrap" role="group" aria-label={`${plan.name} plan`}>
              {action(plan)}
            </div>
          ))}
        </tr>
      </thead>
      {estimate ? group('Your estimate', row('Monthly cost', estimate, 'Fee and usage, before tax')) : null}
      {group(
        'Usage per month',
        Object.entries(PRICED_METERS).map(([name, help]) =>
          row(meterName(name), (plan) => allowance(plan, name), help),
        ),
      )}
      {group(
        'Limits',
        PLAN_LIMITS.map(({ name, label }) => row(label, (plan) => limitText(name, plan.limits[name] ?? -1))),
      )}
    </table>
  );
}
