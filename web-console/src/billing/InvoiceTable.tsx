import type { ReactNode } from 'react';
import type { InvoiceSummary } from './billing-types';
import { dayText, periodText } from './model/calendar';
import { money } from '../lib/money';
import { StateMark } from '../ui/StateMark';

/** Only billing's clock says what is overdue: as the time `now`, or as the ids in `overdue`. */
interface Lateness {
  now?: string;
  overdue?: ReadonlySet<string>;
}

export function InvoiceState({ invoice, now, overdue }: { invoice: InvoiceSummary } & Lateness) {
  const { status, due_at: due } = invoice;
  if (invoice.kind === 'credit_note') return <StateMark state="held">Credit note</StateMark>;
  if (status === 'paid') return <StateMark state="steady">Paid</StateMark>;
  if (status === 'void') return <StateMark state="held">Void</StateMark>;
  if (status === 'uncollectible') return <StateMark state="fault">Uncollectible</StateMark>;
  if (due && (overdue?.has(invoice.id) || (now && Date.parse(due) < Date.parse(now))))
    return <StateMark state="watch">Overdue since {dayText(due)}</StateMark>;
  return <StateMark state="stale">{due ? `Due ${dayText(due)}` : 'Open'}</StateMark>;
}

interface Props extends Lateness {
  invoices: readonly InvoiceSummary[];
  name: (invoice: InvoiceSummary) => ReactNode;
  actions?: (invoice: InvoiceSummary) => ReactNode;
}

export function InvoiceTable({ invoices, now, overdue, name, actions }: Props) {
  return (
    <table>
      <caption className="vh">Invoices, newest first</caption>
      <thead>
        <tr>
          <th>Number</th>
          <th className="from-wide">Issued</th>
          <th className="from-desk">Period</th>
          <th className="from-desk">State</th>
          <th className="num">Total</th>
          <th className="num from-desk">To pay</th>
          {actions ? (
            <th>
              <span className="vh">Actions</span>
            </th>
          ) : null}
        </tr>
      </thead>
      <tbody>
        {invoices.map((invoice) => (
          <tr key={invoice.id}>
            <td>
              {name(invoice)}
              <div className="only-phone">
                <InvoiceState invoice={invoice} now={now} overdue={overdue} />
              </div>
            </td>
            <td className="ink2 from-wide">{dayText(invoice.issued_at)}</td>
            <td className="ink2 from-desk">{periodText(invoice.period_start, invoice.period_end)}</td>
            <td className="from-desk">
              <InvoiceState invoice={invoice} now={now} overdue={overdue} />
            </td>
            <td className="num">
              {money(invoice.total, invoice.currency)}
              {invoice.amount_due > 0 ? (
                <div className="only-phone tiny bold">{money(invoice.amount_due, invoice.currency)} to pay</div>
              ) : null}
            </td>
            <td className={`num from-desk ${invoice.amount_due > 0 ? 'bold' : 'ink3'}`}>
              {money(invoice.amount_due, invoice.currency)}
            </td>
            {actions ? (
              <td className="num">
                <span className="row-actions spaced">{actions(invoice)}</span>
              </td>
            ) : null}
          </tr>
        ))}
      </tbody>
    </table>
  );
}
