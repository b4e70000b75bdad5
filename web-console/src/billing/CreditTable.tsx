import type { ReactNode } from 'react';
import type { Credit } from './billing-types';
import { dayText } from './model/calendar';
import { money } from '../lib/money';

/** `pending` stands in place of what is left of a credit that awaits approval. */
export function CreditTable({
  credits,
  pending,
}: {
  credits: readonly Credit[];
  pending?: (credit: Credit) => ReactNode;
}) {
  return (
    <table className="amounts">
      <caption className="vh">Credits</caption>
      <thead>
        <tr>
          <th>Reason</th>
          <th className="from-desk">Given</th>
          <th className="from-desk">Expires</th>
          <th className="num">Amount</th>
          <th className="num">Left</th>
        </tr>
      </thead>
      <tbody>
        {credits.map((credit) => (
          <tr key={credit.id}>
            <td>
              {credit.reason}
              {credit.expires_at ? (
                <div className="only-phone tiny ink3">expires {dayText(credit.expires_at)}</div>
              ) : null}
            </td>
            <td className="ink2 nowrap from-desk">{dayText(credit.created_at)}</td>
            <td className="ink2 nowrap from-desk">{credit.expires_at ? dayText(credit.expires_at) : 'never'}</td>
            <td className="num">{money(credit.amount, credit.currency)}</td>
            <td className="num">
              {credit.state === 'granted' ? money(credit.remaining, credit.currency) : pending?.(credit)}
            </td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}
