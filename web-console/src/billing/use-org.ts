import { useParams } from '@tanstack/react-router';
import { usePrincipal } from '../api/resources';
import { denied } from '../frame/permissions';

/** The organisation in the address, and why this person may not change its billing; null if they may. */
export function useOrg(): { org: string; readOnly: string | null } {
  const { org } = useParams({ from: '/orgs/$org' });
  return { org, readOnly: denied(usePrincipal().data, org, '', 'billing:write') };
}
