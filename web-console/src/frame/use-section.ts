import { useMatches } from '@tanstack/react-router';
import { type AccountSection, sectionOf } from './account-pages';

/** The open route, and the entry of the navigation that it belongs to. */
export function useSection(): { route: string; section: AccountSection | undefined } {
  const route = useMatches({ select: (matches) => matches.at(-1)?.fullPath.replace(/\/$/, '') ?? '' });
  return { route, section: sectionOf(route) };
}
