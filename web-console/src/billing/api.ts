import type { Meter } from './model/meters';
import type { UsageWindow } from './model/usage-search';
import { useBillingList, useBillingQuery } from './billing-query';
import { api, body } from '../api/client';
import { useLiveInterval } from '../api/queries';
import { useQuery } from '../api/use-query';

const of = (org: string) => ({ params: { path: { org } } });

/** The control plane answers this from its own copy, also while billing is away. */
export function useLimits(org: string) {
  const refetchInterval = useLiveInterval();
  return useQuery({
    queryKey: ['limits', org],
    queryFn: async () => body(await api.GET('/v1/orgs/{org}/limits', of(org))),
    refetchInterval,
  });
}

/** False in an installation without billing, and until that is known. */
export function useHasBilling(org: string): boolean {
  return Boolean(useLimits(org).data?.plan);
}

export function useSummary(org: string) {
  return useBillingQuery(['summary', org], () => api.GET('/v1/orgs/{org}/usage/summary', of(org)));
}

export function useUsage(org: string, meter: Meter, window: UsageWindow, group: 'none' | 'project' | 'account') {
  const query = {
    meter,
    from: new Date(window.from).toISOString(),
    to: new Date(window.to).toISOString(),
    granularity: window.granularity,
    group_by: group,
  };
  return useBillingQuery(['usage', org, query], () =>
    api.GET('/v1/orgs/{org}/usage', { params: { path: { org }, query } }),
  );
}

export function useStorageEstimate(org: string, bytes: number | null, archived?: number) {
  const params = {
    path: { org },
    query: { storage_bytes: bytes ?? 0, ...(archived === undefined ? {} : { archive_bytes: archived }) },
  };
  return useBillingQuery(
    ['estimate', org, bytes, archived],
    () => api.GET('/v1/orgs/{org}/usage/estimate', { params }),
    bytes !== null,
  );
}

export function usePlans(currency: string) {
  return useBillingQuery(['plans', currency], () => api.GET('/v1/plans', { params: { query: { currency } } }));
}

export function useSubscription(org: string) {
  return useBillingQuery(['subscription', org], () => api.GET('/v1/orgs/{org}/subscription', of(org)));
}

export function usePreview(org: string, plan: string) {
  const params = { path: { org }, query: { plan } };
  return useBillingQuery(['preview', org, plan], () => api.GET('/v1/orgs/{org}/subscription/preview', { params }));
}

export function useBudgets(org: string) {
  return useBillingList(['budgets', org], (query) =>
    api.GET('/v1/orgs/{org}/budgets', { params: { path: { org }, query } }),
  );
}

export function useInvoices(org: string) {
  return useBillingList(['invoices', org], (query) =>
    api.GET('/v1/orgs/{org}/invoices', { params: { path: { org }, query } }),
  );
}

export function useInvoice(org: string, invoice: string) {
  const params = { path: { org, invoice } };
  return useBillingQuery(['invoice', org, invoice], () => api.GET('/v1/orgs/{org}/invoices/{invoice}', { params }));
}

export function useBilledHours(org: string, invoice: string, line: string) {
  const path = { org, invoice, line };
  return useBillingList(
    ['hours', path],
    (query) => api.GET('/v1/orgs/{org}/invoices/{invoice}/lines/{line}/hours', { params: { path, query } }),
    100,
  );
}

export async function readInvoiceFile(org: string, invoice: string, format: 'pdf' | 'csv'): Promise<Blob> {
  const headers = { Accept: `${format === 'pdf' ? 'application/pdf' : 'text/csv'}, application/problem+json` };
  const params = { path: { org, invoice } };
  return body(await api.GET(`/v1/orgs/{org}/invoices/{invoice}/${format}`, { params, headers, parseAs: 'blob' }));
}

export function useCredits(org: string) {
  return useBillingList(['credits', org], (query) =>
    api.GET('/v1/orgs/{org}/credits', { params: { path: { org }, query } }),
  );
}

export function useBillingProfile(org: string) {
  return useBillingQuery(['profile', org], () => api.GET('/v1/orgs/{org}/billing-profile', of(org)));
}

export function usePaymentMethod(org: string) {
  return useBillingQuery(['payment-method', org], () => api.GET('/v1/orgs/{org}/payment-method', of(org)));
}
