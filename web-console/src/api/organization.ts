import { api, body } from './client';
import { useQuery } from './use-query';

export function useOrganization(org: string) {
  return useQuery({
    queryKey: ['organization', org],
    queryFn: async () => body(await api.GET('/v1/orgs/{org}', { params: { path: { org } } })),
  });
}
