import { useReconciliation } from './api';
import { hourText } from '../billing/model/calendar';
import { PageHead } from '../ui/Page';
import { StateMark } from '../ui/StateMark';
import { BillingRead } from '../billing/parts';

export function ReconciliationPage() {
  const query = useReconciliation();
  const checked = query.data ? ` Checked at ${hourText(query.data.checked_at)} UTC.` : '';
  return (
    <div className="narrow-page">
      <PageHead
        tab="Reconciliation"
        title="Reconciliation"
        facts={<span>Whether usage, invoices and the ledger agree.{checked}</span>}
      />
      <BillingRead query={query} what="the checks" columns={['Check', 'Result']}>
        {({ checks }) => (
          <table className="amounts">
            <caption className="vh">Checks, failed ones first</caption>
            <thead>
              <tr>
                <th>Check</th>
                <th className="num">Result</th>
              </tr>
            </thead>
            <tbody>
              {checks
                .toSorted((a, b) => Number(a.ok) - Number(b.ok))
                .map(({ name, ok, detail }) => (
                  <tr key={name}>
                    <td>
                      <span className="two-lines">
                        <span className="mono">{name}</span>
                        <span className="ink2">{detail}</span>
                      </span>
                    </td>
                    <td className="num">
                      <StateMark state={ok ? 'steady' : 'fault'}>{ok ? 'Passed' : 'Failed'}</StateMark>
                    </td>
                  </tr>
                ))}
            </tbody>
          </table>
        )}
      </BillingRead>
    </div>
  );
}
