import { useWaitingOffers } from '../api/offers';
import { usePrincipal } from '../api/resources';
import { plural } from '../lib/format';
import { useDenied } from './permissions';

/** The number of waiting offers, for the links that lead to them. The page itself announces them to screen readers. */
export function OfferCount({ account }: { account: string }) {
  const known = usePrincipal().isSuccess;
  const waiting = useWaitingOffers(account, !useDenied('sharing:read') && known);
  return waiting ? (
    <span className="count" aria-hidden="true">
      {plural(waiting, 'offer')}
    </span>
  ) : null;
}
