import { Link } from '@tanstack/react-router';
import { api } from '../api/client';
import { useMe } from '../api/queries';
import { hourText } from '../billing/model/calendar';
import { BillingRead, MoreRows } from '../billing/parts';
import { useChange } from '../billing/use-change';
import { money } from '../lib/money';
import { Button } from '../ui/Button';
import { ErrorLine } from '../ui/ErrorPanel';
import { Section } from '../ui/Page';
import { type PendingCredit, usePendingCredits } from './books-api';

const KINDS = { goodwill: 'Credit', credit_note: 'Credit', prepayment: 'Prepayment', overpayment: 'Overpayment' };

const title = ({ credit }: PendingCredit) =>
  `${KINDS[credit.origin ?? 'goodwill']} of ${money(credit.amount, credit.currency)}`;

/** The grants, prepayments and overpayments of all tenants that wait for a second staff member. */
export function PendingCredits() {
  const query = usePendingCredits();
  const me = useMe().data?.user.id;
  const { call, run, busy } = useChange();
  const approve = (row: PendingCredit) =>
    run(row.credit.id, async (header) => {
      const params = { path: { org: row.org_id, credit: row.credit.id }, header };
      await api.POST('/v1/staff/tenants/{org}/credits/{credit}/actions/approve', { params });
      return `${title(row)} approved.`;
    });
  return (
    <Section title="Money">
      {call.error ? <ErrorLine error={call.error} /> : null}
      <BillingRead
        query={query}
        what="the waiting credits"
        columns={['Amount', 'Decision']}
        empty={<p className="ink2">No payment or credit waits for approval.</p>}
      >
        {(rows) => (
          <table className="amounts">
            <caption className="vh">Payments and credits, newest first</caption>
            <thead>
              <tr>
                <th>Amount</th>
                <th className="num">Decision</th>
              </tr>
            </thead>
            <tbody>
              {rows.map((row) => (
                <tr key={row.credit.id}>
                  <td>
                    <span className="two-lines">
                      <span className="line wrap">
                        <b>{title(row)}</b>
                        <Link className="break" to="/staff/tenants/$org" params={{ org: row.org_id }}>
                          {row.tenant_name}
                        </Link>
                      </span>
                      <span className="tiny ink3 break">{row.credit.reason}</span>
                      <span className="tiny ink3">Recorded {hourText(row.credit.created_at)} UTC</span>
                    </span>
                  </td>
                  <td className="num">
                    <Button
                      size="compact"
                      aria-label={`Approve ${title(row)} for ${row.tenant_name}`}
                      blocked={row.recorded_by === me ? 'Another staff member must approve what you recorded.' : busy}
                      onClick={() => void approve(row)}
                    >
                      Approve
                    </Button>
                  </td>
                </tr>
              ))}
            </tbody>
          </table>
        )}
      </BillingRead>
      <MoreRows query={query} what="credits" />
    </Section>
  );
}
