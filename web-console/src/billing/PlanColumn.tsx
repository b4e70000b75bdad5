import type { Plan } from './billing-types';
import { limitText, PLAN_LIMITS } from './model/limits';
import { decimalText, meterName, priceLines } from './model/meters';
import { money } from '../lib/money';

export function PlanColumn({ plan, current, children }: { plan: Plan; current: boolean; children: React.ReactNode }) {
  return (
    <section className={current ? 'plan current' : 'plan'} aria-label={`${plan.name} plan`}>
      <div>
        <h2 className="h2">{plan.name}</h2>
        <p className="reading">
          {money(plan.price, plan.currency)}
          <span className="unit">a month</span>
        </p>
        <p className="small ink2">
          {plan.description} {plan.trial_days > 0 && !current ? `A first trial lasts ${plan.trial_days} days.` : null}
        </p>
      </div>
      <div className="line">{children}</div>
      <dl>
        {plan.meters.map((meter) => (
          <div key={meter.meter}>
            <dt>{meterName(meter.meter)}</dt>
            <dd>
              {decimalText(meter.included)} {meter.unit === 'connections' ? '' : meter.unit} included
              {priceLines(meter, plan.currency).map((line) => (
                <div key={line} className="tiny ink3">
                  {line}
                </div>
              ))}
            </dd>
          </div>
        ))}
      </dl>
      <div>
        <h3 className="label">Limits</h3>
        <dl>
          {PLAN_LIMITS.map(({ name, label }) => (
            <div key={name}>
              <dt>{label}</dt>
              <dd>{limitText(name, plan.limits[name] ?? -1)}</dd>
            </div>
          ))}
        </dl>
      </div>
    </section>
  );
}
