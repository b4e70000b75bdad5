import { Link } from '@tanstack/react-router';
import { useRegions } from '../regions/api';
import { OfferCount } from './OfferCount';
import { useSection } from './use-section';

/** Links between the pages of one navigation entry. Pages further down, such as a stream's, have the breadcrumb instead. */
export function SectionTabs({ account }: { account: string }) {
  const { route, section } = useSection();
  const severalRegions = useRegions().length > 1;
  if (!section || section.pages.length < 2 || !section.pages.some(({ to }) => to === route)) return null;
  const pages = section.pages.filter(({ to }) => severalRegions || to === route || !to.endsWith('/failover'));
  return (
    <nav className="tabs section-tabs" aria-label="Related pages">
      {pages.map(({ to, text }) => (
        <Link key={to} to={to} params={{ account }} activeOptions={{ exact: true, includeSearch: false }}>
          {text}
          {text === 'Sharing' ? <OfferCount account={account} /> : null}
        </Link>
      ))}
    </nav>
  );
}
