import { Link } from '@tanstack/react-router';
import type { ComponentProps, ReactNode } from 'react';
import { ApiError } from '../api/error';
import { BILLING_PAGES } from '../frame/billing-pages';
import { Button } from '../ui/Button';
import { ErrorPanel } from '../ui/ErrorPanel';
import { Listing } from '../ui/Listing';
import { PageHead } from '../ui/Page';
import { useOrg } from './use-org';

/** The title and tabs that all billing pages share. */
export function BillingHead({ title, facts, actions }: { title: string; facts?: ReactNode; actions?: ReactNode }) {
  const { org } = useOrg();
  return (
    <>
      <nav className="tabs billing-tabs" aria-label="Billing">
        {BILLING_PAGES.map(({ to, tab }, i) => (
          <Link key={to} to={to} params={{ org }} activeOptions={{ exact: i === 0, includeSearch: false }}>
            {tab}
          </Link>
        ))}
      </nav>
      <PageHead tab={title} title={title} facts={facts ? <span>{facts}</span> : null} actions={actions} />
    </>
  );
}

/** `Listing` for what billing answers. It says so when billing is away. */
export function BillingRead<T>(props: ComponentProps<typeof Listing<T>>) {
  const { data, error, refetch } = props.query;
  if (data === undefined && error instanceof ApiError && error.code === 'unavailable') {
    return (
      <ErrorPanel
        what="Billing is not available"
        error={error}
        safe="Clients, streams and the rest of the console are not affected."
        onRetry={() => void refetch()}
        page={props.page}
      />
    );
  }
  return <Listing {...props} />;
}

interface Paged {
  hasNextPage: boolean;
  isFetchingNextPage: boolean;
  fetchNextPage: () => unknown;
}

/** The button for the next page of a list, while there is one. */
export function MoreRows({ query, what }: { query: Paged; what: string }) {
  if (!query.hasNextPage) return null;
  return (
    <div className="table-foot">
      <Button
        blocked={query.isFetchingNextPage ? 'They are being read.' : null}
        onClick={() => void query.fetchNextPage()}
      >
        More {what}
      </Button>
    </div>
  );
}

/** One large figure with its label. */
export function Figure({ label, value, children }: { label: string; value: string; children?: ReactNode }) {
  return (
    <div>
      <dt className="label">{label}</dt>
      <dd className="reading">{value}</dd>
      {children ? <dd className="small ink3">{children}</dd> : null}
    </div>
  );
}

/** A row below the lines of a table of amounts. */
export function SumRow({ label, value, strong }: { label: string; value: string; strong?: boolean }) {
  return (
    <tr className={strong ? 'bold' : undefined}>
      <td>{label}</td>
      <td className="num">{value}</td>
    </tr>
  );
}
