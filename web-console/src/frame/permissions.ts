import { usePrincipal } from '../api/resources';
import type { Permission, Principal } from '../api/types';
import { useHere, useOrgHere } from './here';

/** Why a permission is missing, in words for a blocked button; null when it is there. */
export function denied(principal: Principal | undefined, org: string, project: string, permission: Permission): string | null {
  const found = principal?.organizations.find((entry) => entry.id === org);
  // Until it is known the button stays free: the API refuses by itself.
  if (!found) return null;
  const inProject = (found.project_permissions as Record<string, Permission[]>)[project] ?? [];
  if (found.permissions.includes(permission) || inProject.includes(permission)) return null;
  return `Your role${found.role ? `, ${found.role},` : ''} does not include ${permission} here. An owner or admin can give it.`;
}

export function useDenied(permission: Permission): string | null {
  const here = useHere();
  const principal = usePrincipal();
  return denied(principal.data, here.org.id, here.project.id, permission);
}

/** `useDenied` for the pages of an organisation, where the permission in any of its projects is enough to begin. */
export function useDeniedInOrg(permission: Permission): string | null {
  const org = useOrgHere().org.id;
  const principal = usePrincipal().data;
  const projects = Object.keys(principal?.organizations.find(({ id }) => id === org)?.project_permissions ?? {});
  return projects.some((project) => !denied(principal, org, project, permission)) ? null : denied(principal, org, '', permission);
}

/** For a part of a page that is left out without the permission. False until the permissions are known. */
export function useAllowedIn(org: string, permission: Permission): boolean {
  const found = usePrincipal().data?.organizations.find((entry) => entry.id === org);
  return found?.permissions.includes(permission) ?? false;
}

/** `useAllowedIn` for the organisation of the open account. */
export function useAllowedInOrganization(permission: Permission): boolean {
  return useAllowedIn(useHere().org.id, permission);
}
