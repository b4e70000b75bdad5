import { Link } from '@tanstack/react-router';
import { useState } from 'react';
import type { InvoiceSummary, TenantDetail } from '../billing/billing-types';
import { api, body } from '../api/client';
import { money } from '../lib/money';
import { Button } from '../ui/Button';
import { Section } from '../ui/Page';
import { MoneyField } from '../ui/TypedFields';
import { InvoiceTable } from '../billing/InvoiceTable';
import { useOverdue } from './books-api';
import { StaffDialog } from './parts';
import { TenantPayments } from './TenantPayments';
import { useAmount } from './use-amount';

interface Props {
  org: string;
  invoice: InvoiceSummary;
  onClose: () => void;
}

function MarkPaidDialog({ org, invoice: { id, number, currency, amount_due: due }, onClose }: Props) {
  const { amount, field } = useAmount(due, currency);
  return (
    <StaffDialog
      act="Mark paid"
      lead={`Records a bank transfer for ${number}, of which ${money(due, currency)} is open. More than that pays other open invoices or becomes credit. A large excess waits for a second staff member.`}
      text={{ label: 'Reference', help: 'What identifies the transfer on the bank statement.' }}
      problem={field.error}
      content={amount}
      onClose={onClose}
      send={async (reference, header) => {
        const params = { path: { org, invoice: id }, header };
        await api.POST('/v1/staff/tenants/{org}/invoices/{invoice}/actions/mark-paid', {
          params,
          body: { amount, reference },
        });
        return `${money(amount, currency)} recorded for ${number}.`;
      }}
    >
      <MoneyField label="Amount received" {...field} />
      {amount > due ? <p role="status">That is {money(amount - due, currency)} more than is open.</p> : null}
    </StaffDialog>
  );
}

function ApplyCreditDialog({ org, invoice: { id, number, currency, amount_due: due }, onClose }: Props) {
  return (
    <StaffDialog
      act="Apply credit"
      lead={`Pays up to ${money(due, currency)} of ${number} from the tenant's credit, the soonest to expire first.`}
      onClose={onClose}
      send={async (note, header) => {
        const params = { path: { org, invoice: id }, header };
        const { amount_due: left } = body(
          await api.POST('/v1/staff/tenants/{org}/invoices/{invoice}/actions/apply-credit', { params, body: { note } }),
        );
        return left ? `${money(left, currency)} of ${number} is still open.` : `${number} is paid.`;
      }}
    />
  );
}

function VoidDialog({ org, invoice: { id, number, currency, amount_due: due }, onClose }: Props) {
  return (
    <StaffDialog
      danger
      act="Void invoice"
      lead={`The tenant no longer owes the ${money(due, currency)} of ${number}. This cannot be undone.`}
      onClose={onClose}
      send={async (note, header) => {
        const params = { path: { org, invoice: id }, header };
        await api.POST('/v1/staff/tenants/{org}/invoices/{invoice}/actions/void', { params, body: { note } });
        return `${number} is void.`;
      }}
    />
  );
}

function RefundDialog({ org, invoice: { id, number, currency, amount_paid: paid }, onClose }: Props) {
  const { amount, field } = useAmount(paid, currency);
  return (
    <StaffDialog
      danger
      act="Refund payment"
      lead={`${money(paid, currency)} was paid for ${number}. Send the refund of a bank transfer yourself. This cannot be undone.`}
      problem={field.error}
      content={amount}
      onClose={onClose}
      send={async (note, header) => {
        const params = { path: { org, invoice: id }, header };
        await api.POST('/v1/staff/tenants/{org}/invoices/{invoice}/actions/refund', { params, body: { amount, note } });
        return `${money(amount, currency)} of ${number} refunded.`;
      }}
    >
      <MoneyField label="Amount to refund" {...field} />
    </StaffDialog>
  );
}

const unpaid = ({ status }: InvoiceSummary) => status === 'open' || status === 'uncollectible';

const ACTS = [
  { label: 'Mark paid', Dialog: MarkPaidDialog, fits: unpaid },
  {
    label: 'Apply credit',
    Dialog: ApplyCreditDialog,
    fits: (invoice: InvoiceSummary, hasCredit: boolean) => hasCredit && unpaid(invoice),
  },
  { label: 'Void', Dialog: VoidDialog, fits: unpaid },
  { label: 'Refund', Dialog: RefundDialog, fits: (invoice: InvoiceSummary) => invoice.amount_paid > 0 },
];

export function TenantInvoices({ detail: { tenant, invoices, credits } }: { detail: TenantDetail }) {
  const [open, setOpen] = useState<{ Dialog: React.ComponentType<Props>; invoice: InvoiceSummary } | null>(null);
  const overdue = useOverdue(tenant.id);
  const hasCredit = credits.some(({ state, remaining }) => state === 'granted' && remaining > 0);
  const actions = (invoice: InvoiceSummary) =>
    ACTS.filter(({ fits }) => invoice.kind === 'invoice' && fits(invoice, hasCredit)).map(({ label, Dialog }) => (
      <Button
        key={label}
        size="compact"
        aria-label={`${label} ${invoice.number}`}
        onClick={() => setOpen({ Dialog, invoice })}
      >
        {label}
      </Button>
    ));
  return (
    <>
      <Section title="Invoices">
        {invoices.length ? (
          <InvoiceTable
            invoices={invoices}
            overdue={overdue}
            name={({ id, number }) => (
              <Link
                className="mono"
                to="/staff/tenants/$org/invoices/$invoice"
                params={{ org: tenant.id, invoice: id }}
              >
                {number}
              </Link>
            )}
            actions={actions}
          />
        ) : (
          <p className="ink2">No invoice was issued.</p>
        )}
        {open ? <open.Dialog org={tenant.id} invoice={open.invoice} onClose={() => setOpen(null)} /> : null}
      </Section>
      <TenantPayments org={tenant.id} />
    </>
  );
}
