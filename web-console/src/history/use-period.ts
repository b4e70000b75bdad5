import { useNavigate, useSearch } from '@tanstack/react-router';
import { DEFAULT_PERIOD, type Period, periodIn } from './period';

/** The time range of a page's charts, kept in its address beside whatever else is there. */
export function usePeriod(): [Period, (period: Period) => void] {
  const search: Record<string, unknown> = useSearch({ strict: false });
  const navigate = useNavigate();
  const choose = (period: Period) => {
    const next = { ...search, range: undefined, from: undefined, to: undefined, ...period };
    // The router's types know the parameters of each route, and this hook serves several.
    void navigate({ to: '.', search: next as never, replace: true, resetScroll: false });
  };
  return [periodIn(search) ?? DEFAULT_PERIOD, choose];
}
