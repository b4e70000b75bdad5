import { Link } from '@tanstack/react-router';
import { asApiError } from '../api/error';
import { PriceEstimate } from '../billing/PriceEstimate';
import { ButtonLink } from '../ui/Button';
import { ErrorPanel } from '../ui/ErrorPanel';
import { Loading } from '../ui/states';
import { HelpFrame } from './HelpFrame';
import { usePublicPlans } from './public-plans';

export function PricesPage() {
  const { data, error, isPending, refetch } = usePublicPlans();
  return (
    <HelpFrame tab="Prices">
      <div className="stack">
        <h1>Prices</h1>
        <p className="ink2">
          Prices are before tax. Storage counts every replica: 10 GB with three replicas is billed as 30 GB.{' '}
          <Link to="/help/$" params={{ _splat: 'guide/plans-and-bills' }}>
            Plans and bills
          </Link>{' '}
          explains how usage is counted.
        </p>
        {isPending ? <Loading what="the prices" /> : null}
        {error && !data ? (
          <ErrorPanel what="The prices could not be read" error={asApiError(error)} onRetry={() => void refetch()} />
        ) : null}
        {data ? (
          <PriceEstimate
            plans={data}
            action={(plan) =>
              plan.default ? (
                <ButtonLink look="primary" to="/signup">
                  Sign up
                </ButtonLink>
              ) : (
                <span className="small ink3">Upgrade after you sign up.</span>
              )
            }
          />
        ) : null}
      </div>
    </HelpFrame>
  );
}
