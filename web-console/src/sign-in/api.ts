import type { UseQueryResult } from '@tanstack/react-query';
import { api, body } from '../api/client';
import type { components } from '../api/schema';
import { useQuery } from '../api/use-query';

export type Sso = components['schemas']['Sso'];
export type SsoTest = components['schemas']['SsoTest'];
export type SignInPolicy = components['schemas']['SignInPolicy'];
export type SecondFactorSecret = components['schemas']['SecondFactorSecret'];

export function useSso(org: string): UseQueryResult<Sso> {
  return useQuery({
    queryKey: ['sso', org],
    queryFn: async () => body(await api.GET('/v1/orgs/{org}/sso', { params: { path: { org } } })),
  });
}

export function useSignInPolicy(org: string): UseQueryResult<SignInPolicy> {
  return useQuery({
    queryKey: ['sign-in-policy', org],
    queryFn: async () => body(await api.GET('/v1/orgs/{org}/sign-in-policy', { params: { path: { org } } })),
  });
}
