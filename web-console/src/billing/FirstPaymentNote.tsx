import { useNavigate } from '@tanstack/react-router';
import { useSummary } from './api';
import { api, body } from '../api/client';
import { decimalText, meterName, roundedQuantity } from './model/meters';
import { money } from '../lib/money';
import { Button } from '../ui/Button';
import { ErrorLine } from '../ui/ErrorPanel';
import { Note } from '../ui/states';
import { useChange } from './use-change';
import { useOrg } from './use-org';

/** The caps of a paid plan that waits for its first payment, and the way to end them. */
export function FirstPaymentNote() {
  const { org, readOnly } = useOrg();
  const summary = useSummary(org).data;
  const { call, run, busy } = useChange();
  const navigate = useNavigate();
  if (!summary?.first_payment) return null;
  const { missing, caps } = summary.first_payment;
  const openInvoice = () =>
    run(org, async () => {
      const params = { path: { org } };
      const { id } = body(await api.POST('/v1/orgs/{org}/subscription/actions/invoice-first-payment', { params }));
      await navigate({ to: '/orgs/$org/billing/invoices/$invoice', params: { org, invoice: id } });
      return null;
    });
  return (
    <div style={{ marginBottom: 24 }}>
      <Note
        tone="watch"
        title="Traffic is capped until your payments cover this plan's monthly fee."
        actions={
          <Button look="primary" blocked={readOnly ?? busy} onClick={() => void openInvoice()}>
            Pay now
          </Button>
        }
      >
        <p>
          The caps, and lower byte rates than the plan's, end when {money(missing, summary.currency)} has arrived.{' '}
          {summary.balance_due >= missing
            ? 'Your open invoices cover that.'
            : "If you pay now, you get the invoice for next month's fee, and a card on file is charged."}
        </p>
        <ul className="small">
          {caps.map(({ meter, used, cap }) => (
            <li key={meter}>
              {meterName(meter)}: {roundedQuantity(used)} of {decimalText(cap, 3)} GB
            </li>
          ))}
        </ul>
        {call.error ? <ErrorLine error={call.error} /> : null}
      </Note>
    </div>
  );
}
