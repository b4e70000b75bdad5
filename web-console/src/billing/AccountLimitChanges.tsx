import type { Plan, SubscriptionPreview } from './billing-types';
import { inPlanOrder, limitLabel, limitText } from './model/limits';

/** What a change of plan does to the limits of each account. */
export function AccountLimitChanges({ plan, preview }: { plan: Plan; preview: SubscriptionPreview }) {
  const changes = (preview.account_limits ?? []).map((change) => ({ ...change, name: change.limit }));
  const accounts = [...new Map(changes.map((change) => [change.account_id, change.account_name]))];
  return (
    <>
      {accounts.map(([id, account], i) => (
        <details key={id} open={i === 0}>
          <summary className="bold break">New limits of account {account}</summary>
          <table className="amounts limit-changes">
            <caption className="vh">Limits of {account}</caption>
            <thead>
              <tr>
                <th>Limit</th>
                <th className="num">Now</th>
                <th className="num">Then</th>
                <th className="num">Plan allows</th>
              </tr>
            </thead>
            <tbody>
              {inPlanOrder(changes.filter((change) => change.account_id === id)).map(({ name, from, to }) => (
                <tr key={name}>
                  <td>{limitLabel(name)}</td>
                  <td className="num ink2">{limitText(name, from)}</td>
                  <td className="num bold">{limitText(name, to)}</td>
                  <td className="num ink2">{limitText(name, plan.limits[name] ?? -1)}</td>
                </tr>
              ))}
            </tbody>
          </table>
        </details>
      ))}
      <p className="small ink2">
        {preview.kind === 'downgrade'
          ? 'Limits above the plan’s are lowered on that day. Messages, subscriptions and leaf nodes beyond them are then refused.'
          : 'Your accounts share the plan’s connections, storage, streams and consumers. Those in use get half of what the upgrade adds, and the rest stays free: give it to any account under Limits. Limits that you set yourself stay as they are.'}
      </p>
    </>
  );
}
