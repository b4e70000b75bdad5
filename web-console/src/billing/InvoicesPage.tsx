import { Link } from '@tanstack/react-router';
import { useCredits, useInvoices, useSummary } from './api';
import { dayText } from './model/calendar';
import { money } from '../lib/money';
import { Section } from '../ui/Page';
import { Empty } from '../ui/states';
import { CreditTable } from './CreditTable';
import { InvoiceTable } from './InvoiceTable';
import { BillingHead, BillingRead, MoreRows } from './parts';
import { useOrg } from './use-org';

function Credits({ org }: { org: string }) {
  const query = useCredits(org);
  return (
    <Section first title="Credits" aside="taken off the next invoices, soonest expiry first">
      <BillingRead query={query} what="credits" rows={1} empty={<p className="ink2">You have no credits.</p>}>
        {(credits) => <CreditTable credits={credits} />}
      </BillingRead>
      <MoreRows query={query} what="credits" />
    </Section>
  );
}

export function InvoicesPage() {
  const { org } = useOrg();
  const query = useInvoices(org);
  const summary = useSummary(org).data;
  const next = summary?.invoice_expected === false ? undefined : summary?.next_invoice_at;
  const empty = (
    <Empty title="No invoice yet" drawing={false}>
      <p className="ink2">
        An invoice follows each month that cost something, and each upgrade. An amount below the minimum charge waits
        for the next monthly invoice.
      </p>
    </Empty>
  );
  return (
    <>
      <BillingHead
        title="Invoices"
        facts={
          summary &&
          `${money(summary.balance_due, summary.currency)} to pay.${next ? ` Next invoice on ${dayText(next)}.` : ''}`
        }
      />
      <div className="narrow-page">
        <BillingRead query={query} what="invoices" columns={['Number', 'State', 'Total']} empty={empty}>
          {(invoices) => (
            <div style={{ marginBottom: 28 }}>
              <InvoiceTable
                invoices={invoices}
                now={summary?.now}
                name={({ id, number }) => (
                  <Link className="resource" to="/orgs/$org/billing/invoices/$invoice" params={{ org, invoice: id }}>
                    {number}
                  </Link>
                )}
              />
              <MoreRows query={query} what="invoices" />
            </div>
          )}
        </BillingRead>
        {query.data ? <Credits org={org} /> : null}
      </div>
    </>
  );
}
