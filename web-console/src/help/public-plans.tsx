import { api, body } from '../api/client';
import { useQuery } from '../api/use-query';
import { money } from '../lib/money';
import { NewTabLink } from '../ui/help-links';

/** The public plans in the catalogue's default currency, cheapest first. */
export function usePublicPlans() {
  return useQuery({
    queryKey: ['public-plans'],
    queryFn: async () => body(await api.GET('/v1/plans')).data.toSorted((a, b) => a.price - b.price),
    meta: { billing: true },
    staleTime: 60_000,
    retry: false,
  });
}

/** The monthly fees, for the sign-up page. An installation without billing shows nothing. */
export function PriceSummary() {
  const plans = usePublicPlans().data ?? [];
  // The paragraph keeps its height while empty, so that the form does not move under a click.
  return (
    <p className="small ink2 price-summary">
      {plans.length > 0 ? (
        <>
          A month, before tax and extra usage:{' '}
          {plans.map((plan) => `${plan.name} ${money(plan.price, plan.currency)}`).join(', ')}.{' '}
          <NewTabLink href="/prices">Compare the plans</NewTabLink>
        </>
      ) : null}
    </p>
  );
}
