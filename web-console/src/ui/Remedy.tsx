import { Link } from '@tanstack/react-router';
import { createContext, useContext } from 'react';
import type { ApiError } from '../api/error';

const RemedyContext = createContext<{ org: string; mayBill: boolean } | null>(null);

/** Tells refusals below it which organisation they concern. */
export const RemedyProvider = RemedyContext.Provider;

/** The server's words for a refusal, with a link to the page that mends it if the plan or an unpaid bill caused it. */
export function Refusal({ error }: { error: ApiError }) {
  const context = useContext(RemedyContext);
  const overLimit =
    error.code === 'plan_limit_exceeded' || (error.code === 'broker_rejected' && Boolean(error.problem?.params?.limit));
  const link = (to: `/orgs/$org/${'limits' | 'billing/plan' | 'billing/invoices'}`, text: string) =>
    context && (
      <>
        {' '}
        <Link to={to} params={{ org: context.org }}>
          {text}
        </Link>
      </>
    );
  return (
    <span className="wrap-words">
      {error.message}
      {overLimit ? link('/orgs/$org/limits', 'See the limits') : null}
      {overLimit && context?.mayBill ? <span> or{link('/orgs/$org/billing/plan', 'compare plans')}</span> : null}
      {error.code === 'payment_required' && context?.mayBill
        ? link('/orgs/$org/billing/invoices', 'See the invoices')
        : null}
    </span>
  );
}
