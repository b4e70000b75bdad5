import { Link } from '@tanstack/react-router';
import { useState } from 'react';
import type { InvoiceSummary } from '../billing/billing-types';
import { type InvoiceFilter, type TenantInvoice, useAllInvoices } from './books-api';
import { PageHead } from '../ui/Page';
import { InvoiceTable } from '../billing/InvoiceTable';
import { BillingRead, MoreRows } from '../billing/parts';

const VIEWS: Record<string, InvoiceFilter> = {
  'All documents': {},
  'Open invoices': { status: 'open' },
  'Overdue invoices': { status: 'overdue' },
  'Paid invoices': { kind: 'invoice', status: 'paid' },
  'Void invoices': { status: 'void' },
  'Credit notes': { kind: 'credit_note' },
};

function Rows({ rows }: { rows: readonly TenantInvoice[] }) {
  const orgs = new Map(rows.map((row) => [row.invoice.id, row.org_id]));
  const name = ({ id, number, customer }: InvoiceSummary) => (
    <span className="two-lines">
      <Link
        className="mono"
        to="/staff/tenants/$org/invoices/$invoice"
        params={{ org: orgs.get(id) ?? '', invoice: id }}
      >
        {number}
      </Link>
      <span className="tiny ink3">{customer.name}</span>
    </span>
  );
  const overdue = new Set(rows.filter((row) => row.overdue).map((row) => row.invoice.id));
  return <InvoiceTable invoices={rows.map((row) => row.invoice)} overdue={overdue} name={name} />;
}

export function AllInvoicesPage() {
  const [view, setView] = useState('All documents');
  const query = useAllInvoices(VIEWS[view] ?? {});
  return (
    <>
      <PageHead tab="Invoices" title="Invoices" facts={<span>Of all tenants, newest first.</span>} />
      <div className="toolbar">
        <span className="input quiet fill" style={{ width: 180 }}>
          <select aria-label="Show" value={view} onChange={(event) => setView(event.target.value)}>
            {Object.keys(VIEWS).map((name) => (
              <option key={name}>{name}</option>
            ))}
          </select>
        </span>
      </div>
      <BillingRead
        query={query}
        what="invoices"
        columns={['Number', 'State', 'Total']}
        empty={<p className="ink2">There is no such document.</p>}
      >
        {(rows) => <Rows rows={rows} />}
      </BillingRead>
      <MoreRows query={query} what="invoices" />
    </>
  );
}
