import { useGroups, useUsers } from '../api/queries';
import type { User } from '../api/types';

/** The active users that an ordinary client can connect as, last issued first. Those of edge sites are not among them. */
export function useClientUsers(account: string): User[] {
  const users = useUsers(account);
  const groups = useGroups(account);
  const admitsClients = (user: User) => {
    const group = groups.data?.find(({ id }) => id === user.signing_key_group_id);
    if (!group) return groups.isError;
    const types = group.template.connection_types ?? [];
    return types.length === 0 || types.includes('STANDARD');
  };
  return (users.data?.data ?? [])
    .filter((user) => user.state === 'active' && admitsClients(user))
    .sort((a, b) => (b.last_issued_at ?? '').localeCompare(a.last_issued_at ?? ''));
}
